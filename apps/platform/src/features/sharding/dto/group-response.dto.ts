import type { CreatedGroup, PlanView, ShardGroupList } from '@corral/api';
import type {
  GroupDefinition,
  GroupStatus,
  HandoffLimits,
  KeyRange,
  LoadChange,
  Move,
  Pin,
  Plan,
  Replica,
  ShardKeys,
  ShardSpace,
  Shortage,
  StateModel,
  StateModelName,
  WorkerStatus,
} from '@corral/sharding';
import {
  anything,
  choice,
  either,
  flag,
  list,
  map,
  number,
  optional,
  part,
  record,
  type Schema,
  text,
  timeMs,
  whole,
} from '../../../core/openapi/schema.js';

export const shardName = text('The shard', { example: '7' });
export const workerId = text('The worker', { example: 'worker-2' });
export const roleName = text('What the worker is for it: a role of the state model', { example: 'online' });

type Space<Kind extends ShardSpace['kind']> = Extract<ShardSpace, { readonly kind: Kind }>;

export const shardSpace: Schema<ShardSpace> = either<[Space<'hashed'>, Space<'named'>, Space<'ranges'>]>(
  part<Space<'hashed'>>('The shard of a key is murmur3(key) % count', {
    kind: choice('', { hashed: '' }),
    count: whole('How many shards: 0 to count - 1', { example: 64 }),
  }),
  part<Space<'named'>>('A key is the name of its shard', {
    kind: choice('', { named: '' }),
    names: list('The shards', shardName),
  }),
  part<Space<'ranges'>>('The shard of a key is the last one that does not begin after it, by UTF-8 bytes', {
    kind: choice('', { ranges: '' }),
    ranges: list(
      'In the order of their keys',
      part<KeyRange>('A range', {
        shard: shardName,
        from: text('Its lowest key', { example: 'g' }),
        parents: optional(list('The shards that had these keys before', shardName)),
      }),
    ),
    nextNumber: whole('The name of the next shard'),
  }),
);

type Keys<Kind extends ShardKeys['kind']> = Extract<ShardKeys, { readonly kind: Kind }>;

export const shardKeys: Schema<ShardKeys> = either<[Keys<'hashed'>, Keys<'named'>, Keys<'range'>]>(
  part<Keys<'hashed'>>('Those for which murmur3(key) % count is the number of the shard', {
    kind: choice('', { hashed: '' }),
    count: whole('How many shards there are', { example: 64 }),
  }),
  part<Keys<'named'>>('The name of the shard', { kind: choice('', { named: '' }) }),
  part<Keys<'range'>>('A range, by the order of UTF-8 bytes', {
    kind: choice('', { range: '' }),
    from: text('The lowest key', { example: 'g' }),
    to: optional(text('The lowest key behind it', { example: 'n' })),
  }),
);

const amounts = (description: string): Schema<Readonly<Record<string, number>>> => map(description, number('Amount'));

const definition = part<GroupDefinition>('What is divided, and how', {
  shards: shardSpace,
  replicas: whole('How many workers have each shard', { example: 1 }),
  stateModel: either<[StateModelName, StateModel]>(
    choice('By name', { OnlineOffline: '', LeaderStandby: '', MasterSlave: '' }),
    anything('Roles and transitions of its own', { type: 'object' }),
  ),
  strategy: choice('How shards are divided', { even: '', rendezvous: '', 'bounded-hash': '' }),
  tags: list('Only workers with all of these have shards', text('A tag')),
  needs: amounts('What a replica takes of the capacities of its worker'),
  shardNeeds: map('The same for single shards', amounts('Of one shard')),
  loadTolerance: number('By which part of its share the load of a worker may differ', { example: 0.1 }),
  patienceMs: whole('How long a worker that is away keeps its shards', { example: 30_000 }),
  lostWorkersMax: number('When a larger part of all workers vanishes at once, nothing moves', { example: 0.5 }),
  handoffs: part<HandoffLimits>('How many shards may be on their way at once', {
    total: whole('In the whole group'),
    perWorker: whole('Of one worker'),
    perZone: whole('Of one zone'),
  }),
});

const worker = part<WorkerStatus>('A worker', {
  id: workerId,
  zone: optional(text('Failure domain')),
  weight: optional(number('Relative share of the load. Default: 1')),
  tags: optional(list('For groups whose shards need some', text('A tag'))),
  capacities: optional(amounts('What it has for its shards')),
  isDraining: optional(flag('Whether its shards move to others')),
  awaySinceMs: optional(timeMs('When it vanished; missing while it is there')),
  shardCount: whole('How many shards it has now', { example: 8 }),
  problems: map('Why a shard is not served as it should, by shard', text('An error, as a problem document')),
});

const shortage = part<Shortage>('A shard with too few replicas', {
  shard: shardName,
  missing: whole('How many are missing', { example: 1 }),
  reason: choice('Reason', { workers: 'there are too few', capacity: 'they have no room' }),
});

const maintenance = part<NonNullable<Plan['maintenance']>>('Nothing moves until enough workers are back', {
  lostWorkers: list('Those that vanished', workerId),
});

export const shardGroupStatus = record<GroupStatus>('ShardGroup', 'A group of shards', {
  group: text('Its name', { example: 'indexer' }),
  definition,
  isPaused: flag('Whether workers keep the shards that they have'),
  pins: list(
    'What operators have decided',
    part<Pin>('A worker for a shard', { shard: shardName, worker: workerId, role: optional(roleName) }),
  ),
  workers: list('By id', worker),
  unserved: list('Shards that no worker serves', shardName),
  movingCount: whole('How many shards are not where they are to be yet'),
  shortages: list('Shards with too few replicas', shortage),
  maintenance: optional(maintenance),
});

const replica = (description: string): Schema<Replica> =>
  part<Replica>(description, { worker: workerId, role: roleName });

export const shardPlan = record<PlanView>('ShardPlan', 'What a change does', {
  hash: text('Names the plan, to apply it'),
  moves: list(
    'Every replica that changes',
    part<Move>('A replica', {
      shard: shardName,
      from: optional(replica('Where it was; missing if it is new')),
      to: optional(replica('Where it goes; missing if it ends')),
    }),
  ),
  loads: list(
    'By the id of the worker, in units of an average shard',
    part<LoadChange>('The load of a worker', {
      worker: workerId,
      before: number('Now'),
      after: number('Afterwards'),
      share: number('If the load were divided by weight alone'),
    }),
  ),
  shortages: list('Shards with too few replicas', shortage),
  maintenance: optional(maintenance),
  expiresAtMs: optional(timeMs('When it may be another one, though nothing else has changed')),
});

export const shardGroupList = record<ShardGroupList>('ShardGroupList', 'Groups of shards that you may read', {
  groups: list('Their names', text('A group', { example: 'indexer' })),
});

export const createdGroup = record<CreatedGroup>('CreatedShardGroup', 'Whether the request has created the group', {
  created: flag('false: it existed, and stays as it is'),
});
