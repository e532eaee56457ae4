import type { Stage } from '../../../common/api/types.js';

const MINUTE_MS = 60_000;

/** The stages that a person means by `10, 50`; `undefined` when that is no growing list of percentages. */
export function stagesOf(percents: string, minutes: number, isManual: boolean): readonly Stage[] | undefined {
  const numbers = percents
    .split(/[\s,%]+/)
    .filter(Boolean)
    .map(Number);
  const isGrowing = numbers.every((percent, i) => percent > (numbers[i - 1] ?? 0) && percent <= 100);
  if (numbers.length === 0 || !isGrowing) return undefined;
  const promote = isManual ? 'manual' : 'auto';
  return numbers.map((percent) => ({
    select: { percent },
    soakMs: Math.round(minutes * MINUTE_MS),
    promote,
    // All go back when an instance refuses the release.
    gate: 'applied',
  }));
}
