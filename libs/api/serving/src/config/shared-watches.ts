import { type Client, isConnected, UnimplementedError, type Znode } from '@corral/client';
import type { Scope } from '@corral/live-config';
import {
  type Ack,
  type ConfigClient,
  type CurrentZnode,
  decodeAck,
  decodePreflightRequest,
  type PreflightRequest,
  ScopeReader,
} from '@corral/live-config/internal';
import { nodeName } from '@corral/model';
import { backoffMs, Listeners } from '@corral/primitives';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import { JoinedReads } from './joined-reads.js';

/**
 * The retry delay has a wide range, because a member that throttles requests accepts them again soon, while an ACL may deny a read for
 * days.
 */
const RETRY = { minMs: 500, maxMs: 30_000 };

export interface Follower<T> {
  /** Called with the value soon after the follower was added, and again after each change. */
  onValue(value: T): void;
  /** Called when the znode could not be read. The read is retried later. */
  onError?(error: unknown): void;
}

/** One znode that at least one follower is interested in. */
interface Followed<T> {
  readonly path: string;
  readonly decode: (znode: Znode | undefined) => Promise<T> | T;
  readonly followers: Listeners<[news: { readonly value: T } | { readonly error: unknown }]>;
  /** `identity` tells whether a later read has found the same znode. */
  last: { readonly identity: string; readonly value: T } | undefined;
  /** Whether the znode may differ from `last`. */
  isOutdated: boolean;
  isReading: boolean;
  /** Whether a read is under way. Unlike `isReading`, this is over when the followers are told. */
  isFetching: boolean;
  failuresInARow: number;
  /** Whether a follower has not been given `last` yet. */
  hasNewcomer: boolean;
  /** Servers without recursive watches need one watch for each znode. This controller ends that watch. */
  ownWatch: AbortController | undefined;
}

const watchesOf = new WeakMap<ConfigClient, Map<string, SharedWatches>>();

/**
 * Follows the current releases and the preflights of many applications for a platform. One recursive watch tells of all changes, each
 * znode is read once for all its followers, and reads that happen together share a request. The subscribers that arrive from a failed
 * platform therefore cost no watch, and the defaults of a namespace are read once however many applications it has.
 */
export class SharedWatches {
  readonly #client: Client;
  readonly #reader: ScopeReader;
  readonly #reads: JoinedReads;
  readonly #followed = new Map<string, Followed<unknown>>();
  /** The watch exists only while something is followed. */
  #watch: AbortController | undefined;
  /** Whether every change from now on would be noticed. */
  #isWatching = false;
  #lacksRecursiveWatches = false;

  /** Returns the one instance for this client and root. */
  static of(client: ConfigClient, root: string): SharedWatches {
    const byRoot = watchesOf.get(client) ?? new Map<string, SharedWatches>();
    watchesOf.set(client, byRoot);
    if (!byRoot.has(root)) byRoot.set(root, new SharedWatches(client as Client, root));
    return byRoot.get(root)!;
  }

  private constructor(client: Client, root: string) {
    this.#client = client;
    this.#reader = new ScopeReader(client, root);
    this.#reads = new JoinedReads(client);
    client.onState((state) => {
      if (state === 'closed') this.#watch?.abort();
      else if (!this.#lacksRecursiveWatches) this.#isWatching &&= isConnected(state);
    });
  }

  /** Follows the current release of a scope. Returns a function that stops following it. */
  followCurrent(scope: Scope, follower: Follower<CurrentZnode>): () => void {
    const { application, namespace } = scope;
    const decode = (znode: Znode | undefined): Promise<CurrentZnode> =>
      this.#reader.pointerIn({ namespace, application }, znode);
    return this.#follow(this.#reader.paths(scope).current, decode, follower);
  }

  /** Reads the current release of a scope, in one request with the other reads of the moment. */
  async readCurrent(scope: Scope): Promise<CurrentZnode> {
    return this.#reader.pointerIn(
      scope,
      await this.#reads.get(this.#reader.paths(scope).current, 'as-the-member-has-it'),
    );
  }

  /** Follows the preflight request of a scope. Returns a function that stops following it. */
  followPreflight(scope: Scope, follower: Follower<PreflightRequest | undefined>): () => void {
    return this.#follow(this.#reader.paths(scope).preflight, decodePreflight, follower);
  }

  /** Follows the record of a subscriber, which is `undefined` while it does not exist. Returns a function that stops following it. */
  followRecord(path: string, follower: Follower<Ack | undefined>): () => void {
    return this.#follow(path, (znode) => znode && decodeAck(nodeName(path), znode.data), follower);
  }

  /** Returns a followed record without a request, or `undefined` if it may have changed since it was read. */
  currentRecord(path: string): Ack | undefined {
    return this.isCurrent(path) ? (this.#followed.get(path)!.last?.value as Ack | undefined) : undefined;
  }

  /** Whether a znode is followed, and cannot have changed unnoticed since it was read. */
  isCurrent(path: string): boolean {
    const followed = this.#followed.get(path);
    return (
      this.#isWatching && followed?.isOutdated === false && !followed.isFetching && isConnected(this.#client.state)
    );
  }

  #follow<T>(path: string, decode: Followed<T>['decode'], follower: Follower<T>): () => void {
    const followed = (this.#followed.get(path) as Followed<T> | undefined) ?? this.#add(path, decode);
    let given: { readonly value: T } | undefined;
    const remove = followed.followers.add((news) => {
      if (news === given) return;
      // A follower learns that an error is over by getting the value again.
      given = 'value' in news ? news : undefined;
      if ('value' in news) follower.onValue(news.value);
      else follower.onError?.(news.error);
    });
    followed.hasNewcomer = true;
    void this.#update(followed);
    return () => {
      remove();
      if (followed.followers.size === 0) this.#remove(followed);
    };
  }

  #add<T>(path: string, decode: Followed<T>['decode']): Followed<T> {
    const followed: Followed<T> = {
      path,
      decode,
      followers: new Listeners(),
      last: undefined,
      isOutdated: true,
      isReading: false,
      isFetching: false,
      failuresInARow: 0,
      hasNewcomer: false,
      ownWatch: undefined,
    };
    this.#followed.set(path, followed as Followed<unknown>);
    if (this.#lacksRecursiveWatches) void this.#watchOne(followed as Followed<unknown>);
    else if (this.#watch === undefined) void this.#watchAll((this.#watch = new AbortController()).signal);
    return followed;
  }

  #remove<T>(followed: Followed<T>): void {
    if (!this.#isFollowed(followed)) return;
    followed.ownWatch?.abort();
    this.#followed.delete(followed.path);
    if (this.#followed.size > 0 || this.#lacksRecursiveWatches) return;
    this.#watch?.abort();
    this.#watch = undefined;
    this.#isWatching = false;
  }

  #isFollowed<T>(followed: Followed<T>): boolean {
    return this.#followed.get(followed.path) === (followed as Followed<unknown>) && this.#client.state !== 'closed';
  }

  #retryPolicy(signal: AbortSignal): RetryPolicy {
    return { timers: this.#client.lifetime.host.clock, signal, pauseMs: RETRY.minMs, pauseMsMax: RETRY.maxMs };
  }

  async #watchAll(signal: AbortSignal): Promise<void> {
    const onFailure = (error: unknown): void => {
      this.#isWatching = false;
      for (const { followers } of this.#followed.values()) followers.emit({ error });
    };
    await keepTrying({ ...this.#retryPolicy(signal), onFailure }, async () => {
      try {
        for await (const event of this.#client.watchEvents(this.#reader.root, { recursive: true, signal })) {
          if (signal.aborted) return;
          if (event.type === 'resync') this.#onWatchEstablished();
          else this.#outdate(this.#followed.get(event.path));
        }
      } catch (error) {
        if (!(error instanceof UnimplementedError)) throw error;
        this.#watchEach();
      }
    });
  }

  /** Reads every followed znode again once the watch is established, because changes may have been missed until then. */
  #onWatchEstablished(): void {
    this.#isWatching = true;
    for (const followed of this.#followed.values()) this.#outdate(followed);
  }

  #watchEach(): void {
    this.#lacksRecursiveWatches = this.#isWatching = true;
    for (const followed of this.#followed.values()) void this.#watchOne(followed);
  }

  async #watchOne(followed: Followed<unknown>): Promise<void> {
    const { signal } = (followed.ownWatch = new AbortController());
    const onFailure = (error: unknown): void => followed.followers.emit({ error });
    await keepTrying({ ...this.#retryPolicy(signal), onFailure }, async () => {
      if (!this.#isFollowed(followed)) return;
      for await (const _ of this.#client.watchData(followed.path, { signal })) this.#outdate(followed);
    });
  }

  #outdate(followed: Followed<unknown> | undefined): void {
    if (followed === undefined) return;
    followed.isOutdated = true;
    void this.#update(followed);
  }

  /**
   * Reads a znode if needed, and notifies its followers. A new follower is not given a value that is known to be outdated, so its first
   * value includes every earlier write of this client.
   */
  async #update<T>(followed: Followed<T>): Promise<void> {
    if (followed.isReading) return;
    followed.isReading = true;
    // A follower must not be called before `#follow` has returned the function that removes it.
    await Promise.resolve();
    while (this.#isWatching && this.#isFollowed(followed) && (followed.isOutdated || followed.hasNewcomer)) {
      try {
        await this.#readAndTell(followed);
        followed.failuresInARow = 0;
      } catch (error) {
        followed.isOutdated = true;
        if (!this.#isFollowed(followed)) break;
        followed.followers.emit({ error });
        const { background } = this.#client.lifetime.host.clock;
        background.after(backoffMs(followed.failuresInARow++, RETRY), () => void this.#update(followed));
        break;
      }
    }
    followed.isReading = false;
  }

  async #readAndTell<T>(followed: Followed<T>): Promise<void> {
    if (followed.isOutdated) {
      followed.isOutdated = false;
      followed.isFetching = true;
      const znode = await this.#reads.get(followed.path, 'as-the-member-has-it');
      const identity = znode === undefined ? '' : [znode.stat.czxid, znode.stat.mzxid, znode.stat.mtimeMs].join();
      if (identity !== followed.last?.identity) followed.last = { identity, value: await followed.decode(znode) };
      followed.isFetching = false;
    }
    // If the znode has changed again, a new follower waits for one more read. This happens only once, because constant changes would
    // otherwise hold back the other followers.
    if (followed.isOutdated && followed.hasNewcomer) return void (followed.hasNewcomer = false);
    followed.hasNewcomer = false;
    followed.followers.emit(followed.last!);
  }
}

const decodePreflight = (znode: Znode | undefined): PreflightRequest | undefined =>
  znode && decodePreflightRequest(znode.data);
