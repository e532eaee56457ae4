import { ProblemError } from '@corral/api';
import type { HostClock } from '@corral/timing';

const SWEEP_MS = 30_000;

/** Something that costs a watch, and ends. */
export interface Closeable {
  close(): void;
}

interface Entry<F> {
  readonly feed: F;
  users: number;
  usedAtMs: number;
}

/** How many feeds there may be, and how long an unused one stays. */
export interface FeedPoolOptions {
  readonly feedsMax: number;
  readonly idleMs: number;
  readonly clock: HostClock;
}

/** Feeds by key, opened when first asked for and closed when unused for long. */
export class FeedPool<F extends Closeable> {
  readonly #entries = new Map<string, Entry<F>>();
  /** The keys of feeds without users, the longest unused first. */
  readonly #idle = new Set<string>();
  readonly #open: (key: string) => F;
  readonly #options: FeedPoolOptions;
  readonly #stopSweeping: () => void;

  constructor(open: (key: string) => F, options: FeedPoolOptions) {
    this.#open = open;
    this.#options = options;
    this.#stopSweeping = options.clock.background.every(SWEEP_MS, () => this.sweep());
  }

  get size(): number {
    return this.#entries.size;
  }

  /** How many feeds are as asked for. */
  count(matches: (feed: F) => boolean): number {
    return [...this.#entries.values()].filter(({ feed }) => matches(feed)).length;
  }

  /** The feed for a moment: to be used before the caller next waits. @throws ProblemError when there are too many. */
  get(key: string): F {
    const entry = this.#entry(key);
    this.#used(key, entry);
    return entry.feed;
  }

  /** The feed for as long as `use` runs. @throws ProblemError when there are too many. */
  async during<T>(key: string, use: (feed: F) => Promise<T>): Promise<T> {
    const entry = this.#entry(key);
    entry.users += 1;
    this.#idle.delete(key);
    try {
      return await use(entry.feed);
    } finally {
      entry.users -= 1;
      this.#used(key, entry);
    }
  }

  /** Closes feeds that were not used for long. */
  sweep(idleMs = this.#options.idleMs): void {
    const oldestMs = this.#options.clock.nowMs() - idleMs;
    for (const [key, entry] of this.#entries) {
      if (entry.users === 0 && entry.usedAtMs < oldestMs) this.#drop(key, entry);
    }
  }

  /** Forgets a feed that has failed, so that the next caller gets a new one. */
  forget(key: string, feed: F): void {
    const entry = this.#entries.get(key);
    if (entry?.feed === feed) this.#drop(key, entry);
  }

  close(): void {
    this.#stopSweeping();
    for (const [key, entry] of this.#entries) this.#drop(key, entry);
  }

  #entry(key: string): Entry<F> {
    const known = this.#entries.get(key);
    if (known !== undefined) return known;
    if (this.#entries.size >= this.#options.feedsMax) this.#makeRoom();
    const entry = { feed: this.#open(key), users: 0, usedAtMs: 0 };
    this.#entries.set(key, entry);
    return entry;
  }

  #makeRoom(): void {
    const [key] = this.#idle;
    if (key === undefined) {
      throw new ProblemError(
        'too-many-requests',
        `${this.#options.feedsMax} services or configurations are watched, and that is the limit`,
      );
    }
    this.#drop(key, this.#entries.get(key)!);
  }

  /** Puts the feed behind all others that are unused, unless it has users. */
  #used(key: string, entry: Entry<F>): void {
    entry.usedAtMs = this.#options.clock.nowMs();
    if (entry.users > 0 || this.#entries.get(key) !== entry) return;
    this.#idle.delete(key);
    this.#idle.add(key);
  }

  #drop(key: string, entry: Entry<F>): void {
    this.#entries.delete(key);
    this.#idle.delete(key);
    entry.feed.close();
  }
}
