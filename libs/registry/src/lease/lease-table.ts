import type { KnownLease } from './known-lease.js';
import { dueAtMs } from './lease-duty.js';
import { isHeld } from './lease-state.js';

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
  /** No lease has a duty before. */
  dueAtMs = 0;

  get size(): number {
    return this.#leases.size;
  }

  get(leaseId: string): KnownLease | undefined {
    return this.#leases.get(leaseId);
  }

  /** The lease that this platform holds for an instance. */
  heldFor({ service, id, leaseId }: RegistrationRef): KnownLease | undefined {
    const lease = this.#held.get(service)?.get(id);
    if (lease === undefined || !isHeld(lease)) return undefined;
    return leaseId === undefined || leaseId === lease.leaseId ? lease : undefined;
  }

  set(leaseId: string, lease: KnownLease): void {
    this.#leases.set(leaseId, lease);
    this.mayEnd(lease);
  }

  /** The lease may have a duty earlier than was known. */
  mayEnd(lease: KnownLease): void {
    this.dueAtMs = Math.min(this.dueAtMs, dueAtMs(lease));
  }

  /**
   * The leases that may have a duty by then; the others count for `dueAtMs`. Only time gives a listed lease a duty, and in a quiet fleet
   * that rules out nearly all of them.
   */
  toReview(nowMs: number): KnownLease[] {
    const found: KnownLease[] = [];
    let nextMs = this.dueAtMs;
    for (const lease of this.#leases.values()) {
      // No lease falls silent before half of its time.
      const isPlain = lease.state === 'listed' && lease.drainedAtMs === undefined && lease.revokedAtMs === undefined;
      const earliestMs = isPlain ? lease.renewedAtMs + lease.record.ttlMs / 2 : -Infinity;
      if (earliestMs <= nowMs) found.push(lease);
      else if (earliestMs < nextMs) nextMs = earliestMs;
    }
    this.dueAtMs = nextMs;
    return found;
  }

  /** Lets `heldFor` find a lease that was claimed. */
  index(lease: KnownLease): void {
    if (this.#leases.get(lease.leaseId) !== lease) return;
    this.mayEnd(lease);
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
