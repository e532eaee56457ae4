import { type Closeable, FeedPool } from '@corral/serving';
import type { OnApplicationShutdown } from '@nestjs/common';
import type { Ensemble } from '../ensemble/ensemble.js';

const FEEDS_MAX = 10_000;
const IDLE_MS = 60_000;

/** A feed that keeps itself up to date. */
export interface DrivenFeed extends Closeable {
  /** Runs until the feed is closed. Never rejects. */
  drive(): Promise<void>;
  /** Resolves when the feed is current. */
  refresh(): Promise<void>;
}

/** The feeds of one kind that clients of this platform read or watch, by their keys. */
export class RefreshedFeeds<F extends DrivenFeed> implements OnApplicationShutdown {
  readonly #ensemble: Ensemble;
  readonly #pool: FeedPool<F>;

  constructor(ensemble: Ensemble, open: (key: string) => F, feedsMax = FEEDS_MAX) {
    this.#ensemble = ensemble;
    this.#pool = new FeedPool(
      (key) => {
        const feed = open(key);
        void feed.drive().then(() => this.#pool.forget(key, feed));
        return feed;
      },
      { feedsMax, idleMs: IDLE_MS, clock: ensemble.clock },
    );
  }

  /** The feed while `use` runs, current when it begins. @throws DOMException TimeoutError when the ensemble is away */
  during<T>(key: string, use: (feed: F) => Promise<T>): Promise<T> {
    return this.#pool.during(key, async (feed) => {
      await this.#ensemble.within(feed.refresh());
      return use(feed);
    });
  }

  onApplicationShutdown(): void {
    this.#pool.close();
  }
}
