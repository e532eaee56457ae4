import type { CallOptions, Client } from '@corral/client';
import { checkOptionNames } from '@corral/client/internal';
import { nodeName } from '@corral/model';
import { type Key, keyText, Listeners } from '@corral/primitives';
import { TreeCache } from '@corral/recipes';
import { onAbort } from '@corral/timing';
import { keyPlaces } from '../keys/key-index.js';
import { murmur3 } from '../keys/murmur3.js';
import { hasKey, isSameKeys, keysIn } from '../keys/shard-keys.js';
import { shardsOf } from '../keys/shards-of.js';
import type { ShardKeys } from '../model/shard-keys.js';
import type { ShardSpace } from '../model/shard-space.js';
import { stateModelOf } from '../plan/claims.js';
import type { Order } from '../protocol/group-state.js';
import { decodeDefinition, decodeOrder } from '../znodes/data.js';
import { type GroupLocation, Layout } from '../znodes/layout.js';
import type { ShardOwner } from './shard-owner.js';

/** A shard has another owner, or none. */
export interface OwnerChange {
  readonly shard: string;
  readonly owner: ShardOwner | undefined;
}

/**
 * Maps shards to their owners. Answers come from memory, which a watch keeps current. Without a connection, the map keeps its last state.
 *
 * ```ts
 * const shards = new ShardMap(client, 'indexer');
 * await shards.ready();
 * shards.ownerOf('customer-4711');
 * ```
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { ShardMap } from '@corral/sharding';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const shards = new ShardMap(client, 'indexer');
 * await shards.ready();
 * console.log(shards.ownerOf('customer-4711')); // from memory
 * await client.close();
 * ```
 */
export class ShardMap implements Disposable {
  readonly #definition: TreeCache;
  readonly #orders: TreeCache;
  readonly #owners = new ShardOwners();
  readonly #listeners = new Listeners<[shards: Iterable<string>]>();
  #shards: readonly string[] = [];
  #placeOf: (key: string) => number = () => -1;

  /** Creates the map, which begins to read at once. @throws InvalidOptionError */
  constructor(client: Client, group: string, location: GroupLocation = {}) {
    const layout = new Layout(group, checkOptionNames(location, { root: true }));
    this.#definition = new TreeCache(client, layout.definition, { maxDepth: 0, keepsData: false });
    this.#definition.onChange((change) => {
      const definition = change.type === 'removed' ? undefined : decodeDefinition(change.node.data);
      if (definition === undefined) return;
      this.#shards = shardsOf(definition.shards);
      this.#placeOf = keyPlaces(definition.shards);
      const roles = stateModelOf(definition).roles.map(({ name }) => name);
      this.#owners.define(definition.shards, roles);
    });
    this.#orders = new TreeCache(client, layout.orders, { maxDepth: 1, keepsData: false });
    this.#orders.onChange((change) => {
      if (change.path === layout.orders) return;
      const order = change.type === 'removed' ? undefined : decodeOrder(change.node.data);
      // A damaged order changes nothing.
      if (order === undefined && change.type !== 'removed') return;
      const shards = this.#owners.update(nodeName(change.path), order);
      this.#listeners.emit(shards);
    });
    this.#orders.onState(() => {
      this.#listeners.emit([]);
    });
  }

  /** Resolves when the map was read. @throws CallTimeoutError, the signal's reason, ClientClosedError */
  async ready(call?: CallOptions): Promise<void> {
    await Promise.all([this.#definition.ready(call), this.#orders.ready(call)]);
  }

  /** Whether the map may be older than what the servers have: at first, and while there is no connection. */
  get isStale(): boolean {
    return this.#orders.isStale || this.#definition.isStale;
  }

  /** The shard of a key; `undefined` if the group has no such shard, and before the map was read. */
  shardOf(key: Key): string | undefined {
    return this.#shards[this.#placeOf(keyText(key))];
  }

  /**
   * Returns the worker that owns the key, or `undefined` while there is none. With several replicas, that is the worker in the
   * highest-priority role. While the group is being resharded, it is the owner of the key's former shard, until that shard is released.
   */
  ownerOf(key: Key): ShardOwner | undefined {
    const text = keyText(key);
    return this.#owners.first[this.#placeOf(text)] ?? this.#owners.former.ownerOf(text);
  }

  /** All workers that have a shard, the highest-priority role first. */
  ownersOf(shard: string | number): readonly ShardOwner[] {
    return this.#owners.of(keyText(shard));
  }

  /** The shards of a worker. */
  shardsAt(instance: string): readonly ShardOwner[] {
    return this.#owners.at(instance);
  }

  /**
   * Yields every shard that has an owner, and then each change. Quick changes of one shard may be coalesced, but the last one is never
   * missed. The watch ends when the signal aborts, or when the map is closed.
   */
  async *watch({ signal }: Pick<CallOptions, 'signal'> = {}): AsyncIterable<OwnerChange> {
    // Pending changes are kept as a set of shards, so the backlog of a slow consumer is bounded however often they change.
    const changed = new Set(this.#owners.shards);
    let wake = (): void => undefined;
    const listener = (shards: Iterable<string>): void => {
      for (const shard of shards) changed.add(shard);
      wake();
    };
    const stopListening = this.#listeners.add(listener);
    const stop = onAbort(signal, () => wake());
    try {
      while (signal?.aborted !== true && this.#orders.state !== 'closed') {
        const [shard] = changed;
        if (shard === undefined) {
          await new Promise<void>((resolve) => (wake = resolve));
          continue;
        }
        changed.delete(shard);
        yield { shard, owner: this.#owners.of(shard)[0] };
      }
    } finally {
      stop();
      stopListening();
    }
  }

  /** Ends the watch. What is in memory can still be read. */
  close(): void {
    this.#definition.close();
    this.#orders.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** The owners of all shards, from the orders of all workers. The owner in the most wanted role is the first, and of two the later one. */
class ShardOwners {
  readonly #byShard = new Map<string, readonly ShardOwner[]>();
  readonly #byInstance = new Map<string, readonly ShardOwner[]>();
  #roles: readonly string[] = [];
  #places: ReadonlyMap<string, number> = new Map();
  #keysOf: (shard: string) => ShardKeys | undefined = () => undefined;
  /** The first owner of each shard, in the order of the group's shards. */
  first: (ShardOwner | undefined)[] = [];
  /** Those of shards as they were before the group was divided anew, or as they are already when the map does not know it yet. */
  readonly former = new FormerOwners();

  /** The shards that have an owner. */
  get shards(): Iterable<string> {
    return this.#byShard.keys();
  }

  of(shard: string): readonly ShardOwner[] {
    return this.#byShard.get(shard) ?? [];
  }

  at(instance: string): readonly ShardOwner[] {
    return this.#byInstance.get(instance) ?? [];
  }

  /** How the keys of the group are divided, and its roles, the most wanted one first. */
  define(space: ShardSpace, roles: readonly string[]): void {
    const shards = shardsOf(space);
    this.#roles = roles;
    this.#keysOf = keysIn(space);
    this.#places = new Map(shards.map((shard, place) => [shard, place]));
    this.first = shards.map(() => undefined);
    for (const [shard, owners] of this.#byShard) this.#put(shard, owners);
  }

  /** Takes over what a worker has now. Returns the shards that this is about. */
  update(instance: string, order: Order | undefined): Set<string> {
    const before = new Map(this.at(instance).map((owner) => [owner.shard, owner]));
    const after: ShardOwner[] = [];
    const changed = new Set(before.keys());
    for (const [shard, { epoch, keys, role }] of order?.holdings ?? []) {
      const known = before.get(shard);
      if (known?.epoch === epoch) changed.delete(shard);
      else changed.add(shard);
      after.push(known?.epoch === epoch ? known : { instance, shard, keys, role, epoch });
    }
    if (after.length === 0) this.#byInstance.delete(instance);
    else this.#byInstance.set(instance, after);
    const added = new Map(after.map((owner) => [owner.shard, owner]));
    for (const shard of changed) {
      const others = this.of(shard).filter((owner) => owner.instance !== instance);
      const own = added.get(shard);
      this.#put(shard, own === undefined ? others : [...others, own]);
    }
    return changed;
  }

  #put(shard: string, owners: readonly ShardOwner[]): void {
    const sorted = [...owners].sort(
      (a, b) => this.#roles.indexOf(a.role) - this.#roles.indexOf(b.role) || b.epoch - a.epoch,
    );
    if (sorted.length === 0) this.#byShard.delete(shard);
    else this.#byShard.set(shard, sorted);
    const [first] = sorted;
    const isCurrent = first !== undefined && isSameKeys(first.keys, this.#keysOf(shard));
    this.former.set(shard, isCurrent ? undefined : first);
    const place = this.#places.get(shard);
    if (place !== undefined) this.first[place] = isCurrent ? first : undefined;
  }
}

/** Owners of shards that have other keys than the shards of the group now, while it is divided anew. */
export class FormerOwners {
  readonly #owners = new Map<string, ShardOwner>();
  /** Of shards that have keys by their hash: the owners by the number of shards, then by shard. Made when it is needed. */
  #hashed: ReadonlyMap<number, ReadonlyMap<number, ShardOwner>> | undefined;

  set(shard: string, owner: ShardOwner | undefined): void {
    if (owner !== undefined) this.#owners.set(shard, owner);
    else if (!this.#owners.delete(shard)) return;
    this.#hashed = undefined;
  }

  ownerOf(key: string): ShardOwner | undefined {
    if (this.#owners.size === 0) return undefined;
    this.#hashed ??= this.#byHash();
    if (this.#hashed.size > 0) {
      const hash = murmur3(key);
      for (const [count, owners] of this.#hashed) {
        const owner = owners.get(hash % count);
        if (owner !== undefined) return owner;
      }
      return undefined;
    }
    // There are few: ranges are split and merged one at a time.
    for (const [shard, owner] of this.#owners) if (hasKey(shard, owner.keys, key)) return owner;
    return undefined;
  }

  #byHash(): Map<number, Map<number, ShardOwner>> {
    const counts = new Map<number, Map<number, ShardOwner>>();
    for (const [shard, owner] of this.#owners) {
      if (owner.keys.kind !== 'hashed') continue;
      const { count } = owner.keys;
      const owners = counts.get(count) ?? new Map<number, ShardOwner>();
      counts.set(count, owners.set(Number(shard), owner));
    }
    return counts;
  }
}
