import { type Presence, REVOKED_GRACE_MS } from '@corral/presence';
import type { LeaseOwners } from '@corral/registry/internal';
import { type LeaseParts, type LeaseRecords, TRIES_MAX } from './lease-records.js';
import type { ListedLeases } from './listed-leases.js';

export interface EndingParts extends LeaseParts {
  readonly presence: Presence;
  readonly listed: ListedLeases;
  readonly records: LeaseRecords;
  readonly owners: LeaseOwners;
  /** Runs a task that no caller waits for, and repeats it until it succeeds. */
  readonly later: (leaseId: string, task: () => Promise<unknown>) => void;
}

/** The leases of a revoked token have ended within this time, even if a platform fails meanwhile. */
const REVOKING_MS = 120_000;

interface Drain {
  readonly graceMs: number;
  /** When the drain ends, in working time. The value is infinite while the end is being written. */
  endsAtMs: number;
}

interface Revocations {
  readonly owners: ReadonlySet<string>;
  /** When the owners last changed, in working time. */
  readonly sinceMs: number;
  /** The same moment in monotonic time, in which the platforms compare their signs of life. */
  readonly monotonicMs?: number;
}

/**
 * Ends the leases that their holders do not end themselves. That happens in three cases: the process is lost, the grace of a drain is over,
 * or the token was revoked. A revoked token's lease that another token renews does not end, but passes to that token.
 */
export class LeaseEndings {
  readonly #parts: EndingParts;
  /** The drains, keyed by lease id. Every platform times every drain, from the moment when it first sees the drain. */
  readonly #drains = new Map<string, Drain>();
  #revoked: Revocations;
  /**
   * The leases that may belong to a revoked token, each with the time since which it is suspected, oldest first. This platform has not seen
   * another token renew them.
   */
  readonly #suspects = new Map<string, number>();
  /** The leases whose renewer was noted after the last revocation, so that each record is read only once. */
  readonly #noted = new Set<string>();

  constructor(parts: EndingParts) {
    this.#parts = parts;
    this.#revoked = { owners: parts.owners.revoked, sinceMs: -1 };
  }

  /** Whether a token was revoked so recently that it may still have leases. */
  get isRevoking(): boolean {
    const { owners, sinceMs } = this.#revoked;
    // A platform that returns from an outage searches before its first tick has noted the revocation.
    if (this.#parts.owners.revoked !== owners) return true;
    return owners.size > 0 && this.#parts.presence.nowMs < sinceMs + REVOKING_MS;
  }

  /**
   * Ends the lease of a lost process. Of the three endings, only this one lets self-preservation keep the instance, because a lost process
   * may still be alive.
   */
  async endLost(leaseId: string): Promise<void> {
    const { listed, presence, records, writes } = this.#parts;
    if (!presence.isLost(leaseId)) return;
    const stored = await (listed.get(leaseId) === undefined ? records.repair(leaseId) : records.read(leaseId));
    // Events come before replies, so a renewal that was stored before this version has been seen.
    if (!presence.isLost(leaseId)) return;
    if (stored === undefined) return presence.forget(leaseId);
    const isRevoked = this.#isRevoked(leaseId, stored.record.owner);
    const outcome = await writes.end(leaseId, stored.record, stored.version, isRevoked, isRevoked);
    if (outcome === 'changed') presence.askAgain(leaseId);
    else presence.forget(leaseId);
  }

  /** Only the record says whether a drain ends the lease, so it is read for an instance that is not `UP`. */
  lookForDrain(leaseId: string): void {
    const { later, listed, presence, records } = this.#parts;
    if ((listed.get(leaseId)?.status ?? 'UP') === 'UP') return void this.#drains.delete(leaseId);
    later(leaseId, async () => {
      const graceMs = (await records.read(leaseId))?.record.drainGraceMs;
      if (graceMs === undefined) this.#drains.delete(leaseId);
      else if (graceMs !== this.#drains.get(leaseId)?.graceMs)
        this.#drains.set(leaseId, { graceMs, endsAtMs: presence.nowMs + graceMs });
    });
  }

  /** The lease of a revoked token ends early, unless a process whose token was rotated renews it with the new one. */
  suspect(leaseId: string): void {
    if (this.#revoked.owners.size === 0) return;
    this.#suspects.delete(leaseId);
    this.#suspects.set(leaseId, this.#parts.presence.nowMs);
  }

  /** The first renewal after a revocation saves the lease for good, by passing it on. */
  noteRenewer(leaseId: string, caller: string): void {
    if (this.#noted.has(leaseId) || this.#parts.owners.revoked.has(caller)) return;
    this.#noted.add(leaseId);
    this.#parts.later(leaseId, () => this.#passOn(leaseId, caller));
  }

  /**
   * Stores the caller as the owner of an orphaned lease. Without that write, only this platform would know of the rotation, and the
   * lease would be suspected again when the platform leaves or another token is revoked.
   */
  async #passOn(leaseId: string, caller: string): Promise<void> {
    const { owners, records, writes } = this.#parts;
    for (let tries = 1; tries <= TRIES_MAX; tries += 1) {
      const stored = await records.read(leaseId);
      if (stored === undefined || !owners.passesTo(caller, stored.record)) return;
      const passed = { ...stored.record, ...owners.ownershipOf(caller) };
      if ((await writes.touch(leaseId, passed, stored.version)) !== 'changed') return;
    }
  }

  tick(nowMs: number): void {
    const { later, presence, timers } = this.#parts;
    for (const [leaseId, drain] of this.#drains) {
      if (nowMs < drain.endsAtMs) continue;
      drain.endsAtMs = Infinity;
      later(leaseId, () => this.#endDrained(leaseId, drain));
    }
    const owners = this.#parts.owners.revoked;
    if (this.#noted.size > 0 && (owners !== this.#revoked.owners || !this.isRevoking)) this.#noted.clear();
    if (owners !== this.#revoked.owners) {
      this.#revoked = { owners, sinceMs: nowMs, monotonicMs: timers.nowMs() };
      this.#suspects.clear();
      for (const leaseId of presence.timed()) this.suspect(leaseId);
    }
    for (const [leaseId, sinceMs] of this.#suspects) {
      if (nowMs < sinceMs + REVOKED_GRACE_MS) break;
      this.#suspects.delete(leaseId);
      if (!this.#isRenewedSinceRevocation(leaseId)) later(leaseId, () => this.#cutShortIfRevoked(leaseId));
    }
  }

  async #endDrained(leaseId: string, drain: Drain): Promise<void> {
    const { records, writes } = this.#parts;
    const stored = await records.find(leaseId);
    if (this.#drains.get(leaseId) !== drain) return;
    const isOver = stored?.record.drainGraceMs === drain.graceMs;
    if (isOver && (await writes.end(leaseId, stored.record, stored.version, true)) === 'changed') drain.endsAtMs = 0;
    else this.#drains.delete(leaseId);
  }

  async #cutShortIfRevoked(leaseId: string): Promise<void> {
    const { presence, records } = this.#parts;
    // A lease that another platform has vouched for may keep its revoked owner, and would then be read again for as long as it lives.
    if (!presence.isTimed(leaseId)) return;
    if (!this.#isRevoked(leaseId, (await records.read(leaseId))?.record.owner)) return;
    presence.cutShort(leaseId, this.#revoked.monotonicMs);
    // The lease gets its time again if a platform leaves before the roll call is over.
    this.suspect(leaseId);
  }

  #isRevoked(leaseId: string, owner: string | undefined): boolean {
    return owner !== undefined && this.#revoked.owners.has(owner) && !this.#isRenewedSinceRevocation(leaseId);
  }

  #isRenewedSinceRevocation(leaseId: string): boolean {
    return (this.#parts.presence.heardAtMs(leaseId) ?? -Infinity) > this.#revoked.sinceMs;
  }
}
