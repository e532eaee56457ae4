import { describe } from '@jest/globals';
import { itKeepsInvariants, itRepeats } from '../platform/seed-tests.js';
import { rollouts } from './run-rollouts.js';

describe('the invariants of rollouts', () => {
  itKeepsInvariants(rollouts, 1, Number(process.env['CORRAL_ROLLOUT_SEEDS'] ?? 20));
  itRepeats(rollouts, 7);
});
