import { type Outcome, runSeed } from '../run-seed.js';
import { seedsOf } from '../world/plan.js';
import type { mutants } from './all.js';

/** Runs up to `count` seeds of the mutant's workload on the mutated product. Resolves with the first that shows the mutant's fault. */
export async function findMutant(
  { apply, violates, workload }: (typeof mutants)[number],
  first: number,
  count: number,
): Promise<Outcome | undefined> {
  const restore = apply();
  try {
    for (const seed of seedsOf(first, count, workload)) {
      const outcome = await runSeed(seed);
      if (violates.includes(outcome.failure?.invariant ?? '')) return outcome;
    }
    return undefined;
  } finally {
    restore();
  }
}
