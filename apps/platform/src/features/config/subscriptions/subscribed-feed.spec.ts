import type { ServedConfig } from '@corral/serving';
import { describe, expect, it } from '@jest/globals';
import { SharedEvents } from './shared-events.js';
import { SubscribedFeed } from './subscribed-feed.js';

function stage() {
  const reads: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const config = {
    caughtUp: () => new Promise<void>((resolve, reject) => reads.push({ resolve, reject })),
  } as ServedConfig;
  const feed = new SubscribedFeed(
    0,
    new SharedEvents(
      Infinity,
      () => undefined,
      () => undefined,
    ),
    () => config,
  );
  return { feed, reads };
}

describe('a feed that catches up with the writes of its platform', () => {
  it('reads once for all callers', async () => {
    const { feed, reads } = stage();
    const callers = Array.from({ length: 1_000 }, () => feed.catchUp(1));
    expect([reads.length, feed.shows(1)]).toEqual([1, false]);
    reads[0]!.resolve();
    await Promise.all(callers);
    expect(feed.shows(1)).toBe(true);
  });

  it('does not trust a read that began before a later write', async () => {
    const { feed, reads } = stage();
    const [first, second] = [feed.catchUp(1), feed.catchUp(2)];
    reads[0]!.resolve();
    await first;
    expect(feed.shows(2)).toBe(false);
    reads[1]!.resolve();
    await second;
    expect(feed.shows(2)).toBe(true);
  });

  it('reads again after a failure', async () => {
    const { feed, reads } = stage();
    const failed = feed.catchUp(1);
    reads[0]!.reject(new Error('connection lost'));
    await expect(failed).rejects.toThrow('connection lost');
    void feed.catchUp(1);
    expect(reads).toHaveLength(2);
  });
});
