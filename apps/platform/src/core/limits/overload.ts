import { ProblemError } from '@corral/api';
import type { Logger } from 'pino';
import { type Ensemble, UNREACHABLE } from '../ensemble/ensemble.js';
import { tooManyRequests } from '../errors/problem-of.js';

const WARNING_INTERVAL_MS = 10_000;
const RETRY_SECONDS_MIN = 3;
const RETRY_SECONDS_MAX = 30;
/** Rejecting takes time, too. The more callers there are, the longer they must stay away to leave most of it for useful work. */
const REJECTIONS_PER_RETRY_SECOND = 250;
/** By their `Retry-After`. They are shared, because a stack trace costs as much as the rest of a rejection. */
const OVERLOADED = Array.from({ length: RETRY_SECONDS_MAX }, (_, index) =>
  tooManyRequests('the platform is overloaded, and has not started this request', (index + 1) * 1000),
);
const ENSEMBLE_UNREACHABLE = new ProblemError('ensemble-away', UNREACHABLE, { headers: { 'Retry-After': '1' } });

/** Counts and reports the requests that the queue rejects, and spreads their returns over time. */
export class Overload {
  rejectedCount = 0;
  readonly #ensemble: Pick<Ensemble, 'clock' | 'isConnected'>;
  readonly #log: Pick<Logger, 'warn'>;
  #warnedAtMs = -Infinity;
  /** Rejections in the interval since the last warning, and in the one before. */
  #recent = 0;
  #earlier = 0;

  constructor(ensemble: Pick<Ensemble, 'clock' | 'isConnected'>, log: Pick<Logger, 'warn'>) {
    this.#ensemble = ensemble;
    this.#log = log;
  }

  readonly reject = (): ProblemError => {
    // Writes pile up without the ensemble, too, and more platforms would not help then.
    if (!this.#ensemble.isConnected) return ENSEMBLE_UNREACHABLE;
    this.rejectedCount += 1;
    const nowMs = this.#ensemble.clock.nowMs();
    const sinceMs = nowMs - this.#warnedAtMs;
    if (sinceMs >= WARNING_INTERVAL_MS) {
      this.#warnedAtMs = nowMs;
      this.#earlier = sinceMs < 2 * WARNING_INTERVAL_MS ? this.#recent : 0;
      this.#recent = 0;
      this.#log.warn(
        { rejectedTotal: this.rejectedCount },
        'rejected requests: the platform is overloaded; add platforms, or check the latency of the ensemble',
      );
    }
    this.#recent += 1;
    const seconds = Math.ceil(Math.max(this.#recent, this.#earlier) / REJECTIONS_PER_RETRY_SECOND);
    return OVERLOADED[this.rejectedCount % Math.min(RETRY_SECONDS_MAX, Math.max(RETRY_SECONDS_MIN, seconds))]!;
  };
}
