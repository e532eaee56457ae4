import { ProblemError } from '@corral/api';
import { ServerError } from '@corral/client';
import type { KeyRing, Scope } from '@corral/live-config';
import { ConfigSubscription, isKeyMissingText } from '@corral/live-config/internal';
import type { Logger } from '@corral/primitives';
import type { Ensemble } from '../../../core/ensemble/ensemble.js';
import { unknownIfUnanswered } from '../../../core/errors/problem-of.js';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { FeedPool } from '../../../core/feeds/feed-pool.js';
import { ConfigFeed } from './config-feed.js';

/** The reader of a configuration. */
export interface FeedTarget extends Scope {
  readonly profiles: readonly string[];
  /** For gradual releases: the instance that reads. */
  readonly instanceId: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  /** Shows `{encrypted}` in the place of every secret. */
  readonly masksSecrets?: true | undefined;
}

/** A feed with the subscription that drives it. */
export class SubscribedFeed extends ConfigFeed {
  #subscription: ConfigSubscription | undefined;
  /** How many writes of this platform it shows. */
  #shownWrites: number;
  /** Its first state, if the subscription had to start on an earlier release. */
  #fallback: FeedEvent | undefined;
  #catchingUp: { readonly writes: number; readonly done: Promise<void> } | undefined;

  constructor(writes: number) {
    super();
    this.#shownWrites = writes;
  }

  /** Whether it shows so many writes of this platform. */
  shows(writes: number): boolean {
    return this.#shownWrites >= writes;
  }

  /** Resolves when it shows so many writes of this platform. All long polls return after a release, and share one read. */
  catchUp(writes: number): Promise<void> {
    if (this.#catchingUp?.writes === writes) return this.#catchingUp.done;
    const done = this.#read(writes).finally(() => {
      if (this.#catchingUp?.done === done) this.#catchingUp = undefined;
    });
    this.#catchingUp = { writes, done };
    return done;
  }

  /** Resolves when it shows the releases that the platform's member has now. */
  async reread(): Promise<void> {
    await this.#subscription?.caughtUp();
  }

  async #read(writes: number): Promise<void> {
    await this.reread();
    this.#shownWrites = Math.max(this.#shownWrites, writes);
  }

  override get isStale(): boolean {
    return this.#subscription?.isStale ?? false;
  }

  /** Whether a znode of the configuration is damaged. */
  get isDamaged(): boolean {
    return this.#subscription?.damage !== undefined;
  }

  /** Whether only time is missing for a first state: reading and parsing have not failed. */
  get isLoading(): boolean {
    return !this.isDamaged && this.#subscription?.lastFailure === undefined;
  }

  /** As `ready`, but does not wait once every release has failed, and names the cause instead of a timeout. @throws ProblemError */
  async started(signal: AbortSignal): Promise<void> {
    try {
      await this.#subscription?.started({ signal });
    } catch (error) {
      const cause = error instanceof ServerError ? error : this.#problem();
      if (cause !== undefined) throw cause;
    }
    await this.ready(signal);
  }

  /** An earlier release without secrets is no answer: nothing is wrong with the current one, and other platforms serve it. @throws ProblemError */
  checkKey(): void {
    const problem = this.event === this.#fallback ? this.#problem() : undefined;
    if (problem?.kind === 'key-missing') throw problem;
  }

  #problem(): ProblemError | undefined {
    const reason = this.#subscription?.lastFailure?.error ?? this.#subscription?.damage;
    if (reason === undefined) return undefined;
    if (!isKeyMissingText(reason))
      return new ProblemError('ensemble-refused', `the configuration cannot be read: ${reason}`);
    const remedy = 'give the platform the key that encrypted it, in platform.config.keyFile or CORRAL_CONFIG_KEYS';
    return new ProblemError('key-missing', `the configuration cannot be decrypted: ${reason}; ${remedy}`);
  }

  drive(subscription: ConfigSubscription): void {
    this.#subscription = subscription;
    subscription.onChange((snapshot) => this.accept(snapshot));
    subscription.ready().then(
      (snapshot) => {
        if (this.event === undefined) this.accept(snapshot);
        if (subscription.lastFailure !== undefined) this.#fallback = this.event;
      },
      (error: unknown) => this.end(error),
    );
  }

  close(): void {
    this.end(new DOMException('the watch has ended', 'AbortError'));
    void this.#subscription?.close();
  }
}

/** Each subscriber that names its instance has a feed, so a higher limit on streams raises this one. */
const FEEDS_MAX = 10_000;
const IDLE_MS = 600_000;
/** A read waits so long for the platform's own writes to show. */
const SHOWN_MS_MAX = 2_000;

/** The configurations that clients of this platform read or watch: one subscription for each, shared by all its readers. */
export class ConfigFeeds {
  readonly #pool: FeedPool<SubscribedFeed>;
  readonly #ensemble: Ensemble;
  #writes = 0;

  constructor(
    ensemble: Ensemble,
    options: { root: string; keys: KeyRing | undefined; logger: Logger },
    streamsMax = 0,
  ) {
    this.#ensemble = ensemble;
    this.#pool = new FeedPool(
      (key) => {
        const { instanceId, labels, masksSecrets = false, profiles, ...scope } = JSON.parse(key) as FeedTarget;
        const feed = new SubscribedFeed(this.#writes);
        feed.drive(
          new ConfigSubscription(
            ensemble.client,
            scope,
            {
              ...options,
              profiles,
              labels,
              ...(instanceId === undefined ? {} : { instanceId }),
              // A watcher over HTTP has not applied a configuration when it is sent.
              acknowledge: false,
            },
            { isStableOnly: instanceId === undefined, masksSecrets },
          ).start(),
        );
        return feed;
      },
      { feedsMax: Math.max(FEEDS_MAX, streamsMax), idleMs: IDLE_MS, clock: ensemble.clock },
    );
  }

  get size(): number {
    return this.#pool.size;
  }

  /** How many are shown from their last intact state, or from a backup, because a znode is damaged. */
  get damagedCount(): number {
    return this.#pool.count((feed) => feed.isDamaged);
  }

  /** The result of a write that has just begun. Every later read here shows it. */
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

  /** The target's feed while `use` runs, ready. */
  during<T>(target: FeedTarget, ready: AbortSignal, use: (feed: SubscribedFeed) => Promise<T>): Promise<T> {
    return this.#pool.during(JSON.stringify(target), async (feed) => {
      if (feed.event === undefined) {
        const isWorking = (): boolean => feed.isLoading;
        await this.#ensemble.allowingWork({ deadline: ready, isWorking }, (signal) => feed.started(signal));
      }
      // When this takes too long, the last state is shown, which says that it is stale when the ensemble is away.
      if (!feed.shows(this.#writes)) {
        await this.#ensemble.within(feed.catchUp(this.#writes), SHOWN_MS_MAX).catch(() => undefined);
      }
      feed.checkKey();
      return use(feed);
    });
  }

  close(): void {
    this.#pool.close();
  }
}
