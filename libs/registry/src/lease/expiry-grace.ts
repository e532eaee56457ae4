const GRACE_MS_PER_LEASE = 1;
const GRACE_MS_MAX = 60_000;

/**
 * Delays expiry after a takeover or a reconnect. All clients then reconnect together, and a heartbeat may wait behind them for a time that
 * grows with the fleet. With a few thousand leases the grace is shorter than a usual TTL.
 */
export class ExpiryGrace {
  #untilMs = -Infinity;
  #lengthMs = 0;

  begin(nowMs: number, leaseCount: number): void {
    this.#lengthMs = Math.min(leaseCount * GRACE_MS_PER_LEASE, GRACE_MS_MAX);
    this.#untilMs = nowMs + this.#lengthMs;
  }

  isActive(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }

  /** Whether a lease that ran out at that time stays. No lease gets more than one grace, even while a platform keeps crashing. */
  covers(expiredAtMs: number, nowMs: number): boolean {
    return nowMs < Math.min(this.#untilMs, expiredAtMs + this.#lengthMs);
  }
}
