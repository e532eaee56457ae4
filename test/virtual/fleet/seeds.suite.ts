import { afterAll, expect, it } from '@jest/globals';
import { LimitCounts } from './limit-counts.js';
import { runSeed } from './run-seed.js';
import { storyOf } from './story.js';
import { seedsOf } from './world/plan.js';

/** How many seeds the suite runs, from 1 on. Any twenty have every workload. */
const SEED_COUNT = Number(process.env['CORRAL_FLEET_SEEDS'] ?? 20);

/** These seeds reach rare situations that the first ones do not, such as a stop before a subscriber's first event. */
const RARE_SEEDS = [75_203, 76_723, 80_355, 80_765, 90_232, 90_663, 91_791, 91_998, 100_051, 369_840_258, 369_840_375];

/** The first seeds have few Nest applications. These have them as canaries during faults, and in a deployment through the platforms. */
const NEST_SEEDS = [46, 65, 91];

/** None of the first seeds has a caller through DNS during an outage of the members. */
const DNS_SEED = 96;

/** Declares a test for each seed of one half, so that Jest can run the halves on two cores. */
export function itKeepsThePromises(half: 'first' | 'second'): void {
  const firstSeeds = Array.from({ length: SEED_COUNT }, (_, index) => index + 1);
  // A seed of the watch costs as much as four others, so CI has one.
  const watchSeeds = seedsOf(1, Math.ceil(SEED_COUNT / 100), 'watches');
  const seeds = [...new Set([...firstSeeds, ...NEST_SEEDS, DNS_SEED, ...watchSeeds, ...RARE_SEEDS])];
  const middle = Math.floor(seeds.length / 2);
  const limits = new LimitCounts();
  afterAll(() => void process.stdout.write(`${limits.summary()}\n`));
  it.each(half === 'first' ? seeds.slice(0, middle) : seeds.slice(middle))('holds under the seed %d', async (seed) => {
    const outcome = await runSeed(seed);
    limits.add(outcome);
    expect(outcome.failure && storyOf(outcome)).toBeUndefined();
  });
}
