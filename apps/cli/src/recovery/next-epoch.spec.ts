import { expect, it } from '@jest/globals';
import { epochOfAfter, nextEpoch } from './new-history.js';

const NOW_MS = Date.UTC(2027, 0, 1);
const DAY_MS = 86_400_000;

it('is above an ensemble that held thousands of elections since an old backup', () => {
  expect(nextEpoch(3, NOW_MS)).toBeGreaterThan(30_000);
});

it('is above an unrecorded restore of the day before, and the elections since', () => {
  expect(nextEpoch(3, NOW_MS + DAY_MS)).toBeGreaterThan(nextEpoch(3, NOW_MS) + 50);
});

it('leaves a margin above a known epoch, also with a clock that was never set', () => {
  expect([nextEpoch(500_000, NOW_MS), nextEpoch(3, 0)]).toEqual([501_000, 1003]);
});

it('names the cause when too few epochs would remain', () => {
  expect(() => nextEpoch(3, Date.UTC(2099, 0, 1))).toThrow(/the clock says 2099/);
  expect(() => nextEpoch(2_000_000, NOW_MS)).toThrow(/highest known epoch is 2000000/);
});

it('takes a zxid or a fencing token for --after', () => {
  expect([undefined, '0x500000003', '21474836483'].map(epochOfAfter)).toEqual([0, 5, 5]);
  for (const text of ['', '-1', '1e3', '0xffffffffffffffff']) expect(() => epochOfAfter(text)).toThrow('--after takes');
});
