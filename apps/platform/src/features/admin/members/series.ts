import type { EnsembleSeries, SeriesPoint } from '../responses.js';

/** How many requests each member has received since its start, by its address. */
export type RequestCounts = ReadonlyMap<string, number>;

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
