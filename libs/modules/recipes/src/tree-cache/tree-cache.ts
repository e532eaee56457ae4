import {
  type CallOptions,
  type Client,
  ClientClosedError,
  ConnectionLossError,
  InvalidOptionError,
  isConnected,
  NoAuthError,
  SessionExpiredError,
  UnimplementedError,
  type Watcher,
  type Znode,
} from '@corral/client';
import { checkClient, checkOptionNames, readChildrenStats, withinTimeout } from '@corral/client/internal';
import { childPath, isSameOrBelow, type Stat } from '@corral/model';
import { Listeners, type Logger, type OptionNames, type Zxid, ZXID_ZERO } from '@corral/primitives';
import { AccessChecks } from './access-checks.js';
import { BatchedReads } from './batched-reads.js';
import { CachedTree, depthBelow, type TreeChange } from './cached-tree.js';
import { ReadBudget, ReadQueue } from './read-queue.js';
import { StaleCaches } from './stale-caches.js';
import { whenCaughtUp, whenReady } from './when-ready.js';

export interface TreeCacheOptions {
  /**
   * How many levels below the root are cached. 0 caches only the root, and 1 also its children. By default, the whole subtree is cached.
   */
  readonly maxDepth?: number;
  /**
   * Whether the data of znodes is kept; `true` by default. With `false` a listener finds the data in `node` when a znode is added or updated.
   * The data of `previous`, and of what `get` returns, is then empty.
   */
  readonly keepsData?: boolean;
  /** Logs failures of single znodes and of listeners. Default: no logging. */
  readonly logger?: Logger;
}

/** For `checkOptionNames`. */
const TREE_CACHE_OPTIONS: OptionNames<TreeCacheOptions> = { maxDepth: true, keepsData: true, logger: true };

/**
 * A cache is `filling` during the initial load, `current` when all reads are done, and `stale` while it may be out of date. See also
 * `isStale`.
 */
export type TreeCacheState = 'filling' | 'current' | 'stale' | 'closed';

/**
 * A copy of a subtree that one recursive watch keeps current. With servers before ZooKeeper 3.6, it uses a one-shot watch on every znode
 * instead. While no server is reachable, the cache keeps what it knows and reports that it is stale. Afterwards it compares all znodes
 * again, and reports what has changed.
 *
 * The fields of a znode's stat that count its children are only as new as the last read of its data. `children` is always current.
 *
 * While an ACL denies reading the root, the cache keeps what it knows and `isStale` is true. A client checks up to 200 caches a minute for
 * that.
 *
 * Limits: rapid changes may be merged; unreadable znodes are omitted.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { TreeCache } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const cache = new TreeCache(client, '/prices');
 * cache.onChange(({ type, path }) => console.log(type, path));
 * await cache.ready();
 * ```
 */
export class TreeCache {
  readonly root: string;
  readonly #client: Client;
  readonly #maxDepth: number;
  readonly #logger: Logger;
  readonly #tree: CachedTree;
  readonly #batches: BatchedReads;
  readonly #listeners = new Listeners<[TreeChange]>((error) => this.#listenerFailed(error));
  readonly #stateListeners = new Listeners<[TreeCacheState]>((error) => this.#listenerFailed(error));
  readonly #end = new AbortController();
  readonly #stopListening: () => void;
  #state: TreeCacheState = 'filling';
  #revision: Zxid = ZXID_ZERO;
  #failure: Error | undefined;
  #reads: ReadQueue;
  /** Whether every znode has its own one-shot watch, because the server lacks recursive watches. */
  #isOneShot = false;
  /**
   * The paths whose lists of children must be read too. A recursive watch reports every child, so it needs these lists only during a
   * refill.
   */
  readonly #deep = new Set<string>();
  /** The version of the root's ACL under which the tree was read. Under any other, events may have been dropped. */
  #aclVersion: number | undefined;
  #isDenied = false;

  /** Starts loading immediately. The root need not exist. @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, root: string, options: TreeCacheOptions = {}) {
    const { keepsData, logger = () => undefined, maxDepth = Infinity } = checkOptionNames(options, TREE_CACHE_OPTIONS);
    const events = checkClient(client).watchEvents(root, { recursive: true, signal: this.#end.signal });
    this.#client = client;
    this.#batches = new BatchedReads(client);
    this.#reads = this.#newReads();
    this.root = root;
    this.#maxDepth = maxDepth;
    if (!(maxDepth >= 0)) throw new InvalidOptionError('maxDepth', `must be a number from 0, not ${String(maxDepth)}`);
    this.#tree = new CachedTree(keepsData);
    this.#logger = logger;
    this.#stopListening = client.onState((state) => {
      if (state === 'closed') this.#close(new ClientClosedError('TreeCache'));
      else if (!isConnected(state) && this.#state === 'current') this.#become('stale');
      // The client restores one-shot watches by itself, and they fire for whatever has changed. The cache is therefore current once its
      // reads are done.
      else if (isConnected(state) && this.#isOneShot && this.#reads.isIdle) this.#become('current');
    });
    void this.#follow(events);
  }

  get state(): TreeCacheState {
    return this.#state;
  }

  /** Whether the cached znodes may be older than those of the ensemble. */
  get isStale(): boolean {
    return this.#state !== 'current' || this.#client.state === 'read-only' || this.#isDenied;
  }

  /** The newest transaction that any of the znodes read so far has shown. */
  get revision(): Zxid {
    return this.#revision;
  }

  /** The number of cached znodes. */
  get size(): number {
    return this.#tree.size;
  }

  /** Resolves when the tree was read for the first time. @throws the signal's reason, or why the cache was closed */
  ready(call: CallOptions = {}): Promise<void> {
    return withinTimeout(this.#client.lifetime, `fill ${this.root}`, call, ({ signal }) => whenReady(this, signal));
  }

  /**
   * Resolves when the cached znode is as new as the last reply that the client has received. Events arrive before replies, so the client's
   * own writes can then be read from the cache. While no server is connected, this waits. Servers before ZooKeeper 3.6 do not guarantee
   * that order for new znodes.
   */
  caughtUp(path: string): Promise<void> {
    return whenCaughtUp(this, () => this.#reads, path);
  }

  /** Whether `caughtUp` would resolve at once. */
  isCaughtUp(path: string): boolean {
    return this.#state === 'closed' || (this.#state === 'current' && !this.#reads.isPending(path));
  }

  /**
   * Tells the cache that this client is creating the znode, so that it can take the result of `written` instead of reading it.
   * @returns whether the cache accepts the offer
   */
  expect(path: string, written: Promise<Znode | undefined>): boolean {
    if (this.#isOneShot || this.#state !== 'current') return false;
    const read = written.then((node) => node && (() => this.#put(path, node)));
    this.#reads.expect(path, read);
    return true;
  }

  /** Why the cache was closed, if its owner did not close it. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Returns a znode as it was last read, or `undefined` if it does not exist or is not cached. */
  get(path: string): Znode | undefined {
    return this.#tree.get(path);
  }

  /** Returns the names of the cached children, sorted. */
  children(path: string): string[] {
    return [...this.#tree.names(path)].sort();
  }

  /** Returns the paths of all cached znodes, in no order. */
  paths(): Iterable<string> {
    return this.#tree.paths();
  }

  /** Calls the listener for every change from now on, the first filling included; the returned function removes it. */
  onChange(listener: (change: TreeChange) => void): () => void {
    return this.#listeners.add(listener);
  }

  /** Calls the listener at every change of state; the returned function removes it. */
  onState(listener: (state: TreeCacheState) => void): () => void {
    return this.#stateListeners.add(listener);
  }

  /** Ends the watch. The cached znodes can still be read. */
  close(): void {
    this.#close(undefined);
  }

  #close(failure: Error | undefined): void {
    if (this.#state === 'closed') return;
    this.#failure = failure;
    this.#stopListening();
    AccessChecks.of(this.#client).remove(this.#checkAccess);
    this.#reads.stop();
    this.#end.abort();
    this.#become('closed');
  }

  #become(state: TreeCacheState): void {
    if (this.#state === state || this.#state === 'closed') return;
    this.#state = state;
    this.#stateListeners.emit(state);
    StaleCaches.of(this.#client).note(this, this.#state === 'stale');
  }

  #listenerFailed(error: unknown): void {
    this.#logger('error', 'a listener of a tree cache has thrown', { root: this.root, cause: String(error) });
  }

  async #follow(events: ReturnType<Client['watchEvents']>): Promise<void> {
    try {
      for await (const event of events) {
        if (event.type === 'resync') this.#refill();
        else this.#happened(event.type, event.path, event.zxid);
      }
    } catch (error) {
      if (error instanceof UnimplementedError) {
        this.#isOneShot = true;
        this.#refill();
      } else this.#close(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /** Reads everything again, from the root down. The results of earlier reads that are still under way are discarded. */
  #refill(): void {
    if (this.#state === 'closed') return;
    if (this.#state === 'current') this.#become('stale');
    this.#reads.stop();
    this.#reads = this.#newReads();
    this.#deep.clear();
    this.#aclVersion = undefined;
    AccessChecks.of(this.#client).add(this.#checkAccess);
    this.#readDeep(this.root);
  }

  readonly #checkAccess = (): void => {
    if (this.#state !== 'current') return;
    if (this.#isDenied) return this.#refill();
    void this.#client
      .getOrUndefined(this.root)
      .then(
        (root) => root?.stat.aversion !== this.#aclVersion,
        (error: unknown) => error instanceof NoAuthError,
      )
      .then((hasChanged) => {
        if (hasChanged && this.#state === 'current') this.#refill();
      });
  };

  #readDeep(path: string): void {
    if (depthBelow(this.root, path) < this.#maxDepth) this.#deep.add(path);
    this.#reads.askInTurn(path);
  }

  #newReads(): ReadQueue {
    return new ReadQueue(
      (path) => this.#read(path),
      () => {
        if (isConnected(this.#client.state)) this.#become('current');
      },
      (error, path) => {
        this.#readFailed(error, path);
      },
      ReadBudget.of(this.#client),
    );
  }

  #happened(type: string, path: string, zxid: Zxid | undefined): void {
    if (!this.#isKept(path)) return;
    // After a denial everything is read again, because the cache may also have missed the parent of this znode.
    if (this.#isDenied) return this.#refill();
    this.#saw(zxid);
    if (type === 'deleted') {
      if (path === this.root) this.#aclVersion = undefined;
      this.#reads.outdate(path);
      this.#emit(this.#tree.remove(path));
    } else if (type === 'created' && this.#isOneShot) {
      // With one-shot watches, only the list of its children shows what is below a new znode.
      this.#readDeep(path);
    } else this.#reads.ask(path);
  }

  #isKept(path: string): boolean {
    return isSameOrBelow(path, this.root) && depthBelow(this.root, path) <= this.#maxDepth;
  }

  /** Reads a znode, and its children where that is needed. It returns a function that puts both into the tree. */
  async #read(path: string): Promise<() => void> {
    const node = await this.#readData(path);
    if (node === undefined) {
      return () => {
        if (path === this.root) this.#isDenied = false;
        this.#deep.delete(path);
        this.#emit(this.#tree.remove(path));
      };
    }
    const list = this.#deep.has(path) ? await this.#readChildren(path, node) : undefined;
    return () => {
      this.#put(path, node);
      if (list !== undefined) this.#compareChildren(path, list);
    };
  }

  #put(path: string, node: Znode): void {
    if (path === this.root) {
      this.#isDenied = false;
      this.#aclVersion ??= node.stat.aversion;
    }
    this.#emit(this.#tree.put(path, node));
    this.#saw(node.stat.czxid, node.stat.mzxid, node.stat.pzxid);
  }

  async #readData(path: string): Promise<Znode | undefined> {
    if (!this.#isOneShot)
      return this.#state === 'current' ? this.#client.getOrUndefined(path) : this.#batches.get(path);
    for (;;) {
      const found = await this.#client.existsWithWatch(path, this.#watcher);
      if (found === undefined) return undefined;
      // The znode may be deleted between the two requests. The watch has then fired, and the next round sets another.
      const node = await this.#client.getOrUndefined(path);
      if (node !== undefined) return node;
    }
  }

  /** Reads the names of the children. If some are already cached, each name comes with its stat, provided that the server can send that. */
  async #readChildren(path: string, { stat }: Znode): Promise<Map<string, Stat | undefined>> {
    const withoutStats = (names: readonly string[]): Map<string, undefined> =>
      new Map(names.map((name) => [name, undefined]));
    if (this.#isOneShot) return withoutStats((await this.#client.childrenWithWatch(path, this.#watcher)).children);
    if (stat.numChildren === 0) return new Map();
    if (this.#tree.names(path).size === 0) return withoutStats(await this.#client.children(path));
    const { children, stats } = await readChildrenStats(this.#client, path);
    return new Map(children.map((name, index) => [name, stats[index]]));
  }

  readonly #watcher: Watcher = ({ path, type, zxid }) => {
    this.#happened(type, path, zxid);
    // A deleted root is read again, which sets a watch for its return. Other znodes are found in their parent's list, but the root's parent
    // is not watched.
    if (type === 'deleted' && path === this.root) this.#reads.ask(path);
  };

  /** Children that are not in the list are gone; the others are read unless they are known to be unchanged. */
  #compareChildren(path: string, list: ReadonlyMap<string, Stat | undefined>): void {
    if (!this.#isOneShot) this.#deep.delete(path);
    for (const name of [...this.#tree.names(path)]) {
      if (!list.has(name)) this.#emit(this.#tree.remove(childPath(path, name)));
    }
    for (const [name, stat] of list) {
      const child = childPath(path, name);
      // With one-shot watches, a cached znode need not be read, because its own watch reports its changes.
      const isKnown = this.#isOneShot ? this.#tree.get(child) !== undefined : this.#tree.isUnchangedLeaf(child, stat);
      if (!isKnown) this.#readDeep(child);
    }
  }

  #readFailed(error: unknown, path: string): void {
    if (error instanceof ClientClosedError) return;
    if (error instanceof SessionExpiredError || error instanceof ConnectionLossError) {
      // A recursive watch reports `resync` when it is restored. One-shot watches do not, so the read is repeated here.
      if (this.#isOneShot) this.#reads.ask(path);
      return;
    }
    if (error instanceof NoAuthError && path === this.root) {
      if (!this.#isDenied)
        this.#logger('warn', 'an ACL denies reading; the cache is stale until it allows it', {
          path,
          remedy: 'list this identity under readers in the roles of corral acl close',
        });
      this.#isDenied = true;
      if (this.#state === 'current') this.#become('stale');
      return;
    }
    this.#logger('warn', 'a znode cannot be read, and is left out', { path, cause: String(error) });
    this.#emit(this.#tree.remove(path));
  }

  #emit(changes: readonly TreeChange[]): void {
    for (const change of changes) this.#listeners.emit(change);
  }

  #saw(...zxids: readonly (Zxid | undefined)[]): void {
    for (const zxid of zxids) if (zxid !== undefined && zxid > this.#revision) this.#revision = zxid;
  }
}
