import { expect, it } from '@jest/globals';
import { runUnfitMember, type UnfitData } from './replicas/run-unfit-member.js';

const seeds = Number(process.env['CORRAL_SIMULATION_SEEDS'] ?? 200);
const first = Number(process.env['CORRAL_SIMULATION_FIRST'] ?? 1);

it.each<UnfitData>(['the data of another ensemble', 'an old backup'])(
  'an ensemble serves although a member starts with %s, and takes it back once it is repaired',
  (data) => {
    const failures: string[] = [];
    let atKnownLimit = 0;
    for (let seed = first; seed < first + seeds; seed += 1) {
      const { failure, undidUnknownCommit } = runUnfitMember(seed, data);
      if (undidUnknownCommit) atKnownLimit += 1;
      else if (failure !== undefined) failures.push(`seed ${String(seed)}: ${failure.message}`);
    }
    expect(failures).toEqual([]);
    // The limit requires a stalled link at the moment of the election. If it becomes common, a check has stopped working.
    expect(atKnownLimit).toBeLessThanOrEqual(2 + seeds / 1000);
  },
);

// An expected failure: see "Limits" in docs/reference/guarantees.md. If this test fails because the run passes, find out why before you change the seed.
it('violates TotalOrder when a member with false epoch files is elected by a follower that has missed a commit', () => {
  const { failure, undidUnknownCommit } = runUnfitMember(289, 'an old backup');
  expect([failure?.message, undidUnknownCommit]).toEqual([expect.stringMatching(/^TotalOrder: /), true]);
});
