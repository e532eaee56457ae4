import type { CallOptions } from '@corral/client';
import { type Key, keyText } from '@corral/primitives';
import { keyIndex, type ShardKeys, type ShardOwner } from '@corral/sharding';
import { FormerOwners, keysIn } from '@corral/sharding/internal';
import { AsyncQueue, linkSignals } from '@corral/timing';
import { isProblem } from '../../contract/problem.js';
import type { OwnerChanges, OwnerMap } from '../../contract/sharding/responses.js';
import { FirstState } from './first-state.js';
import { follow, type RoleContext } from './retries.js';

/** Maps keys to the owners of their shards, as the library's `ShardMap` does, from the watch of a platform. */
export class WatchedOwners {
  readonly #end = new AbortController();
  readonly #first: FirstState;
  readonly #current = new Map<string, ShardOwner>();
  /** A reader only needs to know that something has changed, so unread changes are merged. */
  readonly #changes = new AsyncQueue<true>({});
  #former = new FormerOwners();
  #shardOf: (key: string) => string | undefined = () => undefined;
  #keysOf: (shard: string) => ShardKeys | undefined = () => undefined;

  constructor(context: RoleContext, group: string) {
    this.#first = new FirstState(context.connection.clock, `owners of ${group}`);
    void this.#watch(context, group);
  }

  ready(call?: CallOptions): Promise<void> {
    return this.#first.wait(call);
  }

  ownerOf(key: Key): ShardOwner | undefined {
    const text = keyText(key);
    const shard = this.#shardOf(text);
    return (shard === undefined ? undefined : this.#current.get(shard)) ?? this.#former.ownerOf(text);
  }

  /** Yields after each change, to one reader. */
  async *watch(): AsyncIterable<unknown> {
    while ((await this.#changes.next()).done !== true) yield;
  }

  close(): void {
    this.#end.abort();
  }

  async #watch(context: RoleContext, group: string): Promise<void> {
    const { signal } = linkSignals(context.closed, this.#end.signal);
    const onError = (error: Error): void => {
      // A group that does not exist yet has no owners, and its first worker may create it at any time.
      if (isProblem(error, 'not-found')) this.#first.arrive();
      else if (!context.connection.reachability.isOutage(error)) this.#first.refuse(error);
    };
    const events = follow<OwnerChanges | OwnerMap>(context, { kind: 'shards', request: { group }, signal, onError });
    for await (const { data, isRepeated } of events) if (!isRepeated) this.#apply(data);
    this.#first.refuse(signal.reason as Error);
    this.#changes.end();
  }

  #apply(update: OwnerChanges | OwnerMap): void {
    if ('keys' in update) {
      this.#current.clear();
      this.#former = new FormerOwners();
      this.#shardOf = keyIndex(update.keys);
      this.#keysOf = keysIn(update.keys);
    }
    for (const { owners, shard } of update.shards) {
      const [first] = owners;
      const owner = first && { ...first, shard, keys: first.keys ?? this.#keysOf(shard)! };
      // An owner has keys of its own only if the group was divided anew, and it has not released the former shard yet.
      const isFormer = first?.keys !== undefined;
      this.#former.set(shard, isFormer ? owner : undefined);
      if (owner === undefined || isFormer) this.#current.delete(shard);
      else this.#current.set(shard, owner);
    }
    this.#first.arrive();
    this.#changes.push(true);
  }
}
