import { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { sendFeed } from '../../core/feeds/feed.js';
import { StateFeed } from '../../core/feeds/state-feed.js';
import { TurnSlices } from './turn-slices.js';

class Counter extends StateFeed {
  set(revision: string): void {
    this.put({ revision, kind: 'full', text: '{}' });
  }
}

async function watchersOf(feed: Counter, count: number): Promise<string[][]> {
  const { run: schedule } = new TurnSlices(HostClock.system);
  feed.set('1');
  const received = Array.from({ length: count }, (): string[] => []);
  for (const own of received) {
    const sink = { write: (revision: string) => own.push(revision) > 0, once: () => undefined };
    const { signal } = new AbortController();
    sendFeed(feed, sink, { from: '1', encode: ({ revision }) => revision, signal, schedule }).catch(() => undefined);
  }
  await nextTurn();
  return received;
}

it('tells the first watchers at once, and the others in the next turns, each the newest state once', async () => {
  const feed = new Counter();
  const received = await watchersOf(feed, 150);
  const countOf = (...revisions: string[]) => received.filter((own) => own.join() === revisions.join()).length;
  feed.set('2');
  expect([countOf('2'), countOf()]).toEqual([64, 86]);
  feed.set('3');
  for (let turn = 0; turn < 3; turn += 1) await nextTurn();
  expect([countOf('2', '3'), countOf('3')]).toEqual([64, 86]);
});

it('tells all watchers the last state of a feed that ends', async () => {
  const feed = new Counter();
  const received = await watchersOf(feed, 150);
  feed.set('2');
  feed.end(new Error('closed'));
  await nextTurn();
  expect(received).toEqual(received.map(() => ['2']));
});
