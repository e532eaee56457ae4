import { describe } from '@jest/globals';
import { itKeepsInvariants, itRepeats } from '../platform/seed-tests.js';
import { instances } from './run-instances.js';

describe('the invariants of instances', () => {
  itKeepsInvariants(instances, 1, Number(process.env['CORRAL_INSTANCE_SEEDS'] ?? 10));
  itRepeats(instances, 7);
});
