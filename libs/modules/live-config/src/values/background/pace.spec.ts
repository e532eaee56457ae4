import { expect, it } from '@jest/globals';
import { Pace } from './pace.js';

it.each([
  [100, false],
  [5000, true],
])('visits %d values in order, and lets the event loop turn meanwhile: %s', async (length, turns) => {
  const values = Array.from({ length }, (_, index) => index);
  const visited: number[] = [];
  let hasTurned = false;
  setImmediate(() => (hasTurned = true));
  await new Pace().forEach(values, (value) => visited.push(value));
  expect([visited, hasTurned]).toEqual([values, turns]);
});
