import { expect, it } from '@jest/globals';
import { AnswerPace } from '../proxy-server.js';

const REJECTED = { errorDetail: { message: 'no such file' } };

/** How many messages are taken in a time. */
function takenWithin(pace: AnswerPace, message: object, timeMs: number): number {
  let taken = 0;
  for (let nowMs = 0; nowMs <= timeMs;) {
    const waitMs = pace.take(message, nowMs);
    nowMs += waitMs;
    if (waitMs === 0) taken += 1;
  }
  return taken;
}

it('takes at once what a proxy says at its start', () => {
  const pace = new AnswerPace();
  for (let i = 0; i < 500; i += 1) expect(pace.take({}, 0)).toBe(0);
});

it('slows down a proxy that rejects in a loop to one rejection in a second', () => {
  expect(takenWithin(new AnswerPace(), REJECTED, 60_000)).toBe(70);
});

it('slows down a proxy that asks in a loop', () => {
  expect(takenWithin(new AnswerPace(), {}, 10_000)).toBe(1_500);
});
