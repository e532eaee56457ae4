import { InvalidArgumentError } from '@commander-js/extra-typings';

/** Reads a whole number from 0 on. */
export function wholeNumber(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number from 0 on.');
}

const UNIT_MS: Readonly<Record<string, number>> = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** Reads a duration such as `30s` or `1.5h` as whole milliseconds, which are also the unit of a bare number. */
export function durationMs(text: string): number {
  const [, count, unit = 'ms'] = /^(\d{1,15}(?:\.\d{1,3}(?=[dhs]|m$))?)(ms|[dhms])?$/.exec(text) ?? [];
  const ms = Math.round(Number(count) * UNIT_MS[unit]!);
  if (Number.isSafeInteger(ms)) return ms;
  throw new InvalidArgumentError('It must be a duration such as 500ms, 30s, 5m, 2h or 7d.');
}

/** The shortest text that `durationMs` reads as this value. */
export function durationText(ms: number): string {
  const [unit, unitMs] = Object.entries(UNIT_MS).find(([, each]) => ms % each === 0)!;
  return ms === 0 ? '0' : `${ms / unitMs}${unit}`;
}

/** For options that may be repeated, or have several values with commas between them. */
export const listed = (text: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  ...text.split(',').filter((part) => part !== ''),
];

const LIFETIME_MS_MAX = 99_999 * 86_400_000;

/** Reads how long something lasts. A bare number is rejected, because `30` would be 30 ms. */
export function lifetimeMs(text: string): number {
  const ms = durationMs(text);
  if (/\D$/.test(text) && ms > 0 && ms <= LIFETIME_MS_MAX) return ms;
  throw new InvalidArgumentError('It must have a unit, such as 90m, 12h or 30d, and be from 1ms to 99999d.');
}
