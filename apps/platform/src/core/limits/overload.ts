import type { Logger } from 'pino';
import type { Ensemble } from '../ensemble/ensemble.js';
import { UNREACHABLE } from '../ensemble/shared-deadlines.js';
import { ProblemError, tooManyRequests } from '../errors/problem.js';

const WARNING_INTERVAL_MS = 10_000;
/** Callers that are rejected together should not return together. Shared, because a stack trace costs as much as the rest of a rejection. */
const OVERLOADED = [1_000, 2_000, 3_000].map((waitMs) =>
  tooManyRequests('the platform is overloaded, and has not started this request', waitMs),
);
const ENSEMBLE_UNREACHABLE = new ProblemError('ensemble-away', UNREACHABLE, { headers: { 'Retry-After': '1' } });

/** Counts and reports the requests that the queue rejects. */
export class Overload {
  rejectedCount = 0;
  readonly #ensemble: Pick<Ensemble, 'isConnected'>;
  readonly #log: Logger;
  #warnedAtMs = -Infinity;

  constructor(ensemble: Pick<Ensemble, 'isConnected'>, log: Logger) {
    this.#ensemble = ensemble;
    this.#log = log;
  }

  readonly reject = (): ProblemError => {
    // Writes pile up without the ensemble, too, and more platforms would not help then.
    if (!this.#ensemble.isConnected) return ENSEMBLE_UNREACHABLE;
    this.rejectedCount += 1;
    const nowMs = performance.now();
    if (nowMs - this.#warnedAtMs >= WARNING_INTERVAL_MS) {
      this.#warnedAtMs = nowMs;
      this.#log.warn(
        { rejectedTotal: this.rejectedCount },
        'rejected requests: the platform is overloaded; add platforms, or check the latency of the ensemble',
      );
    }
    return OVERLOADED[this.rejectedCount % OVERLOADED.length]!;
  };
}
