import { expect, it } from '@jest/globals';
import { PoolCaller } from './pool-caller.js';

function failEvery(gapMs: number, count: number) {
  const clock = { nowMs: 1e6, wallClockMs: () => clock.nowMs };
  const caller = new PoolCaller(clock, true);
  const reports: (number | undefined)[] = [];
  caller.onEvidence = () => reports.push(caller.failingUntilMs && caller.failingUntilMs - clock.nowMs);
  for (let at = 0; at < count; at += 1, clock.nowMs += gapMs) caller.failed();
  return { caller, reports };
}

it('reports that all calls fail twice a minute, until one succeeds', () => {
  const { caller, reports } = failEvery(200, 300);
  caller.succeeded();
  caller.failed();
  expect(reports).toEqual([60_000, 60_000, undefined]);
});

it.each([
  ['a short burst', 1, 1000],
  ['a few calls', 1000, 9],
  ['rare calls', 3_600_000, 20],
])('does not report %s', (_name, gapMs, count) => {
  expect(failEvery(gapMs, count).reports).toEqual([]);
});
