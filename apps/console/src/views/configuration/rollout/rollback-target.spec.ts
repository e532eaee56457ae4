import { expect, it } from '@jest/globals';
import { rollbackTargetOf } from './rollback-target.js';

it.each([
  ['the previous release if that has passed its watch', { base: 1 }, 1],
  ['the baseline if the previous release is unproven too', { base: 3, earlierBases: [2, 1] }, 1],
  ['the release that an experiment has shown to help', { base: 3, earlierBases: [1], restores: 2 }, 2],
])('offers %s', (_what, watch, release) => {
  expect(rollbackTargetOf(watch)).toBe(release);
});
