// Generated from corral/sharding/v1/sharding.proto by config/tooling/proto-types.js. Do not edit.

export interface AssignedShard {
  shard?: string;
  role?: string;
  epoch?: number;
  keys?: ShardKeys | null;
}

export interface Assignment {
  revision?: string;
  shards?: readonly AssignedShard[];
}

export interface CreateResponse {
  created?: boolean;
}

export interface Fence {
  path?: string;
  token?: number;
}

export interface GroupList {
  groups?: readonly string[];
}

export interface GroupStatus {
  group?: string;
  isPaused?: boolean;
  workers?: readonly WorkerStatus[];
  unserved?: readonly string[];
  movingCount?: number;
}

export interface KeyOwner {
  key?: string;
  shard?: string;
  owners?: readonly Owner[];
}

export interface Keys {
  kind?: string;
  count?: number;
  ranges?: readonly Range[];
}

export type LeaveResponse = Record<string, never>;

export interface Move {
  shard?: string;
  from?: Replica | null;
  to?: Replica | null;
}

export interface Owner {
  instance?: string;
  role?: string;
  epoch?: number;
  keys?: ShardKeys | null;
}

export interface Owners {
  group?: string;
  revision?: string;
  keys?: Keys | null;
  shards?: readonly ShardOwners[];
}

export interface OwnersUpdate {
  full?: Owners | null;
  changes?: Owners | null;
  update?: 'full' | 'changes';
}

export interface Range {
  shard?: string;
  from?: string;
}

export interface Replica {
  worker?: string;
  role?: string;
}

export interface ShardKeys {
  kind?: string;
  count?: number;
  from?: string;
  to?: string;
}

export interface ShardOwners {
  shard?: string;
  owners?: readonly Owner[];
}

export interface ShardPlan {
  hash?: string;
  moves?: readonly Move[];
}

export interface WorkerLease {
  leaseId?: string;
  ttlMs?: number;
  heartbeatEveryMs?: number;
  expiresAtMs?: number;
  fence?: Fence | null;
  revision?: string;
  shards?: readonly AssignedShard[];
}

export interface WorkerStatus {
  id?: string;
  zone?: string;
  shardCount?: number;
  problems?: { [key: string]: string };
}
