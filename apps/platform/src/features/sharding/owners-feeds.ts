import { type KeyOwner, ProblemError, type ShardOwnersView } from '@corral/api';
import { keyOwnerIn, ownerViewOf } from '@corral/api/internal';
import type { Client } from '@corral/client';
import { keyIndex, ShardMap, type ShardSpace } from '@corral/sharding';
import { decodeDefinition, isSameKeys, keysIn, Layout, shardsOf } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { createHash } from 'node:crypto';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { DeltaFeed } from '../../core/feeds/delta-feed.js';
import { type DrivenFeed, RefreshedFeeds } from '../../core/feeds/refreshed-feeds.js';

/** Hand-offs of many workers at once are told as one change. */
const COALESCE_MS = 20;
const REVISION_LENGTH = 16;

/** Who has which shard of a group. */
class OwnersFeed extends DeltaFeed implements DrivenFeed {
  readonly #client: Client;
  readonly #group: string;
  readonly #layout: Layout;
  readonly #map: ShardMap;
  readonly #abort = new AbortController();
  readonly #changed = new Set<string>();
  /** Also those that the group had before it was divided anew. */
  readonly #owned = new Set<string>();
  #keys: ShardSpace | undefined;
  #shardOf: (key: string) => string | undefined = () => undefined;
  /** The keys and all shards, as JSON. */
  #text = '';
  #flush: unknown;

  constructor(client: Client, group: string) {
    super();
    this.#client = client;
    this.#group = group;
    this.#layout = new Layout(group);
    this.#map = new ShardMap(client, group);
  }

  async drive(): Promise<void> {
    try {
      await Promise.all([this.#followOwners(), this.#followKeys(), this.#followGroup()]);
      this.end(new DOMException('the watch has ended', 'AbortError'));
    } catch (error) {
      this.close();
      this.end(error);
    }
  }

  async refresh(): Promise<void> {
    if (this.full !== undefined) return;
    const { signal } = this.#abort;
    const [definition] = await Promise.all([
      this.#client.getOrUndefined(this.#layout.definition, { signal }),
      this.#map.ready({ signal }),
    ]);
    const keys = definition && decodeDefinition(definition.data)?.shards;
    if (this.#keys === undefined && keys !== undefined) this.#divide(keys);
    if (this.#keys !== undefined) this.#putAll();
  }

  /** @throws ProblemError not-found */
  throwIfMissing(): void {
    if (this.#keys === undefined) throw missing(this.#group);
  }

  /** The shard of a key. @throws ProblemError not-found */
  find(key: string): KeyOwner {
    this.throwIfMissing();
    return keyOwnerIn(this.#map, this.#group, key, this.#shardOf(key));
  }

  close(): void {
    this.#abort.abort();
    this.#client.lifetime.timers.clearTimeout(this.#flush);
    this.#map.close();
  }

  protected textOf(revision: string): string {
    return `{"group":${JSON.stringify(this.#group)},"revision":"${revision}",${this.#text}}`;
  }

  async #followOwners(): Promise<void> {
    for await (const { owner, shard } of this.#map.watch({ signal: this.#abort.signal })) {
      if (owner === undefined) this.#owned.delete(shard);
      else this.#owned.add(shard);
      this.#changed.add(shard);
      this.#flush ??= this.#client.lifetime.timers.setTimeout(() => this.#putChanges(), COALESCE_MS);
    }
  }

  async #followKeys(): Promise<void> {
    for await (const znode of this.#client.watchData(this.#layout.definition, { signal: this.#abort.signal })) {
      // A damaged definition changes nothing.
      const keys = znode && decodeDefinition(znode.data)?.shards;
      if (keys === undefined || JSON.stringify(keys) === JSON.stringify(this.#keys)) continue;
      this.#divide(keys);
      if (this.full !== undefined) this.#putAll();
    }
  }

  /** The next caller gets a new feed when the group was deleted. */
  async #followGroup(): Promise<void> {
    let isThere = false;
    for await (const znode of this.#client.watchData(this.#layout.root, { signal: this.#abort.signal })) {
      if (isThere && znode === undefined) throw missing(this.#group);
      isThere = znode !== undefined;
    }
  }

  #divide(keys: ShardSpace): void {
    this.#keys = keys;
    this.#shardOf = keyIndex(keys);
  }

  #putAll(): void {
    this.put(this.#read());
  }

  #putChanges(): void {
    this.#flush = undefined;
    const shards = [...this.#changed].map((shard) => this.#ownersOf(shard));
    this.#changed.clear();
    // The first state is put when it is complete.
    if (this.full === undefined) return;
    const revision = this.#read();
    this.put(revision, () => JSON.stringify({ group: this.#group, revision, shards }));
  }

  /** Takes over what the map has now, and gives its revision. */
  #read(): string {
    const keys = this.#keys;
    const names = new Set([...(keys === undefined ? [] : shardsOf(keys)), ...this.#owned]);
    const shards = [...names].map((shard) => this.#ownersOf(shard));
    this.#text = `"keys":${JSON.stringify(keys)},"shards":${JSON.stringify(shards)}`;
    return createHash('sha256').update(this.#text).digest('hex').slice(0, REVISION_LENGTH);
  }

  #ownersOf(shard: string): ShardOwnersView {
    const keys = this.#keys && keysIn(this.#keys)(shard);
    const owners = this.#map
      .ownersOf(shard)
      .map((owner) =>
        isSameKeys(owner.keys, keys) ? ownerViewOf(owner) : { ...ownerViewOf(owner), keys: owner.keys },
      );
    return { shard, owners };
  }
}

function missing(group: string): ProblemError {
  return new ProblemError('not-found', `there is no group of shards ${group}: create it first`);
}

/** The groups whose owners clients of this platform read or watch. */
@Injectable()
export class OwnersFeeds extends RefreshedFeeds<OwnersFeed> {
  constructor(ensemble: Ensemble) {
    super(ensemble, (group) => new OwnersFeed(ensemble.client, group));
  }
}
