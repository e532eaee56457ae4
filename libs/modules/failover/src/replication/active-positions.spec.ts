import { expect, it } from '@jest/globals';
import { ActivePositions } from './active-positions.js';

const at = (offset: number) => ({ timeline: 1, offset: String(offset) });

it('tells for how long a primary took writes that a standby lacks, however long ago it failed', () => {
  const positions = new ActivePositions();
  for (let second = 0; second <= 100; second += 1) positions.note(7, at(Math.min(second, 40)), second * 1000);
  expect([40, 39, 15].map((offset) => positions.lackedMs(7, at(offset)))).toEqual([0, 0, 24_000]);
  expect(positions.lackedMs(8, at(15))).toBe(0);
});
