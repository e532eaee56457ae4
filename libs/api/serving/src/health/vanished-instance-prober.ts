import { removeRecord, writeRecord } from '@corral/api/internal';
import type { Client, Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import type { HealthCheckSpec, Registry, ServiceInstance, ServiceView } from '@corral/registry';
import {
  allChecks,
  decodeVanishedRecord,
  encodeVanishedRecord,
  limits,
  networkProbes,
  type Probes,
  readAvailability,
  verdictOf,
  whole,
} from '@corral/registry/internal';
import { withDeadline } from '@corral/timing';
import { AllServices } from '../leases/all-services.js';
import { withReusedAddress } from './reused-addresses.js';

export interface ProberOptions {
  /** HTTP and TCP over the network by default; gRPC has to be given, and TCP stands in for it otherwise. */
  readonly probes?: Partial<Probes>;
  readonly logger?: Logger;
  readonly timers?: Timers;
  /** From one round to the next; 2,000. */
  readonly intervalMs?: number;
  /** So many tries in a row must fail before this platform calls an instance dead; 3. */
  readonly failures?: number;
  /** How long one try may take; 1,000. */
  readonly timeoutMs?: number;
}

const withSuspects = (view: ServiceView): ServiceInstance[] => [...view.instances, ...view.unlistedSuspects];

/**
 * Finds out which of the instances that self-preservation keeps are dead. Every platform tries to reach each and votes. Consumers drop those
 * with the verdict `dead`.
 */
export class VanishedInstanceProber {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #probes: Probes;
  readonly #logger: Logger;
  readonly #timers: Timers;
  readonly #options: { readonly intervalMs: number; readonly failures: number; readonly timeoutMs: number };
  /** How often in a row an instance was not reached, and since when it is known here. */
  readonly #suspects = new Map<string, { failures: number; readonly sinceMs: number; hasVoted?: boolean }>();
  readonly #queue = new ProbeQueue();
  /** The instances whose address has another owner, as of the last round. */
  #reused: ReadonlySet<string> = new Set();
  #services: AllServices | undefined;
  #timer: unknown;

  /** @throws InvalidInstanceError if an option is invalid */
  constructor(client: Client, registry: Registry, options: ProberOptions = {}) {
    this.#client = client;
    this.#registry = registry;
    this.#probes = { ...networkProbes, ...options.probes };
    this.#logger = options.logger ?? (() => undefined);
    this.#timers = options.timers ?? client.lifetime.host.clock;
    const { intervalMs = 2000, failures = 3, timeoutMs = 1000 } = options;
    this.#options = {
      intervalMs: whole('intervalMs', intervalMs, 1, limits.durationMsMax),
      failures: whole('failures', failures, 1, limits.checksInARowMax),
      timeoutMs: whole('timeoutMs', timeoutMs, 1, limits.checkTimeoutMsMax),
    };
  }

  /** How many instances this platform tries to reach, or has tried to until a moment ago. */
  get size(): number {
    return this.#suspects.size;
  }

  /** Begins to probe. Starting again has no effect. */
  async start(): Promise<void> {
    if (this.#services !== undefined) return;
    this.#services = new AllServices(
      this.#registry,
      this.#logger,
      (view) => {
        this.#look(view);
      },
      { withLanes: true },
    );
    this.#roundLater();
    await this.#registry.membership.start();
  }

  async stop(): Promise<void> {
    if (this.#services === undefined) return;
    this.#timers.clearTimeout(this.#timer);
    this.#services.close();
    this.#services = undefined;
    this.#suspects.clear();
    this.#queue.clear();
    await this.#registry.membership.stop();
  }

  #roundLater(): void {
    this.#timer = this.#timers.setTimeout(() => {
      const views = this.#services?.views ?? [];
      this.#findReused(views);
      this.#queue.beginRound();
      for (const view of views) this.#look(view, true);
      this.#forgetSettled(views);
      this.#roundLater();
    }, this.#options.intervalMs);
  }

  /**
   * Probes instances that are kept, and deletes records that are no longer needed. Between rounds only instances without a probe so far are
   * probed: changes can follow each other at once, and an instance must have time to answer again.
   */
  #look(view: ServiceView, isRound = false): void {
    const { membership } = this.#registry;
    if (!membership.isCurrent || this.#services === undefined) return;
    const isQuiet = !view.preserved && view.vanishedIds.length === 0;
    // The usual case, in which a change must not cost a walk over all instances.
    if (isQuiet && this.#suspects.size === 0) return;
    for (const instance of withSuspects(view)) {
      const key = `${view.service}/${instance.id}`;
      if (instance.preserved !== true) this.#suspects.delete(key);
      else if (!isRound && this.#suspects.has(key)) continue;
      else this.#queue.add(key, this.#isDecided(key), () => this.#examine(key, view, instance.id));
    }
    for (const id of view.vanishedIds) {
      const key = `${view.service}/${id}`;
      const nowMs = this.#timers.nowMs();
      const suspect = this.#suspects.get(key) ?? { failures: 0, sinceMs: nowMs };
      if (!view.isRegistered(id)) this.#suspects.set(key, suspect);
      const isOver = view.isRegistered(id) || nowMs - suspect.sinceMs >= this.#registry.preserveMs;
      if (!isOver || membership.ownerOf(key) !== membership.id) continue;
      this.#suspects.delete(key);
      removeRecord(this.#client, this.#registry.layout, { service: view.service, kind: 'vanished', id }).catch(
        () => undefined,
      );
    }
  }

  #findReused(views: readonly ServiceView[]): void {
    const hasVanished = views.some(({ preserved, unlistedSuspects }) => preserved || unlistedSuspects.length > 0);
    const reused = hasVanished ? withReusedAddress(views.map((view) => ({ instances: withSuspects(view) }))) : [];
    this.#reused = new Set(reused.map(({ id, service }) => `${service}/${id}`));
  }

  /** Forgets instances that are not kept any more and have no record: another platform may have deleted it. */
  #forgetSettled(views: readonly ServiceView[]): void {
    if (this.#suspects.size === 0) return;
    const open = new Set<string>();
    for (const { service, instances, vanishedIds } of views) {
      for (const id of vanishedIds) open.add(`${service}/${id}`);
      for (const { id, preserved } of instances) if (preserved === true) open.add(`${service}/${id}`);
    }
    for (const key of this.#suspects.keys()) if (!open.has(key)) this.#suspects.delete(key);
  }

  #isDecided(key: string): boolean {
    return this.#suspects.get(key)?.hasVoted === true && !this.#reused.has(key);
  }

  async #examine(key: string, view: ServiceView, id: string): Promise<void> {
    // It may have returned while it waited for its turn.
    const instance = view.instance(id) ?? view.unlistedSuspect(id);
    if (instance?.preserved !== true) return;
    try {
      // This platform may have been cut off while an operator drained it, and must not publish what it saw before.
      if (!this.#suspects.has(key) && (await this.#isOutOfService(instance))) return await this.#dismiss(instance);
      const isReused = this.#reused.has(key);
      const isReached = !isReused && (await this.#reach(instance));
      if (isReached === undefined || this.#services === undefined) return;
      const suspect = this.#suspects.get(key) ?? { failures: 0, sinceMs: this.#timers.nowMs() };
      this.#suspects.set(key, suspect);
      suspect.failures = isReached ? 0 : suspect.failures + 1;
      suspect.hasVoted = false;
      if (!isReached && !isReused && suspect.failures < this.#options.failures) return;
      await this.#vote(instance, isReached ? 'alive' : 'dead');
      suspect.hasVoted = true;
    } catch (error) {
      this.#logger('warn', 'failed to write vanished instance', { key, cause: String(error) });
    }
  }

  async #isOutOfService(instance: ServiceInstance): Promise<boolean> {
    return ((await readAvailability(this.#client, this.#registry.layout, instance))?.status ?? 'UP') !== 'UP';
  }

  /** Ends the preservation for every consumer, without a vote. */
  async #dismiss(instance: ServiceInstance): Promise<void> {
    const { id, service } = instance;
    const record = encodeVanishedRecord({ instance, votes: {}, verdict: 'dead' });
    await writeRecord(this.#client, this.#registry.layout, { service, kind: 'vanished', id }, () => record);
  }

  /** Whether the instance answers; `undefined` when there is no way to ask it. */
  async #reach(instance: ServiceInstance): Promise<boolean | undefined> {
    const asked: HealthCheckSpec = allChecks(instance).find((each) => each.kind !== 'ttl') ?? { kind: 'tcp' };
    const check = this.#probes[asked.kind] === undefined ? { ...asked, kind: 'tcp' as const } : asked;
    if ((check.port ?? instance.port ?? instance.sslPort) === undefined) return undefined;
    const deadline = { timeoutMs: this.#options.timeoutMs, timers: this.#timers };
    return withDeadline(deadline, (signal) => this.#probes[check.kind]?.({ instance, check, signal })).then(
      () => true,
      () => false,
    );
  }

  /** Adds this platform's vote to those of the other living platforms, and updates the verdict. */
  async #vote({ preserved: _preserved, ...instance }: ServiceInstance, vote: 'alive' | 'dead'): Promise<void> {
    const { membership, layout } = this.#registry;
    const { service, id } = instance;
    await writeRecord(this.#client, layout, { service, kind: 'vanished', id }, (present) => {
      const living = membership.living;
      const record = present && decodeVanishedRecord(service, id, present);
      // Only a platform that was stalled votes this late, and by now another process may answer at the address.
      if (record?.verdict === 'dead') return encodeVanishedRecord(record);
      const cast = record?.votes ?? {};
      const kept = Object.entries(cast).filter(([platform]) => living.includes(platform));
      const votes = { ...Object.fromEntries(kept), [membership.id]: vote };
      return encodeVanishedRecord({ instance, votes, verdict: verdictOf(votes, living.length) });
    });
  }
}

/** Tries that are under way at once. An address without a host takes the whole timeout. */
const UNDER_WAY_MAX = 1024;
/** Instances with a result from this platform that are probed again in one round. */
const REPEATS_PER_ROUND_MAX = 256;

type Task = () => Promise<void>;

/** Runs the probes of undecided instances as fast as there is room, and those of decided ones in turns, so that none starves. */
class ProbeQueue {
  readonly #undecided = new Map<string, Task>();
  readonly #decided = new Map<string, Task>();
  readonly #underWay = new Set<string>();
  #repeatsLeft = REPEATS_PER_ROUND_MAX;

  /** One that waits keeps its place. The task must not reject. */
  add(key: string, isDecided: boolean, task: Task): void {
    if (this.#underWay.has(key)) return;
    (isDecided ? this.#undecided : this.#decided).delete(key);
    (isDecided ? this.#decided : this.#undecided).set(key, task);
    this.#fill();
  }

  beginRound(): void {
    this.#repeatsLeft = REPEATS_PER_ROUND_MAX;
    this.#fill();
  }

  clear(): void {
    this.#undecided.clear();
    this.#decided.clear();
  }

  #fill(): void {
    for (const waiting of [this.#undecided, this.#decided]) {
      for (const [key, task] of waiting) {
        if (this.#underWay.size >= UNDER_WAY_MAX) return;
        if (waiting === this.#decided && this.#repeatsLeft === 0) return;
        if (waiting === this.#decided) this.#repeatsLeft -= 1;
        waiting.delete(key);
        this.#underWay.add(key);
        void task().finally(() => {
          this.#underWay.delete(key);
          this.#fill();
        });
      }
    }
  }
}
