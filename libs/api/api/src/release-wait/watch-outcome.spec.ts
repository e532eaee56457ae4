import { expect, it } from '@jest/globals';
import { findWatchOutcome, isAwaited } from './watch-outcome.js';

/** Release 2 has named `watchMs`, and a bot has made release 3. */
const watchWith = (leftMs: number, more: object = {}) => ({
  release: 3,
  base: 2,
  earlierBases: [1],
  passedAfter: 1,
  status: 'watching' as const,
  unproven: [
    { release: 2, leftMs, isAwaited: true },
    { release: 3, leftMs: 600_000 },
  ],
  ...more,
});
const STANDING = { reason: 'all requests fail', isStanding: true };

it.each([
  ['its time is not over', watchWith(1000, STANDING), undefined],
  ['an experiment goes on beyond its time', watchWith(-1000, { reason: 'all requests fail' }), undefined],
  ['its time is over, and the symptom goes on', watchWith(0, STANDING), 'standing'],
  ['a change is about to be undone', watchWith(0, { ...STANDING, status: 'suspected', undoes: [3] }), undefined],
  ['the symptom has ended', watchWith(0, { reason: 'all requests failed', status: 'suspected' }), 'passed'],
  ['it has become the baseline', watchWith(0, { earlierBases: undefined }), 'passed'],
  ['an emergency has come between', watchWith(0, { earlierBases: undefined, passedAfter: 2 }), 'failed'],
])('judges a release that a later one has followed if %s', (_what, watch, kind) => {
  const status = { lastRelease: 3, rollout: undefined, watch };
  expect(findWatchOutcome(status, 2)?.kind).toBe(kind);
});

it('includes the watch in the wait, although a later release has inherited it', () => {
  expect([isAwaited(watchWith(1000), 2), isAwaited(watchWith(1000), 3)]).toEqual([true, false]);
});
