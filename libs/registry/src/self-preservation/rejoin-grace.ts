/** An election is over sooner, and no session or lease is lost in it. */
const OUTAGE_MS_MIN = 3000;
/** Enough for a new session, and for the next heartbeat and registration of a lease with the default time. */
export const REJOIN_GRACE_MS = 30_000;

/**
 * Keeps what a region knew before it was cut off, until a while after it has rejoined. The rest of the ensemble has meanwhile expired the
 * region's sessions and leases and failed its checks, and the region learns that before its instances can register again.
 *
 * Pure: time is an argument.
 */
export class RejoinGrace<T> {
  #kept = new Map<string, T>();
  /** What an earlier outage keeps until `#endsAtMs`. */
  #earlier = new Set<string>();
  /** Set during an outage. */
  #staleSinceMs: number | undefined;
  #endsAtMs = -Infinity;

  get kept(): ReadonlyMap<string, T> {
    return this.#kept;
  }

  /** When `expire` has something to do. */
  get expiresAtMs(): number | undefined {
    return this.#staleSinceMs === undefined && this.#kept.size > 0 ? this.#endsAtMs : undefined;
  }

  /** An outage has begun, with this as the last known state. `sinceMs` is `-Infinity` if the state is a copy of unknown age. */
  cutOff(known: Iterable<readonly [string, T]>, sinceMs: number): void {
    this.#staleSinceMs = Math.min(sinceMs, this.#staleSinceMs ?? Infinity);
    this.#kept = new Map(known);
  }

  /** The state is current again. @returns the keys that are no longer kept */
  rejoined(nowMs: number): string[] {
    if (this.#staleSinceMs === undefined) return [];
    const wasLong = nowMs - this.#staleSinceMs >= OUTAGE_MS_MIN;
    this.#staleSinceMs = undefined;
    if (wasLong) {
      this.#endsAtMs = nowMs + REJOIN_GRACE_MS;
      this.#earlier = new Set(this.#kept.keys());
    }
    const dropped = [...this.#kept.keys()].filter((key) => nowMs >= this.#endsAtMs || !this.#earlier.has(key));
    for (const key of dropped) this.#kept.delete(key);
    return dropped;
  }

  /** It has left on purpose. */
  forget(key: string): void {
    this.#kept.delete(key);
  }

  /** @returns the keys that are no longer kept */
  expire(nowMs: number): string[] {
    if (this.#staleSinceMs !== undefined || nowMs < this.#endsAtMs) return [];
    const dropped = [...this.#kept.keys()];
    this.#kept.clear();
    this.#earlier.clear();
    return dropped;
  }
}
