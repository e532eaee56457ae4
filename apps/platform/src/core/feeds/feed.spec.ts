import { type ChangeListener, ChangeSignal } from '@corral/serving';
import { describe, expect, it } from '@jest/globals';
import { type Feed, type FeedEvent, sendFeed } from './feed.js';

/** A feed of numbers that keeps the last two changes. */
class NumberFeed implements Feed {
  readonly #signal = new ChangeSignal();
  #events: FeedEvent[] = [];

  async ready(): Promise<void> {}

  since(revision: string | undefined): readonly FeedEvent[] {
    const seen = this.#events.findIndex((event) => event.revision === revision);
    return seen < 0 ? this.#events.slice(-1) : this.#events.slice(seen + 1);
  }

  onChange(listener: ChangeListener): () => void {
    return this.#signal.listen(listener);
  }

  push(revision: number): void {
    this.#events = [...this.#events, { revision: String(revision), kind: 'delta', text: '' }].slice(-2);
    this.#signal.wake();
  }
}

/** A watcher that takes events one at a time when it is slow. */
class Watcher {
  readonly seen: string[] = [];
  readonly controller = new AbortController();
  readonly ended: Promise<unknown>;
  #drained: (() => void) | undefined;

  constructor(feed: Feed, { from, isSlow = false }: { readonly from?: string; readonly isSlow?: boolean } = {}) {
    const sink = {
      write: (revision: string) => this.seen.push(revision) > 0 && !isSlow,
      once: (_event: 'drain', listener: () => void) => (this.#drained = listener),
    };
    const { signal } = this.controller;
    this.ended = sendFeed(feed, sink, { from, encode: ({ revision }) => revision, signal }).catch(
      (error: unknown) => error,
    );
  }

  drain(): void {
    this.#drained?.();
  }
}

describe('a watcher of a feed', () => {
  it('is sent the state, then every change', async () => {
    const feed = new NumberFeed();
    feed.push(1);
    const watcher = new Watcher(feed);
    await feed.ready();
    for (const revision of [2, 3]) feed.push(revision);
    expect(watcher.seen).toEqual(['1', '2', '3']);
  });

  it('skips what is outdated when it is slow', async () => {
    const feed = new NumberFeed();
    feed.push(1);
    const watcher = new Watcher(feed, { isSlow: true });
    await feed.ready();
    for (const revision of [2, 3, 4, 5]) feed.push(revision);
    watcher.drain();
    expect(watcher.seen).toEqual(['1', '5']);
  });

  it('resumes after the revision that it has', async () => {
    const feed = new NumberFeed();
    feed.push(1);
    feed.push(2);
    const watcher = new Watcher(feed, { from: '1' });
    await feed.ready();
    expect(watcher.seen).toEqual(['2']);
  });

  it('is sent nothing after the signal has aborted', async () => {
    const feed = new NumberFeed();
    const watcher = new Watcher(feed);
    await feed.ready();
    watcher.controller.abort(new Error('stop'));
    expect(await watcher.ended).toMatchObject({ message: 'stop' });
    feed.push(1);
    expect(watcher.seen).toEqual([]);
  });

  it('is sent nothing when its stream drains after the signal has aborted', async () => {
    const feed = new NumberFeed();
    feed.push(1);
    const watcher = new Watcher(feed, { isSlow: true });
    await feed.ready();
    watcher.controller.abort(new Error('stop'));
    await watcher.ended;
    feed.push(2);
    watcher.drain();
    expect(watcher.seen).toEqual(['1']);
  });

  it('ends alone when an event cannot be encoded', async () => {
    const feed = new NumberFeed();
    const { signal } = new AbortController();
    const encode = (): string => {
      throw new TypeError('not a message');
    };
    const broken = sendFeed(feed, { write: () => true, once: () => undefined }, { from: undefined, encode, signal });
    const watcher = new Watcher(feed);
    const failure = expect(broken).rejects.toThrow('not a message');
    await feed.ready();
    feed.push(1);
    await failure;
    expect(watcher.seen).toEqual(['1']);
  });
});

describe('a change signal', () => {
  it('keeps no listener that was woken or aborted', async () => {
    const signal = new ChangeSignal();
    const controller = new AbortController();
    const woken = signal.wait(new AbortController().signal);
    const aborted = signal.wait(controller.signal);
    controller.abort(new Error('gone'));
    await expect(aborted).rejects.toThrow('gone');
    signal.wake();
    await woken;
    expect(signal.listeners).toBe(0);
  });

  it('tells the reason of its end to those who wait and those who come', async () => {
    const signal = new ChangeSignal();
    const waiting = signal.wait(new AbortController().signal);
    signal.end(new Error('over'));
    await expect(waiting).rejects.toThrow('over');
    await expect(signal.wait(new AbortController().signal)).rejects.toThrow('over');
  });
});
