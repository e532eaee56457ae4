import type { KeyOwner, OwnerChanges, OwnerMap, OwnerView, ShardOwnersView } from '@corral/api';
import { list, optional, part, record, text, whole } from '../../../core/openapi/schema.js';
import type { EventKind } from '../../../transport/http/openapi/response.decorators.js';
import { roleName, shardKeys, shardName, shardSpace, workerId } from './group-response.dto.js';

const owners = list(
  'The workers that have the shard, the most wanted role first; none while it is on its way. While a group is divided anew, `keys` are those that a worker still has',
  part<OwnerView>('A worker', {
    instance: workerId,
    role: roleName,
    epoch: whole('The fencing token; it grows from owner to owner', { example: 4_294_967_310 }),
    keys: optional(shardKeys),
  }),
);

const changes = {
  group: text('The group', { example: 'indexer' }),
  revision: text('Revision, valid on every platform'),
  shards: list('Shards with their owners', part<ShardOwnersView>('A shard', { shard: shardName, owners })),
};

export const ownerMap = record<OwnerMap>('ShardOwners', 'Who has which shard', { ...changes, keys: shardSpace });

const ownerChanges = record<OwnerChanges>('ShardOwnerChanges', 'Shards with other owners than before', changes);

/** What a watch of the owners sends. */
export const ownerEvents: readonly EventKind[] = [
  { event: 'full', description: 'All shards', data: ownerMap },
  { event: 'delta', description: 'The shards that have other owners now', data: ownerChanges },
];

export const keyOwner = record<KeyOwner>('ShardOfKey', 'Get the shard and owner of a key', {
  key: text('The key', { example: 'customer-4711' }),
  shard: shardName,
  owners,
});
