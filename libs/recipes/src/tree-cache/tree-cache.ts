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
import { Listeners, type Logger, type Zxid, ZXID_ZERO } from '@corral/primitives';
import { AccessChecks } from './access-checks.js';
import { BatchedReads } from './batched-reads.js';
import { CachedTree, depthBelow, type TreeChange } from './cached-tree.js';
import { ReadBudget } from './read-budget.js';
import { ReadQueue } from './read-queue.js';
import { TREE_CACHE_OPTIONS, type TreeCacheOptions } from './tree-cache-options.js';
import { whenCaughtUp, whenReady } from './when-ready.js';

/** `filling`: the initial load is in progress. `current`: all reads are done; see also `isStale`. `stale`: possibly out of date. */
export type TreeCacheState = 'filling' | 'current' | 'stale' | 'closed';

/**
 * A copy of a subtree, kept current by one recursive watch; by one-shot watches on every znode, from servers before 3.6. While no server
 * is reachable it keeps what it knows, and says that it is stale; afterwards it compares all znodes again, and reports what has changed.
 *
 * Of a znode's stat, what counts its children is as old as the last reading of its data; `children` is always current.
 *
 * While an ACL denies reading the root, it keeps what it knows and `isStale` is true. A client checks up to 200 caches a minute for that.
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
  /** Whether every znode is watched by itself. */
  #isOneShot = false;
  /** Paths whose lists of children have to be read too. Where the recursive watch tells of every child, that is when all is read anew. */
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
      // With one-shot watches the client sets them anew; what they tell is read, and what they do not tell has not changed.
      else if (isConnected(state) && this.#isOneShot && this.#reads.isIdle) this.#become('current');
    });
    void this.#follow(events);
  }

  get state(): TreeCacheState {
    return this.#state;
  }

  /** Whether what is kept may be older than what the ensemble has. */
  get isStale(): boolean {
    return this.#state !== 'current' || this.#client.state === 'read-only' || this.#isDenied;
  }

  /** The newest transaction that any of the znodes read so far has shown. */
  get revision(): Zxid {
    return this.#revision;
  }

  /** How many znodes are kept. */
  get size(): number {
    return this.#tree.size;
  }

  /** Resolves when the tree was read for the first time. @throws the signal's reason, or why the cache was closed */
  ready(call: CallOptions = {}): Promise<void> {
    return withinTimeout(this.#client.lifetime, `fill ${this.root}`, call, ({ signal }) => whenReady(this, signal));
  }

  /**
   * Resolves when the copy of a znode is as new as the last reply that the client got: events come before replies, so the client's own
   * writes can be read back here. While no server is connected this waits. (Servers before 3.6 have no such order for new znodes.)
   */
  caughtUp(path: string): Promise<void> {
    return whenCaughtUp(this, () => this.#reads, path);
  }

  /** Whether `caughtUp` would resolve at once. */
  isCaughtUp(path: string): boolean {
    return this.#state === 'closed' || (this.#state === 'current' && !this.#reads.isPending(path));
  }

  /** This client is creating the znode: what `written` gives needs no reading. @returns whether the cache can do without */
  expect(path: string, written: Promise<Znode | undefined>): boolean {
    if (this.#isOneShot || this.#state !== 'current') return false;
    const read = written.then((node) => node && (() => this.#put(path, node)));
    this.#reads.expect(path, read);
    return true;
  }

  /** Why the cache was closed, when it was not by its owner. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** A znode as it was last read; nothing when there is none, or none is kept. */
  get(path: string): Znode | undefined {
    return this.#tree.get(path);
  }

  /** The names of the children that are kept, sorted. */
  children(path: string): string[] {
    return [...this.#tree.names(path)].sort();
  }

  /** The paths of all znodes that are kept, in no order. */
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

  /** Ends the watch. What is kept can still be read. */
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

  /** Reads everything, from the root down. Readings from before this tell nothing any more. */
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
    // The parent of this znode may be among what the cache has missed.
    if (this.#isDenied) return this.#refill();
    this.#saw(zxid);
    if (type === 'deleted') {
      if (path === this.root) this.#aclVersion = undefined;
      this.#reads.outdate(path);
      this.#emit(this.#tree.remove(path));
    } else if (type === 'created' && this.#isOneShot) {
      // What is below it is told by its own list alone.
      this.#readDeep(path);
    } else this.#reads.ask(path);
  }

  #isKept(path: string): boolean {
    return isSameOrBelow(path, this.root) && depthBelow(this.root, path) <= this.#maxDepth;
  }

  /** Reads a znode, and its list of children where that is needed; what comes back puts both into the tree. */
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
      // It may go between the two requests; then the watch has been used up, and the next round sets another.
      const node = await this.#client.getOrUndefined(path);
      if (node !== undefined) return node;
    }
  }

  /** The names of the children. If some are kept from before, each comes with its stat where the server can send that. */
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
    // A znode of whose deletion we hear may come again; only its parent's list would tell, and the root has no parent here.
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
      // A znode that is watched by itself tells of its own changes.
      const isKnown = this.#isOneShot ? this.#tree.get(child) !== undefined : this.#tree.isUnchangedLeaf(child, stat);
      if (!isKnown) this.#readDeep(child);
    }
  }

  #readFailed(error: unknown, path: string): void {
    if (error instanceof ClientClosedError) return;
    if (error instanceof SessionExpiredError || error instanceof ConnectionLossError) {
      // The watch says `resync` when it stands again. One-shot watches say nothing, so the reading goes on by itself.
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
