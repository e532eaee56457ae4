/** The simulation itself: it repeats, it finds faults, and it tells their story. */
import { describe, expect, it } from '@jest/globals';
import { mutants } from './mutants/all.js';
import { findMutant } from './mutants/find-mutant.js';
import { runSeed } from './run-seed.js';
import { replayOf, storyOf } from './story.js';
import { seedsOf, WORKLOADS } from './world/plan.js';

/** A watch takes minutes of virtual time, which is too expensive to repeat. */
const REPEATED = WORKLOADS.filter((workload) => workload !== 'watches');

describe('the simulated fleet', () => {
  it.each(REPEATED)('has the same history when a seed of the workload %s is repeated', async (workload) => {
    const [seed] = seedsOf(1, 1, workload);
    const [once, again] = [await runSeed(seed!), await runSeed(seed!)];
    expect(once.history.length).toBeGreaterThan(5);
    expect(again).toEqual(once);
  });

  it.each([
    ['gives every canary stage to the whole fleet', 1],
    ['gives every stage with only a percentage to the whole fleet', 1],
    ['a check that has passed once cannot fail', 1],
    // No earlier seed has both a pool and an outage of the members.
    ['a pool does not use its last list in an outage', 22],
  ])('finds the mutant "%s" from the seed %d on, and tells the story', async (name, firstSeed) => {
    const outcome = await findMutant(
      mutants.find((each) => each.name === name)!,
      firstSeed,
      10,
    );
    const story = storyOf(outcome!).split('\n');
    expect(story.slice(-2)).toEqual([expect.stringContaining('VIOLATION'), `  replay: ${replayOf(outcome!.seed)}`]);
    expect(story.length).toBeLessThan(40);
  });
});
