import type { Plan, ShardKeys, ShardOwner, ShardSpace } from '@corral/sharding';
import type { HeldLease } from '../coordination/responses.js';

/** Which groups there are. */
export interface ShardGroupList {
  readonly groups: readonly string[];
}

/** Whether a request has created a group. */
export interface CreatedGroup {
  /** False if the group existed; it is then unchanged. */
  readonly created: boolean;
}

/** What a change does. */
export type PlanView = Omit<Plan, 'assignment'>;

/** The owners of one shard. */
export interface ShardOwnersView {
  readonly shard: string;
  /** The most wanted role first; empty during a handoff. */
  readonly owners: readonly OwnerView[];
}

/** Who has a shard. */
export interface OwnerView extends Pick<ShardOwner, 'instance' | 'role' | 'epoch'> {
  /** If the shard has others now. */
  readonly keys?: ShardKeys;
}

/** Some shards of a group. */
export interface OwnerChanges {
  readonly group: string;
  readonly revision: string;
  readonly shards: readonly ShardOwnersView[];
}

/** All shards of a group. */
export interface OwnerMap extends OwnerChanges {
  readonly keys: ShardSpace;
}

/** The shard of a key. */
export interface KeyOwner extends ShardOwnersView {
  readonly key: string;
}

/** A shard that a worker is to have. */
export interface AssignedShard {
  readonly shard: string;
  readonly role: string;
  /** The fencing token; it grows from owner to owner. */
  readonly epoch: number;
  readonly keys: ShardKeys;
}

/** What a worker is to have. */
export interface WorkerAssignment {
  /** Identifies this assignment; the next report sends it back. */
  readonly revision: string;
  /** All shards that the worker should have. A shard whose epoch changed is stopped and started again. */
  readonly shards: readonly AssignedShard[];
}

/** The same, and how long it may. */
export interface WorkerLease extends HeldLease, WorkerAssignment {}
