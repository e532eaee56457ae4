import type { HostClock } from '@corral/client/internal';
import { expect, it } from '@jest/globals';
import { RequestCounter } from './request-counter.js';

it.each([
  [0, undefined],
  [3, { total: 3, failed: 0, refused: 0 }],
])('never compares a second attempt with the first, after %d requests between them', (servedCount, before) => {
  let nowMs = 0;
  const counter = new RequestCounter({ nowMs: () => (nowMs += 60_000) } as HostClock);
  counter.count('failed', 24);
  counter.releaseChanged();
  counter.count('served', servedCount);
  counter.releaseChanged();
  for (const round of [1, 2]) counter.ask([{ key: 'second', round }]);
  expect(counter.answers!.map((answer) => answer.before)).toEqual([before]);
});
