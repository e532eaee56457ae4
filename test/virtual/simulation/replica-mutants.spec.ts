/** Tests the checkers: each mutant must be detected within a number of seeds. */

import { describe, expect, it } from '@jest/globals';
import { replicaMutants } from './mutants/replica-mutants.js';
import { runReplicas } from './replicas/run-replicas.js';

const SEEDS_MAX = 1500;

describe('the checkers detect a replica that', () => {
  it.each(replicaMutants)('$name', (mutant) => {
    let failure: Error | undefined;
    for (let seed = 1; seed <= SEEDS_MAX && failure === undefined; seed += 1) {
      failure = runReplicas(seed, { mutant }).failure;
    }
    expect(failure).toBeDefined();
  });
});
