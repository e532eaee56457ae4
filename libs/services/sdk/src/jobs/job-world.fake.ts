/** Real replicas of a job around the real rules of its record, without znodes or requests, so that Jest's fake timers can run for a month. */
import {
  type ClaimedRun,
  type ClaimRefusal,
  decideClaim,
  DerivedGrant,
  type JobClaim,
  type JobOrders,
  type JobRecord,
  type JobRun,
  type JobSituation,
  ordersChangeAtMs,
  ordersOf,
  withRun,
} from '@corral/recipes/internal';
import { HostClock } from '@corral/timing';
import { ProcessState } from '../lifecycle/process-state.js';
import { ExclusiveJobs } from './exclusive-jobs.js';
import type { JobParts } from './give-way.js';

const LEASE_MS = 10_000;

export interface Replica {
  readonly jobs: ExclusiveJobs;
  readonly isAlive: () => boolean;
  crash(): void;
}

/** One job, as Corral keeps it. */
export class JobWorld implements JobSituation {
  record: JobRecord = { name: 'job', lastRunMs: 0, runs: [] };
  /** The last state of every run that was ever stored, by its due time. */
  readonly history = new Map<number, JobRun>();
  /** The times at which claims have arrived. */
  readonly claimedAtMs: number[] = [];
  /** How long the answer to a claim takes. */
  answerMs = 0;
  #holder: { readonly process: string; readonly lost: AbortController } | undefined;
  #isDown = false;
  #wakers = new Set<() => void>();

  get isLocked(): boolean {
    return this.#holder !== undefined;
  }

  change(record: JobRecord): void {
    this.record = record;
    for (const run of record.runs) this.history.set(run.dueAtMs, run);
    const wakers = this.#wakers;
    this.#wakers = new Set();
    for (const wake of wakers) wake();
  }

  /** A holder loses its lock early in the outage, and Corral ends the lease soon after it. */
  outage(forMs: number): void {
    const holder = this.#holder;
    this.#isDown = true;
    setTimeout(() => holder?.lost.abort(new Error('no platform renewed the lease')), LEASE_MS);
    setTimeout(() => this.#free(holder), forMs + 500);
    setTimeout(() => {
      this.#isDown = false;
      this.change(this.record);
    }, forMs);
  }

  start(process: string): Replica {
    let isAlive = true;
    const reach = async (): Promise<void> => {
      while (this.#isDown && isAlive) await this.#changed(Infinity);
      if (!isAlive) await new Promise(() => undefined);
    };
    const coordination = {
      claimRun: (_job: string, claimNow: () => JobClaim) => reach().then(() => this.#claim(claimNow(), reach)),
      storeRun: (_job: string, run: JobRun) => reach().then(() => this.change(withRun(this.record, run))),
      followJob: (_job: string, { signal }: { signal: AbortSignal }) => this.#follow(reach, signal),
    };
    const state = new ProcessState();
    state.started();
    const parts = {
      coordination,
      state,
      clock: HostClock.system,
      uses: {},
      processName: process,
      log: () => undefined,
    };
    const crash = (): void => {
      const holder = this.#holder;
      isAlive = false;
      if (holder?.process === process) setTimeout(() => this.#free(holder), LEASE_MS);
    };
    return { jobs: new ExclusiveJobs(parts as unknown as JobParts), isAlive: () => isAlive, crash };
  }

  async #claim(claim: JobClaim, reach: () => Promise<void>): Promise<ClaimedRun | ClaimRefusal> {
    this.claimedAtMs.push(Date.now());
    const situation = { record: this.record, isLocked: this.isLocked, nowMs: Date.now(), isHostEvacuated: false };
    const { answer, record } = decideClaim(situation, claim);
    const holder = { process: claim.process, lost: new AbortController() };
    if (typeof answer !== 'string') this.#holder = holder;
    if (record !== this.record) this.change(record);
    if (this.answerMs > 0) await HostClock.system.sleep(this.answerMs);
    if (typeof answer === 'string') return answer;
    const release = async (): Promise<void> => (this.#isDown ? undefined : reach().then(() => this.#free(holder)));
    return {
      run: answer,
      lock: new DerivedGrant(holder.lost.signal, { path: '/lock', token: 1 }, release),
      finish: (run) => reach().then(() => this.change(withRun(this.record, run))),
    };
  }

  #free(holder: object | undefined): void {
    if (holder === undefined || this.#holder !== holder) return;
    this.#holder = undefined;
    this.change(this.record);
  }

  #changed(untilMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = untilMs === Infinity ? undefined : setTimeout(resolve, untilMs - Date.now());
      this.#wakers.add(() => resolve(clearTimeout(timer)));
    });
  }

  async *#follow(reach: () => Promise<void>, signal: AbortSignal): AsyncIterable<JobOrders> {
    for (let last = ''; !signal.aborted; await this.#changed(ordersChangeAtMs(this.record, Date.now()))) {
      await reach();
      const orders = ordersOf(this, Date.now());
      if (JSON.stringify(orders) === last) continue;
      last = JSON.stringify(orders);
      yield orders;
    }
  }
}
