import type { RateClass } from '@corral/api/internal';
import { limitKeyOf, RateLimiter, type Requester } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import { tooManyRequests } from '../errors/problem-of.js';

/** Limits the requests per second of each caller. Reads, renewals and writes are counted separately. */
export class RateLimits {
  readonly reads: RateLimiter;
  readonly renewals: RateLimiter;
  readonly writes: RateLimiter;
  readonly #clock: HostClock;

  constructor(
    { readsPerSecondMax, writesPerSecondMax }: { readsPerSecondMax: number; writesPerSecondMax: number },
    clock: HostClock,
  ) {
    this.#clock = clock;
    this.reads = new RateLimiter(readsPerSecondMax);
    this.renewals = new RateLimiter(readsPerSecondMax);
    this.writes = new RateLimiter(writesPerSecondMax);
  }

  /** Counts a request. @throws ProblemError too-many-requests */
  take(rate: RateClass, requester: Requester): void {
    const waitMs = this[rate].take(limitKeyOf(requester), this.#clock.nowMs());
    if (waitMs > 0) throw tooManyRequests('too many requests', waitMs);
  }
}
