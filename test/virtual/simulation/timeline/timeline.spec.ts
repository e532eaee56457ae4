import { describe } from '@jest/globals';
import { itKeepsInvariants, itRepeats } from '../platform/seed-tests.js';
import { timeline } from './run-timeline.js';

describe('the invariants of the timeline', () => {
  itKeepsInvariants(timeline, 1, Number(process.env['CORRAL_TIMELINE_SEEDS'] ?? 8));
  itRepeats(timeline, 7);
});
