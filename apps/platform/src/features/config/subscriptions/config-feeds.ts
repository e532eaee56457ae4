import type { Scope } from '@corral/live-config';
import { type Candidates, checkLabels, checkName, type InstanceIdentity } from '@corral/live-config/internal';
import { ConfigTable, type ConfigTableOptions, FeedPool } from '@corral/serving';
import { getHeapStatistics } from 'node:v8';
import type { Ensemble } from '../../../core/ensemble/ensemble.js';
import { unknownIfUnanswered } from '../../../core/errors/problem-of.js';
import { stopping } from '../../../core/limits/open-streams.js';
import { ConfigFeed } from './config-feed.js';
import { SharedEvents } from './shared-events.js';
import { SubscribedFeed } from './subscribed-feed.js';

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

/** A feed that several readers share. It is closed when the last of them has released it. */
interface SharedFeed {
  readonly feed: SubscribedFeed;
  readonly release: () => void;
}

interface FollowedFeed {
  readonly feed: SubscribedFeed;
  readonly candidates: Candidates;
  stop(): void;
}

const isSame = (one: Candidates, other: Candidates): boolean =>
  one.own === other.own && one.defaults === other.defaults;

/**
 * The feed of one reader. It sends no request to the ensemble, but forwards one of the feeds that all readers of its application share:
 * that of the stable releases, or that of the candidate releases for which a rollout has selected this reader.
 *
 * A shared feed names its candidates by number and shows the stable release once their rollout is over. So a reader that has yet to move
 * may get a release late, but never one that is not meant for it.
 */
class SubscriberFeed extends ConfigFeed {
  readonly #instance: InstanceIdentity | undefined;
  readonly #share: (candidates: Candidates) => SharedFeed;
  #present: FollowedFeed;
  /** The feed that this reader moves to, as soon as that feed shows the right releases. */
  #next: FollowedFeed | undefined;
  /** The last event of the present feed that has been forwarded or skipped. */
  #passedOn: ConfigFeed['event'];

  /** No rollout selects a reader without an `instance`. */
  constructor(instance: InstanceIdentity | undefined, share: (candidates: Candidates) => SharedFeed) {
    super();
    this.#instance = instance;
    this.#share = share;
    this.#present = this.#follow({});
    this.#update();
  }

  override get isStale(): boolean {
    return this.#present.feed.isStale;
  }

  get isDamaged(): boolean {
    return this.#present.feed.isDamaged;
  }

  get isRefused(): boolean {
    return this.#present.feed.isRefused || this.#next?.feed.isRefused === true;
  }

  get isLoading(): boolean {
    return this.#present.feed.isLoading;
  }

  /** Whether the feed reflects the first `writes` writes of this platform. */
  shows(writes: number): boolean {
    return this.#next === undefined && this.#present.feed.shows(writes);
  }

  /** Resolves when the feed reflects the first `writes` writes of this platform. */
  catchUp(writes: number): Promise<void> {
    return this.#readPresentAndNext((feed) => feed.catchUp(writes));
  }

  /** Resolves when the feed shows the releases that the platform's member has now. */
  reread(): Promise<void> {
    return this.#readPresentAndNext((feed) => feed.reread());
  }

  /** Resolves with the first state. @throws ProblemError */
  async started(signal: AbortSignal): Promise<void> {
    for (let awaited: FollowedFeed | undefined; awaited !== this.#present;) {
      awaited = this.#present;
      try {
        await awaited.feed.started(signal);
      } catch (error) {
        if (awaited === this.#present) throw error;
      }
    }
  }

  /** @throws ProblemError if this platform lacks the key of the current release */
  checkKey(): void {
    this.#present.feed.checkKey();
  }

  close(): void {
    this.end(new DOMException('the watch has ended', 'AbortError'));
    this.#present.stop();
    this.#next?.stop();
  }

  /** Runs `read` on the present feed. The read may reveal that the reader belongs to another feed, which is then read too. */
  async #readPresentAndNext(read: (feed: SubscribedFeed) => Promise<void>): Promise<void> {
    const readUnlessLeft = (followed: FollowedFeed): Promise<void> =>
      read(followed.feed).catch((error: unknown) => {
        if (followed === this.#present || followed === this.#next) throw error;
      });
    const first = this.#present;
    await readUnlessLeft(first);
    const second = this.#next ?? this.#present;
    if (second !== first) await readUnlessLeft(second);
  }

  #follow(candidates: Candidates): FollowedFeed {
    const { feed, release } = this.#share(candidates);
    const stops = [
      feed.onChange({ changed: this.#update, ended: (reason) => this.end(reason) }),
      feed.onRollouts(this.#update),
      release,
    ];
    return { feed, candidates, stop: () => stops.splice(0).forEach((stop) => stop()) };
  }

  readonly #update = (): void => {
    const shown = this.#present.feed;
    if (this.#instance !== undefined) this.#move(this.#instance);
    const { event } = this.#present.feed;
    const isSameAfterMove = this.#present.feed !== shown && event?.revision === this.event?.revision;
    if (event === undefined || event === this.#passedOn) return;
    this.#passedOn = event;
    if (!isSameAfterMove) this.put(event);
  };

  #move(instance: InstanceIdentity): void {
    const wanted = this.#present.feed.choiceFor(instance);
    if (wanted === undefined) return;
    if (this.#next !== undefined && !isSame(this.#next.candidates, wanted.candidates)) {
      this.#next.stop();
      this.#next = undefined;
    }
    if (isSame(this.#present.candidates, wanted.candidates)) return;
    const next = (this.#next ??= this.#follow(wanted.candidates));
    // Both feeds must agree before the move, because one may have read a change that the other has not, and a reader must never go back to
    // an older state.
    const isReady =
      next.feed.event?.revision === wanted.revision && next.feed.choiceFor(instance)?.revision === wanted.revision;
    if (!isReady && this.event !== undefined) return;
    this.#present.stop();
    [this.#present, this.#next] = [next, undefined];
  }
}
