import { Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { EnsembleSeries, SeriesPoint } from '../responses.js';
import { EnsembleSurvey } from './ensemble-survey.js';

/** How many requests each member has received since its start, by its address. */
type RequestCounts = ReadonlyMap<string, number>;

/** The points of the last 15 minutes. */
export class Series {
  readonly #points: SeriesPoint[] = [];
  readonly #pointsMax: number;
  #last: { readonly atMs: number; readonly counts: RequestCounts } | undefined;

  constructor(
    readonly intervalMs: number,
    spanMs: number,
  ) {
    this.#pointsMax = Math.ceil(spanMs / intervalMs);
  }

  /** Adds a moment. Nothing is known of members that are missing in `counts`. */
  add(atMs: number, counts: RequestCounts, latencyMs: number | undefined): void {
    const last = this.#last;
    this.#last = { atMs, counts };
    const requests = last === undefined ? undefined : requestsBetween(last.counts, counts);
    const seconds = last === undefined ? 0 : (atMs - last.atMs) / 1000;
    this.#points.push({
      atMs,
      ...(requests === undefined || seconds <= 0 ? {} : { requestsPerSecond: requests / seconds }),
      ...(latencyMs === undefined ? {} : { latencyMs }),
    });
    if (this.#points.length > this.#pointsMax) this.#points.shift();
  }

  get view(): EnsembleSeries {
    return { intervalMs: this.intervalMs, points: [...this.#points] };
  }
}

/** `undefined` when no member was asked both times. A member whose count is lower has started again. */
function requestsBetween(before: RequestCounts, after: RequestCounts): number | undefined {
  const known = [...after].filter(([member]) => before.has(member));
  if (known.length === 0) return undefined;
  return known.reduce((sum, [member, count]) => {
    const earlier = before.get(member)!;
    return sum + (count < earlier ? count : count - earlier);
  }, 0);
}

const INTERVAL_MS = 10_000;
const SPAN_MS = 900_000;

/** Keeps the figures of the last 15 minutes, from the start of this platform on. */
@Injectable()
export class EnsembleSampler implements OnApplicationBootstrap, OnModuleDestroy {
  readonly series = new Series(INTERVAL_MS, SPAN_MS);
  #stopSampling: (() => void) | undefined;
  #isSampling = false;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly survey: EnsembleSurvey,
  ) {}

  onApplicationBootstrap(): void {
    this.#stopSampling = this.ensemble.clock.background.every(INTERVAL_MS, () => void this.#sample());
  }

  onModuleDestroy(): void {
    this.#stopSampling?.();
  }

  async #sample(): Promise<void> {
    // A member that does not answer may take longer than the interval.
    if (this.#isSampling) return;
    this.#isSampling = true;
    try {
      const [answers, latencyMs] = await Promise.all([this.survey.ask(), this.#latencyMs()]);
      const counts = new Map(
        answers.flatMap(({ host, port, report }) =>
          report === undefined ? [] : [[`${host}:${port}`, report.requestCount] as const],
        ),
      );
      this.series.add(this.ensemble.clock.wallClockMs(), counts, latencyMs);
    } catch {
      // A certificate may be missing while it is renewed. The next sample tries again.
    } finally {
      this.#isSampling = false;
    }
  }

  async #latencyMs(): Promise<number | undefined> {
    if (!this.ensemble.isConnected) return undefined;
    const beganAtMs = this.ensemble.clock.nowMs();
    try {
      await this.ensemble.client.sync('/', { signal: this.ensemble.deadline() });
      return this.ensemble.clock.nowMs() - beganAtMs;
    } catch {
      return undefined;
    }
  }
}
