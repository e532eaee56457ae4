import { endsAtMs, type KnownLease, newLease, updateRecord } from './known-lease.js';
import type { LeaseRecord } from './lease-record.js';

/** An instance as its process names it. With `leaseId` only the registration that got this lease is meant. */
export interface RegistrationRef {
  readonly service: string;
  readonly id: string;
  readonly leaseId?: string | undefined;
}

/** The leases that a platform knows of. Those whose instance it holds are also found by the instance. */
export class LeaseTable implements Iterable<readonly [string, KnownLease]> {
  readonly #leases = new Map<string, KnownLease>();
  /** By service and instance. */
  readonly #held = new Map<string, Map<string, KnownLease>>();
  /** No lease ends before. */
  endsAtMs = 0;

  get size(): number {
    return this.#leases.size;
  }

  get(leaseId: string): KnownLease | undefined {
    return this.#leases.get(leaseId);
  }

  /** The lease that this platform holds for an instance. */
  heldFor({ service, id, leaseId }: RegistrationRef): KnownLease | undefined {
    const lease = this.#held.get(service)?.get(id);
    if (lease?.isHeld !== true || lease.isEnding) return undefined;
    return leaseId === undefined || leaseId === lease.leaseId ? lease : undefined;
  }

  set(leaseId: string, lease: KnownLease): void {
    this.#leases.set(leaseId, lease);
    this.mayEnd(lease);
  }

  /** The lease may end earlier than was known. */
  mayEnd(lease: KnownLease): void {
    this.endsAtMs = Math.min(this.endsAtMs, endsAtMs(lease));
  }

  /** The record of a lease was read or written. */
  learn(leaseId: string, record: LeaseRecord, version: number, nowMs: number): KnownLease {
    const lease = this.#leases.get(leaseId) ?? newLease(leaseId, record, version, nowMs);
    const isHeld = lease.isHeld && record.keeper === lease.record.keeper;
    if (lease.isHeld && !isHeld) lease.movedAtMs = nowMs;
    updateRecord(lease, record, nowMs);
    const newestVersion = Math.max(version, lease.newestVersion);
    Object.assign(lease, { version, newestVersion, renewedAtMs: nowMs, writtenAtMs: nowMs, isHeld });
    this.set(leaseId, lease);
    return lease;
  }

  /** From now on this platform keeps the lease and its instance. */
  hold(lease: KnownLease): void {
    if (this.#leases.get(lease.leaseId) !== lease) return;
    lease.isHeld = true;
    lease.isListed = false;
    const { service, id } = lease.record.instance;
    const ids = this.#held.get(service) ?? new Map<string, KnownLease>();
    this.#held.set(service, ids.set(id, lease));
  }

  delete(leaseId: string): void {
    const lease = this.#leases.get(leaseId);
    if (lease === undefined) return;
    this.#leases.delete(leaseId);
    const { service, id } = lease.record.instance;
    const ids = this.#held.get(service);
    // The instance may have registered again, under another lease.
    if (ids?.get(id) !== lease) return;
    ids.delete(id);
    if (ids.size === 0) this.#held.delete(service);
  }

  clear(): void {
    this.#leases.clear();
    this.#held.clear();
  }

  [Symbol.iterator](): Iterator<readonly [string, KnownLease]> {
    return this.#leases[Symbol.iterator]();
  }
}
