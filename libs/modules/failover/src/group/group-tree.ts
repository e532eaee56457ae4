import type { Client, FencedCallOptions } from '@corral/client';
import type { SessionId } from '@corral/primitives';
import { TreeCache } from '@corral/recipes';
import { isOvertaken } from '@corral/recipes/internal';
import { unlessAborted } from '@corral/timing';
import type { Layout } from './layout.js';

/** The parts of a znode that the rules of a group depend on. */
export interface GroupZnode {
  readonly data: Buffer;
  readonly stat: {
    readonly czxid: number;
    readonly ctimeMs: number;
    readonly mtimeMs: number;
    readonly version: number;
    /** Only a process with a session is told the owner. */
    readonly ephemeralOwner?: SessionId;
  };
}

/** A listener gets the change of a single znode, or nothing if only the state of the tree has changed. */
export type TreeListener = (change?: { readonly path: string; readonly znode: GroupZnode | undefined }) => void;

/** The znodes of one group, kept current by a session or through platforms. What it shows never goes back in time. */
export interface GroupTree {
  readonly isStale: boolean;
  /** Whether the group was read at least once. */
  readonly isFilled: boolean;
  /** Why the tree ended, unless its owner has closed it. */
  readonly failure: Error | undefined;
  get(path: string): GroupZnode | undefined;
  children(path: string): readonly string[];
  onChange(listener: TreeListener): void;
  /** Resolves when the tree has everything that was acknowledged to any client before the call. */
  refresh(signal: AbortSignal | undefined): Promise<void>;
  /** Writes the record if it has this version, or without a version if it does not exist, and says whether it did. @throws FencedError */
  writeRecord(data: string, version: number | undefined, options: FencedCallOptions): Promise<boolean>;
  close(): void;
}

/** The znodes of a group, as a client of the ensemble watches them. */
export class SessionTree implements GroupTree {
  readonly #client: Client;
  readonly #layout: Layout;
  readonly #cache: TreeCache;
  #isFilled = false;

  constructor(client: Client, layout: Layout) {
    this.#client = client;
    this.#layout = layout;
    this.#cache = new TreeCache(client, layout.group);
    this.#cache.onState((state) => {
      this.#isFilled ||= state === 'current';
    });
  }

  get isStale(): boolean {
    return this.#cache.isStale;
  }

  get isFilled(): boolean {
    return this.#isFilled;
  }

  get failure(): Error | undefined {
    return this.#cache.failure;
  }

  get(path: string): GroupZnode | undefined {
    return this.#cache.get(path);
  }

  children(path: string): readonly string[] {
    return this.#cache.children(path);
  }

  onChange(listener: TreeListener): void {
    this.#cache.onChange((change) => {
      listener({ path: change.path, znode: change.type === 'removed' ? undefined : change.node });
    });
    this.#cache.onState(() => listener());
  }

  async refresh(signal: AbortSignal | undefined): Promise<void> {
    const { group, record } = this.#layout;
    await this.#cache.ready({ signal });
    await this.#client.sync(group, { signal });
    // Watch events arrive before the reply to the sync. One turn later, the cache has requested the changed znodes. Replies come in order,
    // so the cache has them when the reply to `exists` arrives.
    await new Promise<void>((resolve) => this.#client.lifetime.timers.defer(resolve));
    await this.#client.exists(group, { signal });
    await unlessAborted(this.#cache.caughtUp(record), signal);
  }

  writeRecord(data: string, version: number | undefined, options: FencedCallOptions): Promise<boolean> {
    return writeUnlessChanged(this.#client, this.#layout.record, { data, version }, options);
  }

  close(): void {
    this.#cache.close();
  }
}

/** Sets a znode that has this version, or creates it if no version is given. Resolves with `false` if another client was faster. */
export async function writeUnlessChanged(
  client: Client,
  path: string,
  { data, version }: { readonly data: string; readonly version: number | undefined },
  options: FencedCallOptions,
): Promise<boolean> {
  try {
    if (version === undefined) await client.create(path, data, { ...options, createParents: true });
    else await client.set(path, data, { ...options, version });
    return true;
  } catch (error) {
    if (!isOvertaken(error)) throw error;
    return false;
  }
}
