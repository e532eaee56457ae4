import { linkSignals, onAbort, pauseUnlessAborted } from '@corral/client/internal';
import { describeError } from '@corral/primitives';
import { clockedSignal } from '@corral/recipes/internal';
import type { ServeOptions, ShardHandler, Worker } from '@corral/sharding';
import { type Leftovers, ShardRuns } from '@corral/sharding/internal';
import type { WorkerLease } from '../../contract/sharding/responses.js';
import { firstAnswer } from '../first-answer.js';
import { endLease, type RoleContext } from './retries.js';

/** The lease outlasts two reports that wait for a change, and leaves time for about eight repetitions of the second one. */
export const WORKER_TTL_MS = 15_000;
const WAIT_MS = 3000;
const ANSWER_MS = 3000;
const RETRY_MS = 250;
/** A report is sent again when its answer is this late. */
const REPEAT_MS = 1000;
/** The shards end this part of the lease early, because the clocks of two hosts run at different rates. */
const MARGIN = 0.05;
/** A platform takes no more problems than this, and none that is longer. */
const PROBLEMS_MAX = 250;
const PROBLEM_LENGTH_MAX = 1000;

/** A platform would reject the whole report for a NUL or for a text that is too long. */
const fitForReport = (text: string): string => text.replaceAll('\0', ' ').slice(0, PROBLEM_LENGTH_MAX);

export interface LeasedShardsParts extends ServeOptions {
  readonly group: string;
  readonly handler: ShardHandler;
  /** Returns the worker's current description, such as its zone and weight. */
  readonly fields: () => Omit<Worker, 'awaySinceMs' | 'id'>;
  readonly leftovers: Leftovers;
}

/** The shards of a worker under one lease. Each report renews the lease, and its answer says which shards the worker is to have. */
export class LeasedShards {
  readonly runs: ShardRuns;
  readonly #context: RoleContext;
  readonly #parts: LeasedShardsParts;
  readonly #path: { readonly group: string; readonly leaseId: string };
  readonly #ended = new AbortController();
  /** This signal aborts when the lease may have ended, and so before another worker can have the shards. */
  readonly signal = clockedSignal(this.#ended, () => this.#endIfLate());
  readonly #problems = new Map<string, string>();
  #revision: string;
  #endsAtMs = Infinity;
  #expiry: unknown;
  #hasNews = true;
  #isStopping = false;
  /** Aborting this controller cuts short a report that waits for another assignment. */
  #waiting: AbortController | undefined;

  constructor(context: RoleContext, parts: LeasedShardsParts, { fence, leaseId, revision }: WorkerLease) {
    const { condition, group, handler, leftovers, prepare } = parts;
    const { clock: timers, random } = context.connection;
    this.#context = context;
    this.#parts = parts;
    this.#path = { group, leaseId };
    this.#revision = revision;
    const session = { signal: this.signal, fence };
    const shared = {
      condition,
      handler,
      prepare,
      session,
      timers,
      random,
      onProblem: this.#noteProblem,
      onAcquired: this.changed,
    };
    this.runs = new ShardRuns(shared, leftovers, this.changed);
    onAbort(this.signal, () => this.runs.end('session-ended'));
  }

  /** Makes the worker send its next report at once. */
  readonly changed = (): void => {
    this.#hasNews = true;
    this.#waiting?.abort();
  };

  /**
   * Sends reports until the lease has ended, and never rejects. No shard starts before the first answer, because the age of the lease is
   * unknown after a wait for the worker's id.
   */
  async keep(): Promise<void> {
    while (!this.signal.aborted) {
      const waiting = (this.#waiting = this.#hasNews ? undefined : new AbortController());
      const { release, signal } = linkSignals(this.signal, waiting?.signal);
      this.#hasNews = false;
      try {
        await this.#report(waiting === undefined ? 0 : WAIT_MS, signal);
      } catch (error) {
        this.#hasNews = true;
        if (signal.aborted) continue;
        const { clock, reachability } = this.#context.connection;
        if (reachability.isOutage(error)) await pauseUnlessAborted(clock, RETRY_MS, this.signal);
        else this.#lose(describeError(error));
      } finally {
        release();
      }
    }
  }

  /** Aborts the signals of all shards. The lease is still renewed, because the handlers may need time to end. */
  stopShards(): void {
    this.#isStopping = true;
    this.runs.end('released');
  }

  /** Gives the shards to other workers. */
  leave(): Promise<void> {
    const { connection } = this.#context;
    const input = { path: this.#path, idempotent: true, timeoutMs: ANSWER_MS };
    this.#end();
    return endLease(this.#context, { group: this.#path.group }, () =>
      connection.request('delete', '/v1/sharding/{group}/workers/{leaseId}', input),
    );
  }

  async #report(waitMs: number, signal: AbortSignal): Promise<void> {
    const { connection } = this.#context;
    const { clock, request } = connection;
    const shards = [...this.runs.holdings].map(([shard, { epoch, keys, role }]) => ({ shard, role, epoch, keys }));
    const problems = Object.fromEntries([...this.#problems].slice(0, PROBLEMS_MAX));
    const report = { ...this.#parts.fields(), revision: this.#revision, shards, problems };
    // A report may be repeated, because its revision keeps it from overtaking a later one.
    const { answer, askedAtMs } = await firstAnswer(connection, { gapMs: REPEAT_MS, waitMs }, async (attemptWaitMs) => {
      // The platform may have renewed the lease at any moment after this one.
      const askedAtMs = clock.nowMs();
      const body = { ...report, waitMs: attemptWaitMs };
      const input = { path: this.#path, body, idempotent: true, signal, timeoutMs: attemptWaitMs + ANSWER_MS };
      const answer: WorkerLease = await request('put', '/v1/sharding/{group}/workers/{leaseId}/report', input);
      return { answer, askedAtMs };
    });
    if (this.signal.aborted) return;
    this.#revision = answer.revision;
    this.#endsAtMs = askedAtMs + WORKER_TTL_MS * (1 - MARGIN);
    clock.clearTimeout(this.#expiry);
    this.#expiry = clock.setTimeout(() => this.#expire(), Math.max(0, this.#endsAtMs - clock.nowMs()));
    if (this.#isStopping || this.signal.aborted) return;
    this.runs.obey(new Map(answer.shards.map(({ shard, ...holding }) => [shard, holding])));
  }

  readonly #noteProblem = (shard: string, problem: string | undefined): void => {
    const text = problem === undefined ? undefined : fitForReport(problem);
    if (this.#problems.get(shard) === text) return;
    if (text === undefined) this.#problems.delete(shard);
    else {
      this.#problems.set(shard, text);
      this.#context.logger('warn', 'failed to serve shard', { group: this.#path.group, shard, problem });
    }
    this.changed();
  };

  #endIfLate(): void {
    if (this.#context.connection.clock.nowMs() >= this.#endsAtMs) this.#expire();
  }

  #expire(): void {
    this.#lose('no platform has renewed the lease in time');
  }

  #lose(cause: string): void {
    this.#end();
    this.#context.logger('warn', 'lost all shards, and will join the group again', { group: this.#path.group, cause });
  }

  #end(): void {
    this.#context.connection.clock.clearTimeout(this.#expiry);
    this.#ended.abort();
  }
}
