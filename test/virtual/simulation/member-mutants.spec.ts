/** Tests the checkers: each mutant must be detected within a number of seeds. */

import { describe, expect, it } from '@jest/globals';
import { memberMutants } from './mutants/member-mutants.js';
import { runMembers } from './members/run-members.js';

const SEEDS_MAX = 200;

describe('the checkers detect a member that', () => {
  it.each(memberMutants)('$name', (mutant) => {
    let failure: Error | undefined;
    for (let seed = 1; seed <= SEEDS_MAX && failure === undefined; seed += 1) {
      failure = runMembers(seed, { mutant }).failure;
    }
    expect(failure).toBeDefined();
  });
});
