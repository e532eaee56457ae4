import { expect, it } from '@jest/globals';
import { HangingDisk } from './ensemble-member.js';

/** The others commit in every tick of 100 ms, and this disk's syncs take these times in turn. Returns whether it refuses after each. */
function refusals(syncsMs: readonly number[]): boolean[] {
  const ignore = () => undefined;
  const disk = new HangingDisk(100, ignore, ignore);
  let [nowMs, durableZxid] = [0, 0];
  return syncsMs.map((syncMs) => {
    const startMs = nowMs;
    while ((nowMs += 100) < startMs + syncMs) disk.tick(nowMs, durableZxid, nowMs);
    disk.tick(nowMs, (durableZxid = startMs + 1), nowMs);
    return disk.isHanging;
  });
}

it('refuses clients when slow syncs add up to the limit, until one is quick', () => {
  expect(refusals([4000, 4000, 4000, 4000, 100])).toEqual([false, false, true, true, false]);
});

it.each([
  ['is always a little behind', [800]],
  ['stalls now and then', [8000, 100]],
])('keeps its clients with a disk that %s', (_title, syncsMs) => {
  expect(refusals(Array.from({ length: 50 }, () => syncsMs).flat())).not.toContain(true);
});
