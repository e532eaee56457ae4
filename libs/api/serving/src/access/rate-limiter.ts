/** The token bucket of one caller. It refills with time, up to a limit. */
interface Bucket {
  tokens: number;
  filledAtMs: number;
}

/** The most callers that have a bucket. Beyond that, the least recently seen caller is dropped, and starts again with a full bucket. */
const CALLERS_MAX = 10_000;

/** Keeps a token bucket for each caller. It has no clock of its own: `take` is given the time. */
export class RateLimiter {
  readonly #perSecondMax: number;
  readonly #atOnceMax: number;
  /** Once the map is half full, the buckets are kept in the order in which their callers were last seen. */
  readonly #buckets = new Map<string, Bucket>();

  /** A `perSecondMax` of 0 means no limit. `atOnceMax` is the burst that a caller may save up, by default the requests of one second. */
  constructor(perSecondMax: number, atOnceMax = perSecondMax) {
    this.#perSecondMax = perSecondMax;
    this.#atOnceMax = atOnceMax;
  }

  /** Takes a token from the caller's bucket. Returns 0 on success, and otherwise the milliseconds to wait before the next try. */
  take(caller: string, nowMs: number): number {
    const max = this.#perSecondMax;
    if (max === 0) return 0;
    const bucket = this.#bucketOf(caller, nowMs);
    bucket.tokens = Math.min(this.#atOnceMax, bucket.tokens + ((nowMs - bucket.filledAtMs) * max) / 1000);
    bucket.filledAtMs = nowMs;
    if (bucket.tokens < 1) return Math.ceil(((1 - bucket.tokens) * 1000) / max);
    bucket.tokens -= 1;
    return 0;
  }

  #bucketOf(caller: string, nowMs: number): Bucket {
    const known = this.#buckets.get(caller);
    // Moving entries makes the map rebuild its table, and their order matters only near the bound.
    if (known !== undefined && this.#buckets.size < CALLERS_MAX / 2) return known;
    const bucket = known ?? { tokens: this.#atOnceMax, filledAtMs: nowMs };
    this.#buckets.delete(caller);
    this.#buckets.set(caller, bucket);
    if (this.#buckets.size > CALLERS_MAX) {
      for (const oldest of this.#buckets.keys()) {
        this.#buckets.delete(oldest);
        break;
      }
    }
    return bucket;
  }
}
