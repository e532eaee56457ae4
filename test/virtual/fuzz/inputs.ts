/** How many inputs, and from which seed. */

const FACTOR = Number(process.env['FUZZ_FACTOR'] ?? '1');

/** A number of inputs, multiplied by FUZZ_FACTOR for a longer search. */
export function inputs(count: number): number {
  return Math.ceil(count * FACTOR);
}

/** The same in every run, unless FUZZ_SEED is set, as it is by `npm run soak`. */
export function fuzzSeed(): number {
  return Number(process.env['FUZZ_SEED'] ?? 1) >>> 0;
}
