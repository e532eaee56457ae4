/** A period on the clock of the world. `toMs` is infinite while the period lasts. */
export interface Interval {
  readonly fromMs: number;
  toMs: number;
}

export const overlaps = (one: Interval, other: Interval): boolean =>
  one.fromMs <= other.toMs && other.fromMs <= one.toMs;

export const isOpen = (interval: Interval | undefined): boolean => interval?.toMs === Infinity;

/** The same periods, ordered and disjoint. */
export function merged(intervals: readonly Interval[]): Interval[] {
  const result: Interval[] = [];
  for (const { fromMs, toMs } of intervals.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = result.at(-1);
    if (last !== undefined && fromMs <= last.toMs) last.toMs = Math.max(last.toMs, toMs);
    else result.push({ fromMs, toMs });
  }
  return result;
}

export const inSeconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
