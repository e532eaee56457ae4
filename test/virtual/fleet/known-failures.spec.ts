import { expect, it } from '@jest/globals';
import { knownFailures } from './known-failures.js';
import { runSeed } from './run-seed.js';
import { storyOf } from './story.js';

const seeds = [...new Set(knownFailures.map(({ seed }) => seed))];
const namesOf = (seed: number): string[] => knownFailures.filter((each) => each.seed === seed).map(({ name }) => name);

it('lists each known failure once', () => {
  expect(new Set(knownFailures.map(({ name }) => name)).size).toBe(knownFailures.length);
});

// If this fails after a fix, delete the entry. If 1,000 seeds still show the failure, give the entry the first of them.
for (const seed of seeds) {
  it(`still shows ${namesOf(seed).join(' and ')} under the seed ${seed}`, async () => {
    const outcome = await runSeed(seed);
    expect(outcome.failure && storyOf(outcome)).toBeUndefined();
    expect(outcome.known).toEqual(expect.arrayContaining(namesOf(seed)));
  });
}
