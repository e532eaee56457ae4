import { expect, it } from '@jest/globals';
import {
  ancestryOf,
  formatLsn,
  historyName,
  parseHistory,
  parseLsn,
  segmentName,
  segmentStart,
  skippedHistory,
} from './wal.js';

const HISTORY = '1\t0/3000000\tno recovery target specified\n\n2\t1/A0\tno recovery target specified\n';
const PRIMARY = { ...parseHistory(4, HISTORY), offset: parseLsn('9/0') };
const SEGMENT_BYTES = 2 ** 24;

it('reads locations of 64 bits, and names of WAL files', () => {
  expect(parseLsn('FFFFFFFF/FFFFFFFF')).toBe(2n ** 64n - 1n);
  expect(formatLsn(parseLsn('16/B374D848'))).toBe('16/B374D848');
  expect(() => parseLsn('')).toThrow('not a WAL location');
  expect(historyName(26)).toBe('0000001A.history');
  expect(segmentStart('000000020000000100000003', SEGMENT_BYTES)).toBe(parseLsn('1/3000000'));
});

it.each([
  [2, '000000010000000000000002'],
  [3, '000000020000000000000003'],
  [255, '0000000200000000000000FF'],
  [256, '000000040000000100000000'],
])('finds segment %d on the timeline that recovery reads it from', (segment, name) => {
  expect(segmentName(segment, PRIMARY, SEGMENT_BYTES)).toBe(name);
});

it('gives a skipped number a history that ends where the real one branched', () => {
  expect(parseHistory(3, skippedHistory(3, PRIMARY)).ends).toEqual(PRIMARY.ends);
});

const FIRST = '1\t0/3000000\t\n';
const diverged = (lsn?: string) => ({ isDiverged: true, ...(lsn && { forkedAt: parseLsn(lsn) }) });

it.each([
  ['a standby of the primary', 4, HISTORY, '9/0', { isDiverged: false }],
  ['one exactly at the branch point', 2, FIRST, '1/A0', { isDiverged: false }],
  ['one beyond the branch point', 2, FIRST, '1/A1', diverged('1/A0')],
  ['one beyond an earlier branch point', 1, '', '0/4000000', diverged('0/3000000')],
  ['an abandoned timeline from the same point', 3, HISTORY, '1/B0', diverged('1/A0')],
  ['the same number from an earlier point', 4, `${FIRST}2\t1/10\t\n`, '1/20', diverged('1/10')],
  ['the same number from a later point', 4, `${FIRST}2\t1/F0\t\n`, '1/F8', diverged('1/A0')],
  ['a later timeline that the primary lacks', 5, `${HISTORY}4\t2/0\t\n`, '2/10', diverged('2/0')],
  ['one ahead of the primary on its timeline', 4, HISTORY, '9/1', diverged()],
  ['a backup without its history file', 2, '', '0/5000000', { isDiverged: false }],
  ['such a backup of an unknown timeline', 3, '', '1/A0', diverged()],
])('relates %s to the primary', (_name, timeline, history, lsn, ancestry) => {
  expect(ancestryOf({ ...parseHistory(timeline, history), offset: parseLsn(lsn) }, PRIMARY)).toEqual(ancestry);
});
