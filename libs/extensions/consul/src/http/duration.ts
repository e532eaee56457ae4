import { invalidField } from '@corral/api/internal';

const UNIT_MS: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, µs: 1e-3, ms: 1, s: 1e3, m: 6e4, h: 36e5 };
const PART = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h)/gy;

/** Milliseconds of a duration in Go's notation, such as `1m30s`. A number counts nanoseconds. @throws ProblemError */
export function durationMs(field: string, value: unknown): number {
  if (typeof value === 'number' && value >= 0) return Math.ceil(value / 1e6);
  if (value === '0') return 0;
  const parts = typeof value === 'string' ? [...value.matchAll(PART)] : [];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== value)
    throw invalidField(field, 'must be a duration such as 500ms, 15s or 1m30s');
  return Math.ceil(parts.reduce((sum, [, amount, unit]) => sum + Number(amount) * UNIT_MS[unit!]!, 0));
}
