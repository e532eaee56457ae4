/**
 * A process that only speaks to platforms has no session whose end would remove its instances and subscriptions. It renews a lease instead.
 * Storing each renewal would make the ensemble's writes grow with the fleet, so platforms keep renewals in memory, and compare them only
 * when a lease is about to end. A lease ends only if no platform has heard its process in time.
 *
 * `../clock/lease-clock.ts` has the stages of a lease, `../clock/working-time.ts` stops its time during an outage, and `roll-calls.ts` has
 * the platforms' questions and answers. "How a lease ends" in the package's README describes that exchange. The leases of locks and other
 * grants do store every renewal, in `../grants/grant-leases.ts`.
 */

import { type Client, type ConnectionState, isConnected, type Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { LeaseClock, type Moment } from '../clock/lease-clock.js';
import { PATIENCE_MS_WHILE_BEHIND, WorkingTime } from '../clock/working-time.js';
import type { PlatformMembership } from '@corral/presence';
import { type Doubt, type RollCallReport, rollCallReportIn, RollCalls } from './roll-calls.js';

const RETRY_MS = 1000;
/**
 * A doubt is dropped this long after the time to live. By then the asker has acted on its question, even if it was behind with its
 * requests.
 */
const DOUBT_MS_AFTER_TTL = 600_000;
const SWEEP_MS = 60_000;

/** The interface through which a role hands over the leases that perhaps no platform times any more. */
export interface LeaseSearch {
  /** The platforms divide a search among them. The key names a lease or a group of leases, and falls to exactly one platform. */
  fallsHere(key: string): boolean;
  /** Begins to time the lease, unless this platform does so already. */
  adopt(leaseId: string, ttlMs: number): void;
}

/** One kind of lease, with the callbacks that find such leases and end them. */
export interface PresenceRole {
  /** The field of a platform's report that has the roll calls about these leases. */
  readonly name: string;
  /** No lease of this role has a longer time to live. */
  readonly ttlMsMax: number;
  /** Looks for the leases that fall to this platform, whichever has granted them. The role may go on with that in the background. */
  search(search: LeaseSearch): void;
  /** Whether the role can take renewals. Until then no time passes, because they wait for it. The default is true. */
  isLoaded?(): boolean;
  /** Whether requests are waiting for this process, unread. */
  isBehind(): boolean;
  /** This platform has begun to time a lease that it has not heard of itself. */
  onAdopted?(leaseId: string): void;
  /**
   * Called when the time of a lease is over. The role ends the lease if `isLost` still holds, and then calls `forget`. After a failure, it
   * calls `askAgain`.
   */
  onLost(leaseId: string): void;
  /** Called with the working time while this platform works: several times a second, or every few seconds if it is alone and times no lease. */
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
  /** Whether the others can see that this platform takes part, if only as a bystander. */
  #isListed = false;
  /** Whether the others can see that this platform is no longer a bystander. */
  #hasJoined = false;
  #onJoined: (() => void)[] = [];
  #isStopped = false;
  /** A platform is a bystander until it is about to confirm renewals. */
  #isBystander = true;
  #hasWaitingRenewals = false;
  /** The monotonic time at which a report that was refused is published again. */
  #republishAtMs = Infinity;
  #sweptAtMs = 0;

  /**
   * The membership must have been started. The platform begins as a bystander, which times leases but confirms no renewal from memory. When
   * a platform that is not a bystander leaves, all leases get their full time again, so one that keeps crashing before it serves would
   * otherwise keep dead processes forever.
   */
  constructor(dependencies: PresenceDependencies, role: PresenceRole) {
    const { client, membership, timers } = (this.#dependencies = dependencies);
    this.#role = role;
    this.#participants = [membership.id];
    this.#rollCalls = new RollCalls(membership.id, this.#clock);
    this.#time = new WorkingTime({
      timers,
      isWorking: () => isConnected(client.state) && role.isLoaded?.() !== false,
      isBehind: () => role.isBehind(),
      isResting: () => this.#clock.size === 0 && this.#others.size === 0 && this.#republishAtMs === Infinity,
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

  /** Makes roll calls wait for this platform while it is still a bystander. The method is idempotent. */
  noteWaitingRenewal(): void {
    if (!this.#isBystander || this.#hasWaitingRenewals || this.#isStopped) return;
    this.#hasWaitingRenewals = true;
    this.#publish(this.#rollCalls.report);
  }

  /** Resolves when the other platforms would ask this one before they end a lease, or when it has stopped. */
  joined(): Promise<void> {
    if (this.#hasJoined || this.#isStopped) return Promise.resolve();
    if (this.#isBystander) {
      this.#isBystander = false;
      this.#publish(this.#rollCalls.report);
    }
    return new Promise((resolve) => this.#onJoined.push(resolve));
  }

  /** The process has given a sign of life at this platform. */
  hear(leaseId: string, ttlMs: number): void {
    this.#wake();
    this.#clock.hear(leaseId, ttlMs, this.#time.now);
  }

  /** Records that some platform has stored a sign of life. That write makes any attempt to end the lease fail. */
  stored(leaseId: string): void {
    this.#clock.sawRenewal(leaseId, this.#time.now);
    this.#rollCalls.endDoubt(leaseId);
  }

  /** Adopts a new lease if it falls to this platform, because the platform that granted it may be gone already. */
  notice(leaseId: string, ttlMs: number): void {
    if (this.#fallsHere(leaseId, this.#participants)) this.#adopt(leaseId, ttlMs, this.#time.now);
  }

  /** Has the role look for leases that no platform times. That happens by itself at the start, when a platform leaves, and with each new connection. */
  search(): void {
    this.#searchLeasesToAdopt(new Map());
  }

  /** Stops timing a lease that has ended, or that this platform is not the one to end. */
  forget(leaseId: string): void {
    this.#clock.forget(leaseId);
    this.#rollCalls.endDoubt(leaseId);
  }

  /** The ids of the leases that this platform times. */
  timed(): Iterable<string> {
    return this.#clock.ids();
  }

  isTimed(leaseId: string): boolean {
    return this.#clock.has(leaseId);
  }

  /** The working time of the last sign of life at this platform. */
  heardAtMs(leaseId: string): number | undefined {
    return this.#clock.heardAtMs(leaseId);
  }

  /** Lets a lease end before its time, unless another platform vouches for it. `causeAtMs` is the monotonic time of the reason. */
  cutShort(leaseId: string, causeAtMs?: number): void {
    this.#clock.cutShort(leaseId, this.#time.now, causeAtMs);
  }

  /** Whether no platform has heard the process for `silenceMs`. The first call only begins the roll call that finds this out. */
  isSilentFor(leaseId: string, ttlMs: number, silenceMs: number): boolean {
    this.#wake();
    this.#clock.suspect(leaseId, ttlMs, silenceMs, this.#time.now);
    return this.#clock.isSilent(leaseId);
  }

  /** Whether a platform has left that may have heard the process later than this one. */
  hasRestarted(leaseId: string): boolean {
    return this.#clock.hasRestarted(leaseId);
  }

  isLost(leaseId: string): boolean {
    return this.#clock.isLost(leaseId);
  }

  askAgain(leaseId: string): void {
    this.#clock.askAgain(leaseId);
  }

  /** Discards the answers to earlier roll calls, because a call of `stored` may have been missed. */
  askAllAgain(): void {
    this.#rollCalls.startOver();
  }

  /** Leaves the roll calls. The other platforms then give every lease its full time again. */
  stop(): void {
    this.#isStopped = true;
    this.#isListed = this.#hasJoined = false;
    this.#time.stop();
    for (const stop of this.#stops.splice(0)) stop();
    for (const resolve of this.#onJoined.splice(0)) resolve();
    this.#publish(undefined);
  }

  #wake(): void {
    if (!this.#isStopped) this.#time.start();
  }

  #tick(): void {
    const { now, patienceMs } = this.#time;
    if (now.monotonicMs >= this.#republishAtMs && isConnected(this.#dependencies.client.state))
      this.#publish(this.#rollCalls.report);
    if (!this.#exchange()) return;
    if (!this.#time.isRunning) return this.#publishNews();
    if (now.workingMs >= this.#sweptAtMs + SWEEP_MS) {
      // This platform is not always told when another one ends a lease, so such doubts would stay in memory for ever.
      this.#rollCalls.endDoubtsBefore(now.workingMs - this.#role.ttlMsMax - DOUBT_MS_AFTER_TTL);
      this.#sweptAtMs = now.workingMs;
    }
    this.#rollCalls.ask(this.#others.size === 0, now, patienceMs);
    this.#publishNews();
    for (const leaseId of this.#clock.takeLost(now, patienceMs)) this.#role.onLost(leaseId);
    this.#role.onTick(now.workingMs);
  }

  /**
   * Exchanges questions and answers with the other platforms. A platform that is still loading answers too, because the others wait for it.
   * @returns whether this platform takes part now
   */
  #exchange(): boolean {
    const { client, membership } = this.#dependencies;
    if (!this.#isListed || !membership.isCurrent || !isConnected(client.state)) return false;
    this.#rollCalls.exchange(this.#others, this.#time.now, this.#time.patienceMs);
    return true;
  }

  /** Processes the platforms that have joined or left, and the reports that the others have published. */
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
    if (this.#others.size > 0) this.#wake();
    this.#participants = [membership.id, ...this.#others.keys()];
    const wasWitness = this.#witnesses;
    const confirming = [...this.#others].filter(([, { isBystander }]) => isBystander !== true).map(([id]) => id);
    this.#witnesses = new Set(confirming);
    const gone = new Set(
      [...before.keys(), ...wasWitness].filter((id) => !this.#others.has(id) && !this.#witnesses.has(id)),
    );
    if (gone.size > 0) this.#platformsLeft([...gone], wasWitness);
    for (const id of confirming) if (!wasWitness.has(id)) this.#rollCalls.platformJoined(id);
    for (const [id, { hasWaitingRenewals }] of this.#others) {
      if (hasWaitingRenewals === true && before.get(id)?.hasWaitingRenewals !== true)
        this.#clock.renewalsWaitElsewhere(PATIENCE_MS_WHILE_BEHIND);
    }
    const own = reportOf(membership.id);
    if (!this.#isListed && own !== undefined) {
      this.#isListed = true;
      this.search();
    }
    if (!this.#hasJoined && own !== undefined && own.isBystander !== true) {
      this.#hasJoined = true;
      for (const resolve of this.#onJoined.splice(0)) resolve();
    }
    if (this.#exchange()) this.#publishNews();
  }

  #platformsLeft(ids: readonly string[], witnesses: ReadonlySet<string>): void {
    const { now } = this.#time;
    // Of several platforms that leave together, each may have confirmed what another has doubted. Only the last one's times allow for that.
    this.#searchLeasesToAdopt(ids.map((id) => this.#rollCalls.platformLeft(id, now, !witnesses.has(id))).at(-1)!);
  }

  /** A platform stores every renewal of a lease that it has asked about, so the time of the leases in `doubted` need not start again. */
  #searchLeasesToAdopt(doubted: ReadonlyMap<string, Doubt>): void {
    const participants = this.#participants;
    const knownForMs = 2 * this.#dependencies.client.sessionTimeoutMs;
    this.#role.search({
      fallsHere: (key) => this.#fallsHere(key, participants),
      adopt: (leaseId, ttlMs) => {
        const { now } = this.#time;
        const silenceMs = now.workingMs - (doubted.get(leaseId)?.lastLifeMs ?? -Infinity);
        const lastLife = { workingMs: now.workingMs - silenceMs, monotonicMs: now.monotonicMs - silenceMs };
        this.#adopt(leaseId, ttlMs, silenceMs <= ttlMs + knownForMs ? lastLife : now);
      },
    });
  }

  #fallsHere(key: string, participants: readonly string[]): boolean {
    const { membership } = this.#dependencies;
    return membership.ownerOf(key, participants) === membership.id;
  }

  #adopt(leaseId: string, ttlMs: number, from: Moment): void {
    this.#wake();
    if (this.#clock.adopt(leaseId, ttlMs, from)) this.#role.onAdopted?.(leaseId);
  }

  #connectionChanged(state: ConnectionState): void {
    this.#time.update();
    if (state === 'lost') {
      this.#isListed = this.#hasJoined = false;
      this.#clock.sessionLost(this.#time.now);
    }
    if (!isConnected(state)) return;
    const { lifetime, sessionTimeoutMs } = this.#dependencies.client;
    this.#clock.reconnected(this.#time.now, lifetime.timers.nowMs() - lifetime.lostContactAtMs, sessionTimeoutMs);
    this.#rollCalls.startOver();
    // A platform may have come, taken leases over and left again meanwhile.
    this.search();
  }

  #publishNews(): void {
    const report = this.#rollCalls.takeReport();
    if (report !== undefined) this.#publish(report);
  }

  /** An unpublished question would keep all later ones from being asked, so a write that was refused is repeated. */
  #publish(report: RollCallReport | undefined): void {
    const { logger, membership, timers } = this.#dependencies;
    this.#republishAtMs = Infinity;
    const hasWaitingRenewals = (this.#isBystander && this.#hasWaitingRenewals) || undefined;
    const published = report && { ...report, isBystander: this.#isBystander || undefined, hasWaitingRenewals };
    membership.report({ [this.#role.name]: published }).catch((error: unknown) => {
      this.#wake();
      this.#republishAtMs = timers.nowMs() + RETRY_MS;
      logger('debug', 'failed to publish a roll call, will retry', { cause: String(error) });
    });
  }
}
