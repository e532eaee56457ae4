import { expect, it } from '@jest/globals';
import { firstOffset } from '../../harness/free-ports.js';

it('the workers of a run search for ports far from each other, whatever their process ids', () => {
  const distances = Array.from({ length: 1000 }, (_, index) => {
    const [one = 0, other = 0] = [0, 1].map((worker) =>
      firstOffset(1000, { ppid: process.ppid, pid: 5000 + worker * index, env: { JEST_WORKER_ID: `${worker + 1}` } }),
    );
    return Math.min(Math.abs(one - other), 1000 - Math.abs(one - other));
  });
  expect(Math.min(...distances)).toBeGreaterThan(300);
});
