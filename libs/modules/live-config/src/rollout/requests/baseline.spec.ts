import type { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { RequestCounter } from './request-counter.js';

it.each([
  [0, []],
  [3, [{ route: 'other requests', counts: [0, 0, 3] }]],
])('never compares a second attempt with the first, after %d requests between them', (servedCount, before) => {
  let nowMs = 0;
  const counter = new RequestCounter({ nowMs: () => (nowMs += 60_000) } as HostClock);
  counter.count('failed', 24);
  counter.releaseChanged();
  counter.count('served', servedCount);
  counter.releaseChanged();
  counter.ask([{ key: 'own:0', round: 1, isCumulative: true }]);
  expect(counter.answers!.map((answer) => answer.past)).toEqual([before]);
});

it.each([true, false])(
  'compares with the release before a withdrawn one (the process has returned to it: %s)',
  (hasReturned) => {
    let nowMs = 0;
    const counter = new RequestCounter({ nowMs: () => (nowMs += 60_000) } as HostClock);
    const choose = (release: number) => counter.releaseChosen({ release, defaultsRelease: 0 });
    choose(1);
    counter.releaseChanged();
    counter.count('served', 100);
    for (const bad of [2, 3]) {
      choose(bad);
      counter.releaseChanged();
      counter.count('failed', 24);
      choose(1);
      if (hasReturned) counter.releaseChanged();
    }
    choose(4);
    counter.releaseChanged();
    counter.ask([{ key: 'own:4', round: 1, isCumulative: true }]);
    expect(counter.answers).toMatchObject([{ total: 0, past: [{ counts: [0, 0, 100] }] }]);
  },
);

it('does not compare with a release that was replaced seconds after it came', () => {
  let nowMs = 0;
  const counter = new RequestCounter({ nowMs: () => nowMs } as HostClock);
  counter.count('served', 100);
  nowMs += 60_000;
  counter.releaseChanged();
  counter.count('failed', 8);
  nowMs += 2000;
  counter.releaseChanged();
  counter.ask([{ key: 'own:0', round: 1, isCumulative: true }]);
  expect(counter.answers).toMatchObject([{ past: [{ counts: [0, 0, 100] }] }]);
});
