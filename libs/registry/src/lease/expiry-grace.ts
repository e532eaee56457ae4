import { largeFleet } from './large-fleet.js';

const GRACE_MS_MAX = 60_000;
/** How long a grace lasts after leases were last seen to move. */
const AFTER_MOVES_MS = 20_000;
/** Behind a balancer of single requests, leases seem to move all the time, so prolonging has a bound that fits the fleet. */
const PROLONGED_FACTOR_MAX = 5;
/** The period in which `largeFleet.movingWritesMin` is counted. */
const MOVING_MS = 2000;

/**
 * Delays expiry after a takeover or a reconnect. All clients then reconnect together, and a heartbeat may wait behind them for a time that
 * grows with the fleet. With a few thousand leases the grace is shorter than a usual TTL.
 */
export class ExpiryGrace {
  #begunAtMs = -Infinity;
  #untilMs = -Infinity;
  /** The most that one lease gets, even while a platform keeps crashing. */
  #lengthMs = 0;
  /** The length by the size of the fleet alone. */
  #baseMs = 0;
  #writes = { count: 0, sinceMs: 0 };
  #movedAtMs = -Infinity;

  begin(nowMs: number, leaseCount: number): void {
    if (!this.isActive(nowMs)) [this.#begunAtMs, this.#lengthMs] = [nowMs, 0];
    this.#baseMs = Math.min(leaseCount * largeFleet.graceMsPerLease, GRACE_MS_MAX);
    this.#lengthMs = Math.max(this.#lengthMs, this.#baseMs);
    this.#untilMs = Math.max(this.#untilMs, nowMs + this.#baseMs);
  }

  /** Many leases are moving, so the renewal of one that is kept here may still wait at another platform. It begins no grace. */
  prolong(nowMs: number): void {
    if (!this.isActive(nowMs)) return;
    const untilMs = Math.min(
      nowMs + Math.min(AFTER_MOVES_MS, this.#baseMs),
      this.#begunAtMs + this.#baseMs * PROLONGED_FACTOR_MAX,
    );
    this.#untilMs = Math.max(this.#untilMs, untilMs);
    this.#lengthMs = Math.max(this.#lengthMs, untilMs - this.#begunAtMs);
  }

  /** Any platform has written the record of a lease. */
  recordWritten(nowMs: number): void {
    if (nowMs - this.#writes.sinceMs > MOVING_MS) this.#writes = { count: 0, sinceMs: nowMs };
    if ((this.#writes.count += 1) < largeFleet.movingWritesMin) return;
    this.moved(nowMs);
    this.prolong(nowMs);
  }

  moved(nowMs: number): void {
    this.#movedAtMs = nowMs;
  }

  /** Whether heartbeats are still moving many leases after a failure. */
  areMoving(nowMs: number): boolean {
    return this.isActive(nowMs) && nowMs - this.#movedAtMs < 2 * MOVING_MS;
  }

  isActive(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }

  /** Whether a lease that ran out at that time stays. */
  covers(expiredAtMs: number, nowMs: number): boolean {
    return nowMs < Math.min(this.#untilMs, expiredAtMs + this.#lengthMs);
  }
}
