import { expect, it } from '@jest/globals';
import { LaneFailures } from './lane-failures.js';

it.each([
  { name: 'none without lanes', failed: [2, 2], totals: [0, 0], due: [0, 0] },
  { name: 'one request for each call', failed: [5, 5], totals: [2, 3], due: [2, 1] },
  { name: 'a request that is counted one reading late', failed: [1, 5], totals: [2, 2], due: [1, 1] },
  { name: 'none for a call that the program has got over', failed: [0, 0, 5], totals: [9, 9, 9], due: [0, 0, 0] },
])('puts down to lanes: $name', ({ due, failed, totals }) => {
  const failures = new LaneFailures();
  expect(failed.map((count, i) => failures.next(count, totals[i]!))).toEqual(due);
});
