import type { AssignedShard, WorkerAssignment, WorkerLease } from '@corral/api';
import { list, part, record, text, whole } from '../../../core/openapi/schema.js';
import type { EventKind } from '../../../transport/http/openapi/response.decorators.js';
import { leaseFields } from '../../coordination/dto/lease-response.dto.js';
import { roleName, shardKeys, shardName } from './group-response.dto.js';

const shards = list(
  'All shards that the worker is to have. One with another epoch than before ends first, and begins anew',
  part<AssignedShard>('A shard', {
    shard: shardName,
    role: roleName,
    epoch: whole('The fencing token; it grows from owner to owner', { example: 4_294_967_310 }),
    keys: shardKeys,
  }),
);

export const workerLease = record<WorkerLease>('ShardWorkerLease', 'What the worker is to have, and for how long', {
  ...leaseFields,
  revision: text('Goes with the next report'),
  shards,
});

const workerAssignment = record<WorkerAssignment>('ShardAssignment', 'What the worker is to have', {
  revision: text('Names this assignment; a report takes that of the last report'),
  shards,
});

/** What a watch of an assignment sends. */
export const assignmentEvents: readonly EventKind[] = [
  { event: 'full', description: 'All shards that the worker is to have', data: workerAssignment },
];
