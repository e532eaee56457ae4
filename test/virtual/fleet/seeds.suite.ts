import { expect, it } from '@jest/globals';
import { runSeed } from './run-seed.js';
import { storyOf } from './story.js';

/** How many seeds the suite runs, from 1 on. */
const SEED_COUNT = Number(process.env['CORRAL_FLEET_SEEDS'] ?? 20);

/** Declares a test for each seed of one half, so that Jest can run the halves on two cores. */
export function itKeepsThePromises(half: 'first' | 'second'): void {
  const seeds = Array.from({ length: SEED_COUNT }, (_, index) => index + 1);
  const middle = Math.floor(SEED_COUNT / 2);
  it.each(half === 'first' ? seeds.slice(0, middle) : seeds.slice(middle))('holds under the seed %d', async (seed) => {
    const outcome = await runSeed(seed);
    expect(outcome.failure && storyOf(outcome)).toBeUndefined();
  });
}
