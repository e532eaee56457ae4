import type { Feed, FeedEvent } from './feed.js';
import { StateFeed } from './state-feed.js';

/** The revision with which a watcher begins. A watcher without a revision would ask for the whole state, which this feed does not have. */
const START = 'start';

class NoMoreItemsError extends Error {
  override readonly name = 'NoMoreItemsError';
}

/**
 * Feeds the items of a stream to one watcher. The next item is read only after the watcher has taken the previous one, so a slow watcher
 * neither skips items nor causes them to queue.
 */
export class ItemFeed extends StateFeed {
  #onTaken: (() => void) | undefined;
  #isClosed = false;

  /** Starts to read the items. If reading throws, `ready` and `sendTo` report the error. */
  constructor(items: AsyncIterable<object>, eventOf: (item: object, index: number) => FeedEvent) {
    super();
    this.#fill(items, eventOf).then(
      () => this.end(new NoMoreItemsError('the stream has ended')),
      (error: unknown) => this.end(error),
    );
  }

  /** Resolves when the watcher has all items, or is gone. */
  async sendTo(follow: (feed: Feed, options: { readonly from: string }) => Promise<void>): Promise<void> {
    try {
      await follow(this, { from: START });
    } catch (error) {
      if (!(error instanceof NoMoreItemsError)) throw error;
    }
  }

  override since(revision: string | undefined): readonly FeedEvent[] {
    if (revision === undefined || this.#onTaken === undefined) return [];
    this.#onTaken();
    this.#onTaken = undefined;
    return [this.event!];
  }

  /** Leaves the loop over the items, so that their generator cleans up. */
  close(): void {
    this.#isClosed = true;
    this.#onTaken?.();
  }

  async #fill(items: AsyncIterable<object>, eventOf: (item: object, index: number) => FeedEvent): Promise<void> {
    let index = 0;
    for await (const item of items) {
      await new Promise<void>((resolve) => {
        if (this.#isClosed) return resolve();
        this.#onTaken = resolve;
        this.put(eventOf(item, index++));
      });
      if (this.#isClosed) return;
    }
  }
}
