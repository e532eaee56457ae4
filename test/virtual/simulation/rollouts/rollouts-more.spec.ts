/** As many seeds again: Jest runs the tests of one file on one core. */
import { describe } from '@jest/globals';
import { itKeepsInvariants } from '../platform/seed-tests.js';
import { rollouts } from './run-rollouts.js';

const count = Number(process.env['CORRAL_ROLLOUT_SEEDS'] ?? 20);

describe('the invariants of rollouts', () => itKeepsInvariants(rollouts, count + 1, count));
