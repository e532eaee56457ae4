import { type ConnectionState, isConnected } from '@corral/client';
import { AllServices } from '../platform/all-services.js';
import type { ServiceChange } from '../watch/history.js';
import type { ServiceView } from '../watch/service-view.js';
import { BacklogNotices } from './backlog-notices.js';
import { EphemeralLeases } from './ephemeral-leases.js';
import { ExpiryGrace } from './expiry-grace.js';
import {
  type KnownLease,
  ownersRevoked,
  platformsChanged,
  refund,
  refundOutage,
  shareInstance,
} from './known-lease.js';
import { LeaseClaims } from './lease-claims.js';
import { LeaseComparisons } from './lease-comparisons.js';
import { dutyOf, isKeptElsewhere, type LeaseDuty } from './lease-duty.js';
import { withSilence } from './lease-record.js';
import { type LeaseParts, LeaseRecords } from './lease-records.js';
import { isHeld, step } from './lease-state.js';
import type { LeaseTable, RegistrationRef } from './lease-table.js';
import { watchRecords } from './record-watch.js';
import { SweepTimer } from './sweep-timer.js';
import { WorkQueue } from './work-queue.js';

/** All leases are compared with the list of instances at least this often. */
const REVIEW_MS = 10_000;
/** After a failure, waiting callers and the work on leases take turns of this length, because moving a fleet's leases takes a minute. */
const TURN_MS = 1000;
/** A sweep visits every lease, and while a fleet moves, one is always due. This pause keeps sweeps to a few percent of the time. */
const SWEEP_PAUSE_MS_PER_LEASE = 0.04;
/** The next heartbeat of a marked lease costs a write, so a fleet that is only late must not be marked at once. */
const MARKS_PER_SWEEP_MAX = 100;

export interface UpkeepParts extends LeaseParts {
  isAccepting(): boolean;
  revokedOwners(): ReadonlySet<string>;
}

/**
 * Passes events and time to the leases, and does what `dutyOf` then asks for. Of leases that living platforms keep it knows only those that
 * were asked for here.
 */
export class LeaseUpkeep {
  readonly leases: LeaseTable;
  readonly records: LeaseRecords;
  readonly claims: LeaseClaims;
  readonly work: WorkQueue;
  readonly notices: BacklogNotices;
  readonly grace = new ExpiryGrace();
  readonly #parts: UpkeepParts;
  readonly #sweeps: SweepTimer;
  readonly #stops: (() => void)[] = [];
  readonly #ephemerals: EphemeralLeases;
  #services: AllServices | undefined;
  #comparisons: LeaseComparisons | undefined;
  /** Whether the services that existed at the start have been read. */
  #isLoaded = false;
  #sweptAtMs = -Infinity;
  /** As of the last sweep. */
  #revokedOwners: ReadonlySet<string>;
  #disconnectedAtMs: number | undefined;

  constructor(parts: UpkeepParts) {
    this.#parts = parts;
    this.#revokedOwners = parts.revokedOwners();
    this.records = new LeaseRecords(parts, (leaseId) => this.#review(this.leases.get(leaseId)));
    this.leases = this.records.leases;
    this.notices = new BacklogNotices(parts.registry.membership);
    this.claims = new LeaseClaims({
      ...parts,
      records: this.records,
      viewOf: (service) => this.#services?.get(service),
      onTakeover: () => this.#beginGrace(),
    });
    this.work = new WorkQueue(() => {
      const nowMs = parts.timers.nowMs();
      return this.grace.isActive(nowMs) && nowMs % (2 * TURN_MS) < TURN_MS && parts.isAccepting();
    });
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
    const { client, logger, registry, timers } = this.#parts;
    await registry.membership.start();
    this.#services = new AllServices(registry, logger, (view, change) => this.#instancesChanged(view, change));
    void this.#services.loaded.then(() => this.#loaded());
    const comparisons = (this.#comparisons = new LeaseComparisons({
      ...this.#parts,
      leases: this.leases,
      work: this.work,
      adopt: (leaseId) => this.#adopt(leaseId),
      onMissing: (leaseId) => this.records.deleted(leaseId),
      onCounted: () => this.#beginGrace(),
      areMoving: () => !this.#isLoaded || this.grace.areMoving(timers.nowMs()),
    }));
    const listener = {
      onChanged: (leaseId: string) => {
        this.grace.recordWritten(timers.nowMs());
        this.records.changed(leaseId);
      },
      onDeleted: (leaseId: string) => this.records.deleted(leaseId),
      onResync: () => comparisons.compare(true),
    };
    this.#stops.push(
      registry.membership.onChange(() => this.#platformsChanged()),
      registry.membership.onReport(() => void (this.notices.hasNew() && this.#beginGrace())),
      client.onState((state) => this.#connectionChanged(state)),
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

  /** The running lease of an instance that was found missing, after the instance has been restored; `undefined` if there is none. */
  async restore(instance: RegistrationRef): Promise<KnownLease | undefined> {
    await this.#parts.registry.membership.caughtUp();
    for (const leaseId of await this.#ephemerals.of(instance)) {
      const lease = await this.claims.restore(leaseId);
      if (lease !== undefined) return lease;
    }
    return undefined;
  }

  /** Heartbeats find their leases only from now on, however long the reading took. */
  #loaded(): void {
    this.#isLoaded = true;
    this.grace.moved(this.#parts.timers.nowMs());
    this.#beginGrace();
  }

  #beginGrace(): void {
    this.grace.begin(this.#parts.timers.nowMs(), Math.max(this.leases.size, this.#comparisons?.recordCount ?? 0));
  }

  #platformsChanged(): void {
    const { registry, timers } = this.#parts;
    this.#ephemerals.platformsChanged();
    this.#beginGrace();
    for (const [, lease] of this.leases) {
      platformsChanged(lease, registry.membership.living, timers.nowMs());
      this.#review(lease);
    }
    this.#comparisons?.compare(false);
  }

  #connectionChanged(state: ConnectionState): void {
    const { client, timers } = this.#parts;
    if (state === 'lost') for (const [, lease] of this.leases) step(lease, 'lost');
    const nowMs = timers.nowMs();
    if (state !== 'connected' && state !== 'reconnected') return void (this.#disconnectedAtMs ??= nowMs);
    // Renewals at other platforms need no allowance: they have raised the version that the end of a lease expects.
    const outage = { knownMs: nowMs - (this.#disconnectedAtMs ?? nowMs), unnoticedMs: client.sessionTimeoutMs };
    this.#disconnectedAtMs = undefined;
    this.#beginGrace();
    for (const [, lease] of this.leases) {
      refundOutage(lease, outage, nowMs);
      this.#review(lease);
    }
  }

  /** An instance that was removed, or replaced by another session, is no longer held. */
  #instancesChanged(view: ServiceView, change: ServiceChange | undefined): void {
    if (change === undefined) return this.#comparisons?.serviceAppeared(view);
    const { service } = view;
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
    step(held, 'lost');
    // With a write under way, the next sweep reviews it.
    this.leases.dueAtMs = 0;
    this.#review(held);
  }

  /** Reads a record for a comparison. @returns whether it is readable */
  async #adopt(leaseId: string): Promise<boolean> {
    const known = this.leases.get(leaseId);
    const wasHeld = known !== undefined && isHeld(known);
    const lease = await this.records.read(leaseId);
    if (lease === undefined) return false;
    if (!isKeptElsewhere(lease, this.#parts.registry.membership)) this.#review(lease);
    // It has moved unnoticed, so its new keeper does not know of the renewals that were confirmed here since.
    else if (wasHeld) this.#later(lease, () => this.records.rewrite(lease));
    // A renewal that has found the lease meanwhile is writing it.
    else if (known === undefined && lease.writes === 0) this.leases.delete(leaseId);
    return true;
  }

  #sweep(stallMs: number): void {
    const { client, registry, timers } = this.#parts;
    if (!isConnected(client.state)) return;
    if (this.#isLoaded) this.#comparisons?.lookForOrphans(() => this.#services?.views ?? []);
    const nowMs = timers.nowMs();
    const revoked = this.#parts.revokedOwners();
    const dueAtMs = Math.max(this.leases.dueAtMs, this.#sweptAtMs + this.leases.size * SWEEP_PAUSE_MS_PER_LEASE);
    const isRoutine = stallMs === 0 && revoked === this.#revokedOwners;
    if (isRoutine && nowMs < dueAtMs) return;
    this.#sweptAtMs = nowMs;
    this.#revokedOwners = revoked;
    this.leases.dueAtMs = nowMs + REVIEW_MS;
    let marksLeft = MARKS_PER_SWEEP_MAX;
    for (const lease of this.leases.toReview(isRoutine ? nowMs : Infinity)) {
      // Renewals may have arrived during a stall, so it does not count.
      if (stallMs > 0) refund(lease, stallMs, nowMs);
      ownersRevoked(lease, revoked, nowMs);
      this.#checkListed(lease, nowMs);
      if (lease.record.keeper === registry.membership.id) this.leases.mayEnd(lease);
      const duty = this.#dutyOf(lease, nowMs);
      if (duty === 'forget') this.leases.delete(lease.leaseId);
      else if (duty === 'markSilent' ? (marksLeft -= 1) >= 0 : duty !== undefined) this.#doLater(lease);
    }
  }

  /** An instance that is removed at once may cause no event, so it is looked for a while after it was written. */
  #checkListed(lease: KnownLease, nowMs: number): void {
    if (lease.state !== 'held' || nowMs - lease.writtenAtMs < REVIEW_MS) return;
    const { service, id } = lease.record.instance;
    const view = this.#services?.get(service);
    if (view?.isRegistered(id) === true) step(lease, 'seenListed');
    else if (view?.isReady === true && !view.isStale) step(lease, 'lost');
  }

  #dutyOf(lease: KnownLease, nowMs = this.#parts.timers.nowMs()): LeaseDuty | undefined {
    return dutyOf(lease, this.#parts.registry.membership, this.grace, nowMs);
  }

  /** A claim does not wait for the next sweep. The duties that time brings do, because only a sweep knows of stalls and outages. */
  #review(lease: KnownLease | undefined): void {
    if (lease !== undefined && this.#dutyOf(lease) === 'claim') this.#later(lease, () => this.claims.claim(lease));
  }

  /** Renewals go first, so the duty is found again when its turn has come. */
  #doLater(lease: KnownLease): void {
    const { client, writes } = this.#parts;
    this.#later(lease, async () => {
      const duty = isConnected(client.state) ? this.#dutyOf(lease) : undefined;
      if (duty === undefined || duty === 'forget') return;
      if (duty === 'claim') return this.claims.claim(lease);
      const { leaseId, version } = lease;
      await this.records.act(lease, async () => {
        // Before the write, so that no renewal is confirmed that the record would deny.
        if (duty === 'markSilent')
          return writes.touch(leaseId, (lease.record = withSilence(lease.record, true)), version);
        step(lease, 'endBegun');
        const outcome = await writes.end(leaseId, lease.record, version, duty !== 'expired', duty === 'revoked');
        if (outcome === 'done') this.leases.delete(leaseId);
        return outcome;
      });
    });
  }

  #later(lease: KnownLease, task: () => Promise<void>): void {
    if (lease.isQueued) return;
    lease.isQueued = true;
    void this.work.background(async () => {
      lease.isQueued = false;
      if (this.leases.get(lease.leaseId) === lease) await task();
    });
  }
}
