import { type Closeable, FeedPool } from '@corral/serving';
import type { OnApplicationShutdown } from '@nestjs/common';
import { createHash } from 'node:crypto';
import type { Ensemble } from '../ensemble/ensemble.js';
import { StateFeed } from './state-feed.js';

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

const REVISION_LENGTH = 16;

/** A feed that reads its whole state at every change, and whenever a caller wants to be sure that it is current. */
export abstract class RefreshedFeed<State extends object> extends StateFeed {
  readonly #abort = new AbortController();
  #lastReading: Promise<void> = Promise.resolve();
  #nextReading: Promise<void> | undefined;

  /** Returns streams that yield whenever the state may have changed, until the signal aborts. */
  protected abstract changes(signal: AbortSignal): readonly AsyncIterable<unknown>[];

  /** Reads the current state from the ensemble. */
  protected abstract read(signal: AbortSignal): Promise<State>;

  /** Refreshes the feed at every change, until the feed is closed. */
  async drive(): Promise<void> {
    try {
      await Promise.all(this.changes(this.#abort.signal).map((changes) => this.#follow(changes)));
      this.end(new DOMException('the watch has ended', 'AbortError'));
    } catch (error) {
      // Reads in progress fail with the same cause, so that their callers see an outage instead of an internal error.
      this.#abort.abort(error);
      this.end(error);
    }
  }

  /** Resolves when the feed shows everything that was acknowledged before the call. Calls during a reading share the next one. */
  refresh(): Promise<void> {
    if (this.#nextReading === undefined) {
      this.#nextReading = this.#lastReading.then(async () => {
        this.#nextReading = undefined;
        this.#accept(await this.read(this.#abort.signal));
      });
      this.#lastReading = this.#nextReading.catch(() => undefined);
    }
    return this.#nextReading;
  }

  close(): void {
    this.#abort.abort();
  }

  async #follow(changes: AsyncIterable<unknown>): Promise<void> {
    for await (const _change of changes) await this.refresh();
  }

  #accept(state: State): void {
    const revision = createHash('sha256').update(JSON.stringify(state)).digest('hex').slice(0, REVISION_LENGTH);
    if (revision !== this.event?.revision) {
      this.put({ revision, kind: 'full', text: JSON.stringify({ revision, ...state }) });
    }
  }
}
