import type { CallOptions, Client } from '@corral/client';
import { checkOptionNames, SIGNAL_OPTION, withinTimeout } from '@corral/client/internal';
import { childPath, nodeName } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import { onAbort, unlessAborted } from '@corral/timing';
import { checkPlace } from '../check-path.js';
import { type Codec, InvalidValueError, ZnodeCodec } from '../shared-value/codec.js';
import type { TreeChange } from '../tree-cache/cached-tree.js';
import { TreeCache } from '../tree-cache/tree-cache.js';

export interface CollectionOptions<V> {
  /** The codec of the values. Default: JSON, without validation. */
  readonly codec?: Codec<V>;
  /**
   * Called when the codec rejects the data of a znode. The last valid value stays in force, and an entry that was never valid is left out.
   */
  readonly onInvalid?: (error: InvalidValueError) => void;
}

const COLLECTION_OPTIONS: OptionNames<CollectionOptions<unknown>> = { codec: true, onInvalid: true };

/** What happened to one value. */
export type CollectionChange<V> =
  | { readonly type: 'added'; readonly key: string; readonly value: V }
  | { readonly type: 'updated'; readonly key: string; readonly value: V; readonly previous: V }
  | { readonly type: 'removed'; readonly key: string; readonly previous: V };

/**
 * Values that several processes share, each in a znode of its own. Reads come from a copy in memory that is kept current; a write resolves when the copy
 * has it. Without a connection, the copy stays as it is.
 */
export abstract class SharedCollection<V> implements Disposable {
  readonly path: string;
  protected readonly client: Client;
  /** By the name of the znode. */
  protected readonly values = new Map<string, V>();
  readonly #cache: TreeCache;
  protected readonly codec: ZnodeCodec<V>;
  readonly #onInvalid: (error: InvalidValueError) => void;

  /** Starts loading immediately. @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: CollectionOptions<V> = {}) {
    const { codec, onInvalid = () => undefined } = checkOptionNames(options, COLLECTION_OPTIONS);
    this.path = checkPlace(client, path);
    this.client = client;
    this.codec = new ZnodeCodec(codec);
    this.#onInvalid = onInvalid;
    this.#cache = new TreeCache(client, path, { maxDepth: 1 });
    this.#cache.onChange((change) => {
      if (change.path !== path) this.#apply(change);
    });
  }

  /** The key that a znode stands for. Throws if the name is not one of this collection. */
  protected abstract keyOf(name: string): string;

  /** How many values there are. */
  get size(): number {
    return this.values.size;
  }

  /** Whether the copy may be older than what the servers have: at first, and while there is no connection. */
  get isStale(): boolean {
    return this.#cache.isStale;
  }

  /** Resolves when the copy is loaded. @throws CallTimeoutError, the signal's reason, ClientClosedError */
  ready(call?: CallOptions): Promise<void> {
    return this.#cache.ready(call);
  }

  /**
   * Yields every value as `added`, and then each change, across reconnects and sessions. Quick changes of one value may be coalesced, but
   * the last is never missed. The loop ends when the signal aborts or the collection is closed.
   */
  async *changes(options: Pick<CallOptions, 'signal'> = {}): AsyncIterable<CollectionChange<V>> {
    const { signal } = checkOptionNames(options, SIGNAL_OPTION);
    const known = new Map<string, V>();
    // What a slow consumer has not seen is a set of names, however often they change.
    const changed = new Set(this.values.keys());
    let wake = (): void => undefined;
    const stops = [
      this.#cache.onChange(({ path }) => {
        changed.add(nodeName(path));
        wake();
      }),
      this.#cache.onState(() => {
        wake();
      }),
      onAbort(signal, () => {
        wake();
      }),
    ];
    try {
      while (signal?.aborted !== true && this.#cache.state !== 'closed') {
        const [name] = changed;
        if (name === undefined) {
          await new Promise<void>((resolve) => (wake = resolve));
          continue;
        }
        changed.delete(name);
        const change = this.#compare(name, known.get(name));
        if (change === undefined) continue;
        if (change.type === 'removed') known.delete(name);
        else known.set(name, change.value);
        yield change;
      }
    } finally {
      for (const stop of stops) stop();
    }
  }

  /** Ends the watch. What is in memory can still be read. */
  close(): void {
    this.#cache.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Writes, and waits until the copy has what was written. `write` gets the path for this name, and resolves with that of the znode. */
  protected write(
    name: string,
    call: CallOptions,
    write: (path: string, call: CallOptions) => Promise<string>,
  ): Promise<string> {
    const path = childPath(this.path, name);
    return withinTimeout(this.client.lifetime, `write ${path}`, call, async (limited) => {
      const written = await write(path, limited);
      await unlessAborted(this.#cache.caughtUp(written), limited.signal);
      return written;
    });
  }

  #compare(name: string, previous: V | undefined): CollectionChange<V> | undefined {
    const value = this.values.get(name);
    const key = this.keyOf(name);
    if (value === previous) return undefined;
    if (value === undefined) return { type: 'removed', key, previous: previous! };
    return previous === undefined ? { type: 'added', key, value } : { type: 'updated', key, value, previous };
  }

  #apply(change: TreeChange): void {
    const name = nodeName(change.path);
    if (change.type === 'removed') {
      this.values.delete(name);
      return;
    }
    try {
      this.keyOf(name);
      this.values.set(name, this.codec.decode(change.path, change.node.data));
    } catch (error) {
      this.#onInvalid(error instanceof InvalidValueError ? error : new InvalidValueError(change.path, error));
    }
  }
}
