import { expect, it } from '@jest/globals';
import { firstOwnSegment, merged, onTimeline } from './archive-progress.js';
import { expandCommand } from './archive-tools.js';

const SEGMENT_BYTES = 100;
const HISTORY = {
  timeline: 4,
  ends: [
    { timeline: 1, offset: 250n },
    { timeline: 2, offset: 730n },
  ],
};
const progress = (from: number, to: number, timeline = 4, histories = timeline) => ({ timeline, from, to, histories });

it('forgets what the old primary archived from the segment of the branch point on', () => {
  expect(firstOwnSegment(HISTORY, SEGMENT_BYTES)).toBe(7);
  expect(onTimeline(progress(0, 9, 2), HISTORY, SEGMENT_BYTES)).toEqual(progress(0, 7, 4, 2));
  expect(onTimeline(progress(0, 5, 2), HISTORY, SEGMENT_BYTES)).toEqual(progress(0, 5, 4, 2));
  expect(onTimeline(progress(8, 9, 3), HISTORY, SEGMENT_BYTES)).toEqual(progress(7, 7, 4, 3));
});

it.each([
  ['follows its primary', progress(5, 5), progress(0, 9), progress(0, 9)],
  ['does not skip segments that its primary lacks', progress(0, 5), progress(7, 9), progress(0, 5)],
  ['claims nothing between its own start and a primary that is behind', progress(9, 9), progress(0, 5), progress(9, 9)],
  ['ignores the notes of a former primary', progress(0, 5), progress(0, 9, 2), progress(0, 5)],
])('a standby %s', (_name, own, primary, result) => {
  expect(merged(own, primary)).toEqual(result);
});

it("expands the placeholders of an archive's command once", () => {
  expect(expandCommand('date +%%f; cp %p /a/%f', 'pg_wal/x', 'x')).toBe('date +%f; cp pg_wal/x /a/x');
});
