/**
 * Finds out which known limits a judgement needs. A judge that has asked for a limit is run again without it, so the limit counts only if
 * the promise was broken otherwise. A judge that asks must therefore be synchronous, and give the same verdict when it is repeated.
 */
import assert from 'node:assert';
import type { KnownLimit } from '../known-limits.js';
import { Violation } from './violation.js';

export interface Verdict {
  /** The broken promise that no limit excuses. */
  readonly violation: Violation | undefined;
  /** The limits without which the judgement fails, each with the promise that is broken then. */
  readonly excused: ReadonlyMap<KnownLimit, Violation>;
}

/** Answers for the judgement that runs now. */
let isForgiven: ((limit: KnownLimit) => boolean) | undefined;

/** Whether the judge may excuse what this limit describes. */
export function forgives(limit: KnownLimit): boolean {
  assert(isForgiven !== undefined, `the limit ${limit} would not be counted: run the judge through World.judge`);
  return isForgiven(limit);
}

/** Returns the time that this limit adds to a deadline. */
export const graceMs = (limit: KnownLimit, ms: number): number => (ms > 0 && forgives(limit) ? ms : 0);

/** Returns the faults that this limit accepts as excuses. */
export const excusing = <T>(limit: KnownLimit, faults: readonly T[]): readonly T[] =>
  faults.length > 0 && forgives(limit) ? faults : [];

/** `check` throws a `Violation` if a promise is broken. With `isStrict`, no limit excuses that. */
export function verdictOf(check: () => void, isStrict = false): Verdict {
  const asked = new Set<KnownLimit>();
  const excused = new Map<KnownLimit, Violation>();
  const attempt = (allows: (limit: KnownLimit) => boolean): Violation | undefined =>
    violationOf(check, (limit) => {
      asked.add(limit);
      return allows(limit);
    });
  const violation = attempt(() => !isStrict);
  if (violation !== undefined || isStrict || asked.size === 0 || attempt(() => false) === undefined)
    return { violation, excused };
  // Where either of two limits would do, only the one that the judge asks for later counts.
  const needless = new Set<KnownLimit>();
  for (const limit of asked) {
    const broken = attempt((other) => other !== limit && !needless.has(other));
    if (broken === undefined) needless.add(limit);
    else excused.set(limit, broken);
  }
  return { violation, excused };
}

function violationOf(check: () => void, allows: (limit: KnownLimit) => boolean): Violation | undefined {
  const outer = isForgiven;
  isForgiven = allows;
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof Violation) return error;
    throw error;
  } finally {
    isForgiven = outer;
  }
}
