import { type Client, type ConnectionState, isConnected, type Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { LeaseClock } from './lease-clock.js';
import type { PlatformMembership } from './platform-membership.js';
import { type RollCallReport, rollCallReportIn } from './roll-call-report.js';
import { RollCalls } from './roll-calls.js';
import { WorkingTime } from './working-time.js';

/** A kind of leases, and what the end of one means. */
export interface PresenceRole {
  /** The field of a platform's report that has the roll calls about these leases. */
  readonly name: string;
  /** All leases that exist, whichever platform has granted them. */
  leases(): Iterable<readonly [leaseId: string, ttlMs: number]>;
  /** Whether `leases` is complete. Until then no time passes, because renewals wait for it. */
  isLoaded(): boolean;
  /** Whether requests are waiting for this process, unread. */
  isBehind(): boolean;
  /** This platform has begun to time a lease that it has not heard of itself. */
  onAdopted(leaseId: string): void;
  /** The time of a lease is over. The role ends it if `isLost` still holds, and then calls `forget`; after a failure, it calls `askAgain`. */
  onLost(leaseId: string): void;
  /** Is called several times a second while this platform works, with its working time. */
  onTick(nowMs: number): void;
}

export interface PresenceDependencies {
  readonly client: Client;
  readonly membership: PlatformMembership;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * Tells which processes without a session are present, together with the other platforms. `lease-clock.ts` has the rules.
 *
 * Every lease is timed by at least one platform: by those that have heard its process, and by the one that it falls to whenever
 * a lease appears or a platform leaves. A platform stops timing a lease only when another one has vouched for it.
 */
export class Presence {
  readonly #dependencies: PresenceDependencies;
  readonly #role: PresenceRole;
  readonly #clock = new LeaseClock();
  readonly #time: WorkingTime;
  readonly #rollCalls: RollCalls;
  readonly #stops: (() => void)[] = [];
  /** The reports of the other platforms that take part. */
  #others = new Map<string, RollCallReport>();
  /** The platforms among which leases are divided: the others that take part, and this one. */
  #participants: readonly string[];
  /** The platforms that may confirm renewals: the others that take part, and those of releases without roll calls. */
  #witnesses: ReadonlySet<string> = new Set();
  /** Whether the others can see that this platform takes part. */
  #hasJoined = false;
  #onJoined: (() => void)[] = [];
  #isStopped = false;

  /** Joins the roll calls. The membership must have been started. */
  constructor(dependencies: PresenceDependencies, role: PresenceRole) {
    const { client, membership, timers } = (this.#dependencies = dependencies);
    this.#role = role;
    this.#participants = [membership.id];
    this.#rollCalls = new RollCalls(membership.id, this.#clock);
    this.#time = new WorkingTime({
      timers,
      isWorking: () => isConnected(client.state) && role.isLoaded(),
      isBehind: () => role.isBehind(),
      onTick: () => this.#tick(),
    });
    this.#stops.push(
      membership.onChange(() => this.#follow()),
      membership.onReport(() => this.#follow()),
      client.onState((state) => this.#connectionChanged(state)),
    );
    this.#publish(this.#rollCalls.report);
    this.#time.start();
  }

  /** The working time of this platform. */
  get nowMs(): number {
    return this.#time.now.workingMs;
  }

  /** Whether a renewal may be confirmed from memory. Otherwise it must be stored, after which `stored` is called. */
  mayConfirm(leaseId: string): boolean {
    return this.#hasJoined && !this.#rollCalls.isDoubted(leaseId);
  }

  /** Resolves when the other platforms would ask this one before they end a lease, or when it has stopped. */
  joined(): Promise<void> {
    if (this.#hasJoined || this.#isStopped) return Promise.resolve();
    return new Promise((resolve) => this.#onJoined.push(resolve));
  }

  /** The process has given a sign of life at this platform. */
  hear(leaseId: string, ttlMs: number): void {
    this.#clock.hear(leaseId, ttlMs, this.#time.now);
  }

  /** Some platform has stored a sign of life. An attempt to end the lease fails on that write. */
  stored(leaseId: string): void {
    this.#clock.sawRenewal(leaseId, this.#time.now);
    this.#rollCalls.endDoubt(leaseId);
  }

  /** A lease has appeared. The platform that has granted it may be gone already. */
  notice(leaseId: string, ttlMs: number, from = this.#time.now): void {
    const { membership } = this.#dependencies;
    if (membership.ownerOf(leaseId, this.#participants) !== membership.id) return;
    if (this.#clock.adopt(leaseId, ttlMs, from)) this.#role.onAdopted(leaseId);
  }

  /** The lease has ended, or this platform is not the one to end it. */
  forget(leaseId: string): void {
    this.#clock.forget(leaseId);
    this.#rollCalls.endDoubt(leaseId);
  }

  /** The ids of the leases that this platform times. */
  timed(): Iterable<string> {
    return this.#clock.ids();
  }

  /** The working time of the last sign of life at this platform. */
  heardAtMs(leaseId: string): number | undefined {
    return this.#clock.heardAtMs(leaseId);
  }

  /** Lets a lease end before its time, unless another platform vouches for it. */
  cutShort(leaseId: string): void {
    this.#clock.cutShort(leaseId, this.#time.now);
  }

  isLost(leaseId: string): boolean {
    return this.#clock.isLost(leaseId);
  }

  askAgain(leaseId: string): void {
    this.#clock.askAgain(leaseId);
  }

  /** Earlier answers no longer suffice, because `stored` may have been missed. */
  askAllAgain(): void {
    this.#rollCalls.startOver();
  }

  /** The other platforms then give every lease its time anew. */
  stop(): void {
    this.#isStopped = true;
    this.#hasJoined = false;
    this.#time.stop();
    for (const stop of this.#stops.splice(0)) stop();
    for (const resolve of this.#onJoined.splice(0)) resolve();
    this.#publish(undefined);
  }

  #tick(): void {
    if (!this.#exchange()) return;
    const { now, patienceMs } = this.#time;
    this.#rollCalls.ask(this.#others.size === 0, now, patienceMs);
    this.#publishNews();
    for (const leaseId of this.#clock.takeLost(now, patienceMs)) this.#role.onLost(leaseId);
    this.#role.onTick(now.workingMs);
  }

  /** @returns whether this platform can judge leases now */
  #exchange(): boolean {
    if (!this.#hasJoined || !this.#dependencies.membership.isCurrent || !this.#time.isRunning) return false;
    this.#rollCalls.exchange(this.#others, this.#time.now, this.#time.patienceMs);
    return true;
  }

  /** Takes in who has come or gone, and what the others have published. */
  #follow(): void {
    const { membership } = this.#dependencies;
    if (!membership.isCurrent) return;
    const reportOf = (id: string): RollCallReport | undefined =>
      rollCallReportIn((membership.reportOf(id) as Record<string, unknown> | undefined)?.[this.#role.name]);
    const before = this.#others;
    this.#others = new Map();
    for (const id of membership.living) {
      const report = id === membership.id ? undefined : reportOf(id);
      if (report !== undefined) this.#others.set(id, report);
    }
    this.#participants = [membership.id, ...this.#others.keys()];
    const witnesses = new Set([...this.#others.keys(), ...membership.earlier]);
    const gone = [...this.#witnesses].filter((id) => !witnesses.has(id));
    this.#witnesses = witnesses;
    if (gone.length > 0) this.#platformsLeft(gone);
    for (const id of this.#others.keys()) if (!before.has(id)) this.#rollCalls.platformJoined(id);
    if (!this.#hasJoined && reportOf(membership.id) !== undefined) {
      this.#hasJoined = true;
      for (const resolve of this.#onJoined.splice(0)) resolve();
    }
    if (this.#exchange()) this.#publishNews();
  }

  #platformsLeft(ids: readonly string[]): void {
    const { now } = this.#time;
    // Of several platforms that leave together, each may have confirmed what another has doubted. Only the last one's times allow for that.
    const doubted = ids.map((id) => this.#rollCalls.platformLeft(id, now)).at(-1)!;
    // A platform stores every renewal of a lease that it has asked about, so the time of such a lease need not start again.
    const knownForMs = 2 * this.#dependencies.client.sessionTimeoutMs;
    for (const [leaseId, ttlMs] of this.#role.leases()) {
      const silenceMs = now.workingMs - (doubted.get(leaseId) ?? -Infinity);
      const lastLife = { workingMs: now.workingMs - silenceMs, monotonicMs: now.monotonicMs - silenceMs };
      this.notice(leaseId, ttlMs, silenceMs <= ttlMs + knownForMs ? lastLife : now);
    }
  }

  #connectionChanged(state: ConnectionState): void {
    this.#time.update();
    if (state === 'lost') this.#hasJoined = false;
    if (!isConnected(state)) return;
    this.#clock.reconnected(this.#time.now, this.#dependencies.client.sessionTimeoutMs);
    this.#rollCalls.startOver();
    // A platform may have come, taken leases over and left again meanwhile.
    for (const [leaseId, ttlMs] of this.#role.leases()) this.notice(leaseId, ttlMs);
  }

  #publishNews(): void {
    const report = this.#rollCalls.takeReport();
    if (report !== undefined) this.#publish(report);
  }

  /** The membership writes the last report again with each connection, so a failed write needs no retry here. */
  #publish(report: RollCallReport | undefined): void {
    const { logger, membership } = this.#dependencies;
    membership.report({ [this.#role.name]: report }).catch((error: unknown) => {
      logger('debug', 'failed to publish a roll call', { cause: String(error) });
    });
  }
}
