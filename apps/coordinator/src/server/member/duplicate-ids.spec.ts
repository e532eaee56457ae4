import { expect, it } from '@jest/globals';
import { DuplicateIds } from './duplicate-ids.js';

function replacedEvery(intervalMs: number): DuplicateIds {
  const ids = new DuplicateIds();
  for (let nowMs = 0; nowMs <= 60_000; nowMs += intervalMs) ids.replaced(3, nowMs);
  return ids;
}

it('reports an id whose connection is replaced all the time, until that ends', () => {
  expect(replacedEvery(500).problems(60_000)).toMatchObject([{ cause: expect.stringContaining('as member 3') }]);
  expect(replacedEvery(500).problems(75_000)).toEqual([]);
});

it('does not report a member that keeps restarting', () => {
  expect(replacedEvery(3000).problems(60_000)).toEqual([]);
});
