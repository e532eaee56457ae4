import type { Scope } from '@corral/live-config';
import { type Candidates, checkLabels, checkName } from '@corral/live-config/internal';
import { ConfigTable, type ConfigTableOptions, FeedPool } from '@corral/serving';
import { getHeapStatistics } from 'node:v8';
import type { Ensemble } from '../../../core/ensemble/ensemble.js';
import { unknownIfUnanswered } from '../../../core/errors/problem-of.js';
import { stopping } from '../../../core/limits/open-streams.js';
import { SharedEvents } from './shared-events.js';
import { SubscribedFeed } from './subscribed-feed.js';
import { type SharedFeed, SubscriberFeed } from './subscriber-feed.js';

/** Describes a reader of a configuration, with everything that determines what it sees. */
export interface FeedTarget extends Scope {
  readonly profiles: readonly string[];
  /** The instance that reads, by which a gradual release selects its canaries. */
  readonly instanceId: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  /** Shows `{encrypted}` in the place of every secret. */
  readonly masksSecrets?: true | undefined;
}

/** Each subscriber that names its instance has a feed, so a higher limit on streams raises this one. */
const FEEDS_MAX = 10_000;
/** The share of the heap that all feeds may take. A refusal ends a running watch, so the limit is as high as the process survives. */
const HEAP_SHARE = 0.55;
const WARN_EVERY_MS = 60_000;
const IDLE_MS = 600_000;
/** A read waits at most this long for the platform's own writes to become visible. */
const SHOWN_MS_MAX = 2_000;

/**
 * The configurations that clients of this platform read or watch. All readers with the same application and profiles share one
 * row of the table, and the canaries of a rollout share another, so a further subscriber costs no request to the ensemble.
 */
export class ConfigFeeds {
  readonly #pool: FeedPool<SubscriberFeed>;
  readonly #shared = new Map<string, { readonly feed: SubscribedFeed; users: number }>();
  readonly #events: SharedEvents;
  readonly #ensemble: Ensemble;
  readonly #table: ConfigTable;
  #writes = 0;
  #isClosed = false;

  constructor(ensemble: Ensemble, options: ConfigTableOptions, streamsMax = 0) {
    this.#ensemble = ensemble;
    this.#table = new ConfigTable(ensemble.client, options);
    let warnedAtMs = -Infinity;
    this.#events = new SharedEvents(
      getHeapStatistics().heap_size_limit * HEAP_SHARE,
      () => this.#pool.sweep(0),
      (reason) => {
        if (ensemble.clock.nowMs() - warnedAtMs < WARN_EVERY_MS) return;
        warnedAtMs = ensemble.clock.nowMs();
        options.logger('warn', `refused a configuration, because ${reason}`);
      },
    );
    this.#pool = new FeedPool(
      (key) => {
        const { instanceId, labels, ...view } = JSON.parse(key) as FeedTarget;
        const instance =
          instanceId === undefined
            ? undefined
            : { instanceId: checkName('instanceId', instanceId), labels: checkLabels(labels) };
        return new SubscriberFeed(instance, (candidates) => this.#share(view, candidates));
      },
      { feedsMax: Math.max(FEEDS_MAX, streamsMax), idleMs: IDLE_MS, clock: ensemble.clock },
    );
  }

  #share(view: Omit<FeedTarget, 'instanceId' | 'labels'>, candidates: Candidates): SharedFeed {
    const { application, masksSecrets = false, namespace, profiles } = view;
    const key = JSON.stringify([namespace, application, profiles, masksSecrets, candidates.own, candidates.defaults]);
    let entry = this.#shared.get(key);
    if (entry === undefined || entry.feed.isRefused) {
      const selection = { namespace, application, profiles, masksSecrets, candidates };
      const feed = new SubscribedFeed(this.#writes, this.#events, (listener) => this.#table.open(selection, listener));
      this.#shared.set(key, (entry = { feed, users: 0 }));
    }
    const shared = entry;
    shared.users += 1;
    const release = (): void => {
      if ((shared.users -= 1) > 0) return;
      if (this.#shared.get(key) === shared) this.#shared.delete(key);
      shared.feed.close();
    };
    return { feed: shared.feed, release };
  }

  get size(): number {
    return this.#pool.size;
  }

  /** The number of feeds that serve their last intact state, or a backup, because a znode is damaged. */
  get damagedCount(): number {
    return this.#pool.count((feed) => feed.isDamaged);
  }

  /** Awaits a write that has just begun, and counts it, so that every later read at this platform shows it. */
  async writing<T>(write: Promise<T>): Promise<T> {
    const wasConnected = this.#ensemble.isConnected;
    try {
      const result = await write;
      this.#writes += 1;
      return result;
    } catch (error) {
      throw wasConnected || this.#ensemble.isConnected ? unknownIfUnanswered(error) : error;
    }
  }

  /** Runs `use` with the target's feed once that has a state, and keeps the feed open until `use` has finished. */
  during<T>(target: FeedTarget, ready: AbortSignal, use: (feed: SubscriberFeed) => Promise<T>): Promise<T> {
    const key = JSON.stringify(target);
    return this.#pool.during(key, async (feed) => {
      if (feed.isRefused) {
        this.#pool.forget(key, feed);
        return this.during(target, ready, use);
      }
      if (feed.event === undefined) {
        const isWorking = (): boolean => feed.isLoading;
        await this.#ensemble
          .allowingWork({ deadline: ready, isWorking }, (signal) => feed.started(signal))
          .catch((error: unknown) => this.#failStart(error));
      }
      // If catching up takes too long, the last state is served. It is marked as stale while the ensemble is unreachable.
      if (!feed.shows(this.#writes)) {
        await this.#ensemble.within(feed.catchUp(this.#writes), SHOWN_MS_MAX).catch(() => undefined);
      }
      feed.checkKey();
      return use(feed);
    });
  }

  /** A platform that stops closes the feeds that are still loading. Their callers must then try another platform. */
  #failStart(error: unknown): never {
    throw this.#isClosed || this.#ensemble.client.state === 'closed' ? stopping() : error;
  }

  close(): void {
    this.#isClosed = true;
    this.#pool.close();
  }
}
