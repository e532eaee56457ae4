import type { OwnerChanges, OwnerMap } from '@corral/api';
import {
  type CachedRead,
  type Feature,
  LongPollQuery,
  type ShardGroupRef,
  type Stream,
  theShardGroup,
  ZNODE_NAME,
} from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { OwnersFeeds } from './owners-feeds.js';

export interface OwnerOperations {
  readonly get: CachedRead<ShardGroupRef & LongPollQuery, OwnerMap>;
  readonly watch: Stream<ShardGroupRef & LongPollQuery, OwnerMap | OwnerChanges>;
}

export const SHARD_OWNERS: Feature<OwnerOperations> = {
  name: 'shardOwners',
  tag: 'sharding',
  grpcService: 'corral.sharding.v1.Sharding',
  names: { group: ZNODE_NAME },
  operations: {
    get: {
      id: 'getShardOwners',
      summary: 'Get the owners of all shards; with index, long-poll for a change',
      http: 'GET /v1/sharding/{group}/owners',
      grpc: 'GetOwners',
      input: LongPollQuery,
      answer: 'state',
      role: 'reader',
      on: theShardGroup,
    },
    watch: {
      id: 'watchShardOwners',
      summary: 'Server-sent events: all owners, then every change',
      http: 'GET /v1/sharding/{group}/owners/watch',
      input: LongPollQuery,
      events: ['full', 'delta'],
      role: 'reader',
      on: theShardGroup,
    },
  },
};

/** Tells who has which shard, for programs that send each message to the owner of its key. */
@Injectable()
export class OwnersService extends ApiService<OwnerOperations> {
  protected readonly operations: Served<OwnerOperations> = {
    get: ({ group }, _served, wait) =>
      this.feeds.during(group, async (feed) => {
        feed.throwIfMissing();
        await wait?.(feed);
        return { event: feed.full!, isCurrent: this.ensemble.isConnected };
      }),
    watch: ({ group }, _served, { follow }) =>
      this.feeds.during(group, (feed) => {
        feed.throwIfMissing();
        return follow(feed);
      }),
  };

  constructor(
    ensemble: Ensemble,
    private readonly feeds: OwnersFeeds,
  ) {
    super(SHARD_OWNERS, ensemble);
  }
}
