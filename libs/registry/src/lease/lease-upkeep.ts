import { type Client, type ConnectionState, isConnected, type Timers } from '@corral/client';
import type { Stat } from '@corral/model';
import { type Logger, NO_SESSION } from '@corral/primitives';
import { AllServices } from '../platform/all-services.js';
import type { Registry } from '../registry.js';
import type { ServiceChange } from '../watch/history.js';
import type { ServiceView } from '../watch/service-view.js';
import { EphemeralLeases } from './ephemeral-leases.js';
import { ExpiryGrace } from './expiry-grace.js';
import { endOf, endsAtMs, type KnownLease, shareInstance } from './known-lease.js';
import { LeaseComparisons } from './lease-comparisons.js';
import { copyRecord, decodeLeaseRecord, isLeaseId, type LeaseRecord } from './lease-record.js';
import { LeaseTable, type RegistrationRef } from './lease-table.js';
import type { LeaseWrites, WriteOutcome } from './lease-writes.js';
import { watchRecords } from './record-watch.js';
import { leaseIdIn } from './replacement.js';
import { SweepTimer } from './sweep-timer.js';
import { WorkQueue } from './work-queue.js';

/** What the upkeep of leases works with. */
export interface UpkeepParts {
  readonly client: Client;
  readonly registry: Registry;
  readonly writes: LeaseWrites;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** All leases are compared with the list of instances at least this often. */
const REVIEW_MS = 10_000;
/** With so many writes of records by all platforms within `MOVING_MS`, leases count as moving. */
const MOVING_WRITES_MIN = 100;
const MOVING_MS = 2000;
/** After a failure, waiting callers and the work on leases take turns of this length, because moving a fleet's leases takes a minute. */
const TURN_MS = 1000;
/** A sweep visits every lease, and while a fleet moves, one is always due. This pause keeps sweeps to a few percent of the time. */
const SWEEP_PAUSE_MS_PER_LEASE = 0.04;

/** An earlier release's instance can go with its keeper's session in the middle of a takeover. Consumers would lack it until the next sweep. */
const HOLD_TRIES_MAX = 2;

/** Each further try requires another platform to have written the record in between. */
const RESTORE_TRIES_MAX = 8;

/**
 * Holds the instances of this platform's leases, takes over those of dead platforms, and ends those that ran out. Of leases that living
 * platforms keep it knows only those that were asked for here.
 */
export class LeaseUpkeep {
  readonly leases = new LeaseTable();
  readonly work: WorkQueue;
  readonly grace = new ExpiryGrace();
  readonly #parts: UpkeepParts;
  readonly #sweeps: SweepTimer;
  readonly #stops: (() => void)[] = [];
  readonly #ephemerals: EphemeralLeases;
  #services: AllServices | undefined;
  #comparisons: LeaseComparisons | undefined;
  /** Whether the services that existed at the start have been read. */
  #isLoaded = false;
  #recordWrites = { count: 0, sinceMs: 0 };
  #movingAtMs = -Infinity;
  #sweptAtMs = -Infinity;

  constructor(parts: UpkeepParts, isAccepting: () => boolean = () => false) {
    this.work = new WorkQueue(() => {
      const nowMs = parts.timers.nowMs();
      return this.grace.isActive(nowMs) && nowMs % (2 * TURN_MS) < TURN_MS && isAccepting();
    });
    this.#parts = parts;
    this.#ephemerals = new EphemeralLeases(parts.client, parts.registry.layout.leases, async () => {
      await this.#services?.loaded;
      return this.#services?.views ?? [];
    });
    this.#sweeps = new SweepTimer(parts.timers, (stallMs) => this.#sweep(stallMs));
  }

  get services(): AllServices | undefined {
    return this.#services;
  }

  async start(): Promise<void> {
    const { client, logger, registry } = this.#parts;
    await registry.membership.start();
    this.#services = new AllServices(registry, logger, (view, change) => this.#instancesChanged(view, change));
    void this.#services.loaded.then(() => this.#loaded());
    const comparisons = (this.#comparisons = new LeaseComparisons({
      ...this.#parts,
      leases: this.leases,
      work: this.work,
      adopt: (leaseId) => this.#adopt(leaseId),
      onMissing: (leaseId) => this.#recordDeleted(leaseId),
      onCounted: () => this.#beginGrace(),
      areMoving: () => this.#areMoving(),
    }));
    const listener = {
      onChanged: (leaseId: string) => this.#recordChanged(leaseId),
      onDeleted: (leaseId: string) => this.#recordDeleted(leaseId),
      onResync: () => comparisons.compare(true),
    };
    this.#stops.push(
      registry.membership.onChange(() => {
        this.#ephemerals.platformsChanged();
        this.#beginGrace();
        for (const [leaseId, lease] of this.leases) {
          this.#renewIfFormerKeeperLeft(lease);
          this.#review(leaseId);
        }
        comparisons.compare(false);
      }),
      client.onState((state) => this.#stateChanged(state)),
      watchRecords(client, registry.layout.leases, listener, this.#parts),
    );
    this.#sweeps.start();
  }

  async stop(): Promise<void> {
    this.#sweeps.stop();
    this.#comparisons?.stop();
    for (const stop of this.#stops.splice(0)) stop();
    this.#services?.close();
    this.#isLoaded = false;
    this.leases.clear();
    this.#ephemerals.platformsChanged();
    await this.#parts.registry.membership.stop();
  }

  /**
   * Writes the record, whose version is one higher if that went well. When the record is gone although its instance is there, it was deleted
   * by hand: then it is put back, and the outcome is `changed`.
   */
  async write(leaseId: string, lease: KnownLease, write: () => Promise<WriteOutcome>): Promise<WriteOutcome> {
    const { version } = lease;
    lease.writes += 1;
    try {
      const outcome = await write();
      if (outcome === 'done') lease.version = Math.max(lease.version, version + 1);
      if (outcome !== 'gone' || !lease.isHeld || !(await this.#parts.writes.restore(leaseId, lease.record)))
        return outcome;
      Object.assign(lease, { version: 0, newestVersion: 0 });
      return 'changed';
    } finally {
      lease.writes -= 1;
      this.#readIfNewer(leaseId, lease);
    }
  }

  /** Writes the renewal of a lease that another platform keeps, and takes the lease if its next renewals can then do without a write. */
  async renewForeign(leaseId: string, lease: KnownLease): Promise<WriteOutcome> {
    const { client, registry, timers, writes } = this.#parts;
    const { record, version, movedAtMs = -Infinity } = lease;
    // A keeper without a connection confirms renewals until its session ends, unaware of the move. The TTL must outlast that.
    const isSafe = record.ttlMs >= client.sessionTimeoutMs && registry.membership.isCurrent;
    // Renewals that alternate between platforms would all become writes, and a drain would begin anew.
    const isUseful = timers.nowMs() - movedAtMs > record.ttlMs && record.drainGraceMs === undefined;
    const moved = copyRecord(record, registry.membership.id);
    const outcome =
      isSafe && isUseful ? await writes.claim(leaseId, moved, version, this.#listedStat(lease)) : undefined;
    if (outcome === 'done') {
      lease.takenFrom = registry.membership.living.includes(record.keeper) ? record.keeper : undefined;
      this.#held(leaseId, lease, moved, version);
    }
    return outcome ?? writes.touch(leaseId, record, version);
  }

  /** The former keeper may have confirmed renewals until now, so the lease gets its full time, as in a takeover. */
  #renewIfFormerKeeperLeft(lease: KnownLease): void {
    const { registry, timers } = this.#parts;
    if (lease.takenFrom === undefined || registry.membership.living.includes(lease.takenFrom)) return;
    lease.takenFrom = undefined;
    lease.renewedAtMs = timers.nowMs();
  }

  /** A lease that is not known here. Events report its later changes, so only its absence needs a `sync`. */
  async load(leaseId: string): Promise<KnownLease | undefined> {
    if (!isLeaseId(leaseId)) return undefined;
    return (await this.#read(leaseId)) ?? this.sync(leaseId);
  }

  /** The lease as the ensemble has it now. An id that cannot be a path is no lease. */
  async sync(leaseId: string): Promise<KnownLease | undefined> {
    if (!isLeaseId(leaseId)) return undefined;
    const { client, registry } = this.#parts;
    await client.sync(registry.layout.leases);
    return this.#read(leaseId);
  }

  async #read(leaseId: string): Promise<KnownLease | undefined> {
    const { client, logger, timers, writes } = this.#parts;
    const znode = await client.getOrUndefined(writes.recordPath(leaseId));
    const known = this.leases.get(leaseId);
    if (znode === undefined) {
      if (known !== undefined && known.writes === 0) this.#recordDeleted(leaseId);
      return undefined;
    }
    const { version } = znode.stat;
    if (known !== undefined && known.version >= version) return known;
    const record = decodeLeaseRecord(znode.data);
    if (record !== undefined) {
      const lease = this.leases.learn(leaseId, record, version, timers.nowMs());
      lease.newestVersion = version;
      // The age of its last write is unknown, so the next renewal is written.
      if (known === undefined) lease.writtenAtMs = -Infinity;
      return lease;
    }
    logger('warn', 'invalid lease record', { leaseId });
    if (known?.isHeld !== true) return undefined;
    Object.assign(known, { version, newestVersion: version });
    void this.#rewrite(leaseId, known);
    return known;
  }

  #readIfNewer(leaseId: string, lease: KnownLease): void {
    if (lease.writes > 0 || lease.newestVersion <= lease.version || this.leases.get(leaseId) !== lease) return;
    this.#read(leaseId).then(
      () => this.#review(leaseId),
      // The connection was lost: all are compared after the next.
      () => undefined,
    );
  }

  #countWrite(): void {
    const nowMs = this.#parts.timers.nowMs();
    if (nowMs - this.#recordWrites.sinceMs > MOVING_MS) this.#recordWrites = { count: 0, sinceMs: nowMs };
    if ((this.#recordWrites.count += 1) < MOVING_WRITES_MIN) return;
    this.#movingAtMs = nowMs;
    this.grace.prolong(nowMs);
  }

  /** Heartbeats find their leases only from now on, however long the reading took. */
  #loaded(): void {
    this.#isLoaded = true;
    this.#movingAtMs = this.#parts.timers.nowMs();
    this.#beginGrace();
  }

  #areMoving(): boolean {
    if (!this.#isLoaded) return true;
    const nowMs = this.#parts.timers.nowMs();
    return this.grace.isActive(nowMs) && nowMs - this.#movingAtMs < 2 * MOVING_MS;
  }

  #recordChanged(leaseId: string): void {
    this.#countWrite();
    const lease = this.leases.get(leaseId);
    if (lease === undefined) return;
    lease.newestVersion += 1;
    this.#readIfNewer(leaseId, lease);
  }

  #recordDeleted(leaseId: string): void {
    const lease = this.leases.get(leaseId);
    if (lease === undefined || lease.writes > 0) return;
    if (!lease.isHeld) return this.leases.delete(leaseId);
    lease.verdict = this.#rewrite(leaseId, lease).finally(() => (lease.verdict = undefined));
  }

  /** Writes a record again, which repairs it and counts as a renewal. */
  #rewrite(leaseId: string, lease: KnownLease): Promise<void> {
    return this.#act(leaseId, lease, () => this.#parts.writes.touch(leaseId, lease.record, lease.version));
  }

  #stateChanged(state: ConnectionState): void {
    if (state === 'lost') for (const [, lease] of this.leases) lease.isHeld = false;
    if (state !== 'connected' && state !== 'reconnected') return;
    // Renewals at other platforms may have gone unseen: no lease ends because this platform was away.
    const nowMs = this.#parts.timers.nowMs();
    this.#beginGrace();
    for (const [leaseId, lease] of this.leases) {
      lease.renewedAtMs = nowMs;
      this.#review(leaseId);
    }
  }

  #beginGrace(): void {
    this.grace.begin(this.#parts.timers.nowMs(), Math.max(this.leases.size, this.#comparisons?.recordCount ?? 0));
  }

  /** @returns whether the record is readable */
  async #adopt(leaseId: string): Promise<boolean> {
    const known = this.leases.get(leaseId);
    const [isNew, wasHeld] = [known === undefined, known?.isHeld === true];
    const lease = await this.#read(leaseId);
    // It has moved unnoticed, so its new keeper does not know of the renewals that were confirmed here since.
    if (wasHeld && lease !== undefined && this.#isKeptElsewhere(lease))
      void this.#later(leaseId, lease, () => this.#rewrite(leaseId, lease));
    // A renewal that has found the lease meanwhile is writing it.
    if (isNew && lease?.writes === 0 && this.#isKeptElsewhere(lease)) this.leases.delete(leaseId);
    else this.#review(leaseId);
    return lease !== undefined;
  }

  #isKeptElsewhere({ record: { keeper } }: KnownLease): boolean {
    const { id, living } = this.#parts.registry.membership;
    return keeper !== id && living.includes(keeper);
  }

  /** Holds what is this platform's to hold: its own leases, and those of the dead that fall to it. */
  #review(leaseId: string): void {
    const lease = this.leases.get(leaseId);
    if (lease === undefined || lease.writes > 0 || !this.#isToHold(leaseId, lease)) return;
    void this.#later(leaseId, lease, () => this.hold(lease));
  }

  /** The running lease of an instance that was found missing, after the instance has been restored; `undefined` if there is none. */
  async restore(instance: RegistrationRef): Promise<KnownLease | undefined> {
    await this.#parts.registry.membership.caughtUp();
    for (const leaseId of await this.#ephemerals.of(instance)) {
      const lease = await this.#restore(leaseId);
      if (lease !== undefined) return lease;
    }
    return undefined;
  }

  /** Does not wait for the platform that the lease falls to, which may be slow or dead. The version of the record decides between the two. */
  async #restore(leaseId: string): Promise<KnownLease | undefined> {
    const { client, writes } = this.#parts;
    for (let tries = 1; ; tries += 1) {
      const lease = await this.sync(leaseId);
      if (lease === undefined || tries > RESTORE_TRIES_MAX) return lease;
      const znode = await client.getOrUndefined(writes.instancePath(lease.record));
      const isListed = znode !== undefined && leaseIdIn(lease.record, znode.data) === leaseId;
      if (isListed && (znode.stat.ephemeralOwner === NO_SESSION || this.#isKeptElsewhere(lease))) return lease;
      if ((await this.write(leaseId, lease, () => this.#writeHold(leaseId, lease))) === 'done') return lease;
    }
  }

  /** Writes that this platform keeps the lease, if that is for it to do. */
  async hold(lease: KnownLease): Promise<void> {
    const { leaseId } = lease;
    for (let tries = 0; tries < HOLD_TRIES_MAX && this.#isToHold(leaseId, lease); tries += 1) {
      await this.#act(leaseId, lease, () => this.#writeHold(leaseId, lease));
      if (this.leases.get(leaseId) !== lease) return;
    }
  }

  async #writeHold(leaseId: string, lease: KnownLease): Promise<WriteOutcome> {
    const { registry, writes } = this.#parts;
    if (lease.record.keeper !== registry.membership.id) this.#beginGrace();
    const record = copyRecord(lease.record, registry.membership.id);
    const { version } = lease;
    const outcome = await writes.hold(leaseId, record, version, this.#listedStat(lease));
    if (outcome === 'done') this.#held(leaseId, lease, record, version);
    return outcome;
  }

  #isToHold(leaseId: string, lease: KnownLease): boolean {
    const { membership } = this.#parts.registry;
    if (lease.isHeld || !membership.isCurrent) return false;
    if (lease.record.keeper === membership.id) return true;
    return !this.#isKeptElsewhere(lease) && membership.ownerOf(leaseId) === membership.id;
  }

  /** The stat of the lease's instance, if a current view lists it with this lease. */
  #listedStat({ leaseId, record: { instance } }: KnownLease): Stat | undefined {
    const view = this.#services?.get(instance.service);
    return view?.instance(instance.id)?.lease?.leaseId === leaseId ? view.statOf(instance.id) : undefined;
  }

  /** This platform has written itself into the record that had `version`. */
  #held(leaseId: string, lease: KnownLease, record: LeaseRecord, version: number): void {
    const newest = Math.max(lease.version, version);
    this.leases.hold(this.leases.learn(leaseId, record, newest, this.#parts.timers.nowMs()));
    shareInstance(lease, this.#services?.get(record.instance.service)?.instance(record.instance.id));
  }

  /** The task must check again whether it is needed: renewals go first. */
  #later(leaseId: string, lease: KnownLease, task: () => Promise<void>): Promise<void> {
    if (lease.isQueued) return Promise.resolve();
    lease.isQueued = true;
    return this.work.background(async () => {
      lease.isQueued = false;
      if (this.leases.get(leaseId) === lease) await task();
    });
  }

  /** An instance that was removed, or replaced by another session, is no longer held. */
  #instancesChanged(view: ServiceView, change: ServiceChange | undefined): void {
    const { service } = view;
    if (change === undefined) {
      this.#comparisons?.serviceAppeared(view);
      return;
    }
    for (const instance of change.added) {
      const held = this.leases.heldFor({ service, id: instance.id });
      if (held !== undefined) shareInstance(held, instance);
    }
    for (const id of change.removed) this.#lost(this.leases.heldFor({ service, id }));
    for (const { preserved, id, lease } of change.updated) {
      const held = this.leases.heldFor({ service, id });
      if (preserved === true || lease?.leaseId !== held?.leaseId) this.#lost(held);
    }
  }

  #lost(held: KnownLease | undefined): void {
    if (held === undefined) return;
    held.isHeld = false;
    // With a write under way, the next sweep reviews it.
    this.leases.endsAtMs = 0;
    this.#review(held.leaseId);
  }

  /** Ends leases of this platform that have drained or ran out, unless the record shows that they were renewed elsewhere. */
  #sweep(stallMs: number): void {
    const { client, timers } = this.#parts;
    if (!isConnected(client.state)) return;
    if (this.#isLoaded) this.#comparisons?.lookForOrphans(() => this.#services?.views ?? []);
    const nowMs = timers.nowMs();
    const dueAtMs = Math.max(this.leases.endsAtMs, this.#sweptAtMs + this.leases.size * SWEEP_PAUSE_MS_PER_LEASE);
    if (stallMs === 0 && nowMs < dueAtMs) return;
    this.#sweptAtMs = nowMs;
    this.leases.endsAtMs = nowMs + REVIEW_MS;
    for (const [leaseId, lease] of this.leases) {
      // Renewals may have arrived during a stall, so it does not count.
      lease.renewedAtMs += stallMs;
      if (this.#isOwn(lease)) this.leases.mayEnd(lease);
      if (this.#endOf(lease, nowMs) !== undefined) void this.#later(leaseId, lease, () => this.#end(leaseId, lease));
      else if (this.#isUnused(lease, nowMs)) this.leases.delete(leaseId);
      else {
        if (this.#isMissing(lease, nowMs)) lease.isHeld = false;
        if (!lease.isHeld) this.#review(leaseId);
      }
    }
  }

  #isOwn(lease: KnownLease): boolean {
    return lease.isHeld || lease.record.keeper === this.#parts.registry.membership.id;
  }

  /** Why this platform has to end the lease now, if it has to. */
  #endOf(lease: KnownLease, nowMs: number): ReturnType<typeof endOf> {
    const end = this.#isOwn(lease) ? endOf(lease, nowMs) : undefined;
    return end === 'expired' && this.grace.covers(endsAtMs(lease), nowMs) ? undefined : end;
  }

  async #end(leaseId: string, lease: KnownLease): Promise<void> {
    const end = this.#endOf(lease, this.#parts.timers.nowMs());
    if (end === undefined) return;
    await this.#act(leaseId, lease, async () => {
      lease.isEnding = true;
      const outcome = await this.#parts.writes.end(leaseId, lease.record, lease.version, end === 'drained');
      if (outcome === 'done') this.leases.delete(leaseId);
      return outcome;
    });
  }

  /** Whether it is another platform's lease that has not been asked for or written for its whole time, such as one that has moved there. */
  #isUnused(lease: KnownLease, nowMs: number): boolean {
    return lease.writes === 0 && nowMs - lease.renewedAtMs > lease.record.ttlMs && this.#isKeptElsewhere(lease);
  }

  /** Whether the instance is not listed although it was written a while ago. An instance that is removed at once may cause no event. */
  #isMissing(lease: KnownLease, nowMs: number): boolean {
    if (!lease.isHeld || lease.isListed || nowMs - lease.writtenAtMs < REVIEW_MS) return false;
    const { service, id } = lease.record.instance;
    const view = this.#services?.get(service);
    lease.isListed = view?.isRegistered(id) === true;
    return !lease.isListed && view?.isReady === true && !view.isStale;
  }

  /** One thing at a time for each lease. After a failure the next sweep tries again. */
  async #act(leaseId: string, lease: KnownLease, action: () => Promise<WriteOutcome>): Promise<void> {
    if (lease.writes > 0) return;
    try {
      const outcome = await this.write(leaseId, lease, action);
      if (outcome === 'gone') this.leases.delete(leaseId);
      else if (outcome === 'changed') await this.sync(leaseId);
    } catch (error) {
      this.#parts.logger('warn', 'failed to keep lease, will retry', { leaseId, cause: String(error) });
    } finally {
      lease.isEnding = false;
      if (!lease.isHeld && this.leases.get(leaseId) === lease) this.leases.endsAtMs = 0;
    }
  }
}
