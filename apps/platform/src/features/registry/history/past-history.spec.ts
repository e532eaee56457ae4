import type { EventKind, TimelineEvent } from '@corral/api';
import { expect, it } from '@jest/globals';
import { historiesAtStart, historiesOf, joinHistories } from './service-histories.js';

const timeline = (...steps: (readonly [atMs: number, process: string, kind: EventKind])[]): TimelineEvent[] =>
  steps.map(([atMs, process, kind], id) => ({
    id,
    atMs,
    kind,
    process,
    subject: { kind: 'service', name: 'web' },
    text: '',
  }));

const statesIn = (events: TimelineEvent[]) =>
  historiesOf(events)
    .get('web')!
    .map(({ atMs, id, state }) => `${atMs} ${id} ${state}`);

it('follows an instance through its checks, a drain and its end, by the kinds of the events alone', () => {
  const events = timeline(
    [1, 'a', 'instance.registered'],
    [2, 'a', 'check.warning'],
    [3, 'a', 'check.failing'],
    [4, 'a', 'instance.draining'],
    [5, 'a', 'instance.up'],
    [6, 'a', 'check.passing'],
    [7, 'a', 'instance.left'],
  );
  expect(statesIn(events)).toEqual(['1 a up', '3 a failing', '4 a draining', '5 a failing', '6 a up', '7 a gone']);
});

it('never shows an instance as up that registered as DOWN', () => {
  expect(statesIn(timeline([1, 'a', 'instance.registered'], [1, 'a', 'instance.down']))).toEqual(['1 a down']);
});

it('ends a preserved instance only if it did not come back', () => {
  const events = timeline(
    [1, 'a', 'preservation.started'],
    [1, 'b', 'preservation.started'],
    [2, 'a', 'instance.registered'],
    [3, 'a', 'preservation.ended'],
    [4, 'b', 'preservation.ended'],
  );
  expect(statesIn(events)).toEqual(['1 a guarded', '1 b guarded', '2 a up', '4 b gone']);
});

it('keeps what a platform has found where the timeline lacks it, and repeats nothing', () => {
  const past = [
    { atMs: 2, id: 'same', state: 'up' },
    { atMs: 3, id: 'changed', state: 'up' },
  ] as const;
  const own = [
    { atMs: 1, id: 'older', state: 'up' },
    { atMs: 2, id: 'same', state: 'up' },
    { atMs: 3, id: 'changed', state: 'down' },
    { atMs: 11, id: 'same', state: 'gone' },
  ] as const;
  expect(joinHistories(past, own, 10)).toEqual([own[0], ...past, { ...own[2], atMs: 10 }, own[3]]);
});

it('keeps the outages of instances that ended while no platform was recording', () => {
  const events = timeline(
    [1, 'dead', 'instance.registered'],
    [2, 'restarted', 'instance.registered'],
    [3, 'alive', 'instance.registered'],
  ).map((event) => ({ ...event, incarnation: 'first' }));
  const found = new Map([
    ['restarted', { incarnation: 'second', registeredAtMs: 7 }],
    // The clock of this instance is ahead, which does not make it another process.
    ['alive', { incarnation: 'first', registeredAtMs: 8 }],
  ]);
  const past = historiesAtStart(events, (_, id) => found.get(id), 10).get('web')!;
  const own = [
    { atMs: 7, id: 'restarted', state: 'up' },
    { atMs: 8, id: 'alive', state: 'up' },
    { atMs: 12, id: 'dead', state: 'up' },
  ] as const;
  expect(joinHistories(past, own, 10).map(({ atMs, id, state }) => `${atMs} ${id} ${state}`)).toEqual([
    '1 dead up',
    '2 restarted up',
    '3 alive up',
    '7 restarted gone',
    '7 restarted up',
    '10 dead gone',
    '12 dead up',
  ]);
});

it.each([
  [2_000, ['up']],
  [60_000, ['up', 'gone', 'up']],
])('judges an instance without an incarnation by the time of its registration, %d', (registeredAtMs, states) => {
  const past = historiesAtStart(timeline([1, 'a', 'instance.registered']), () => ({ registeredAtMs }), 90_000);
  expect(past.get('web')!.map(({ state }) => state)).toEqual(states);
});

it('keeps an ending that was recorded at the same time as the next registration', () => {
  const events = timeline([1, 'a', 'instance.registered'], [5, 'a', 'instance.gone'], [5, 'a', 'instance.registered']);
  expect(statesIn(events)).toEqual(['1 a up', '5 a gone', '5 a up']);
});
