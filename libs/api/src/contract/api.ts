import type { ConfigApi } from './config/config.js';
import type { CoordinationApi } from './coordination/coordination.js';
import type { FailoverApi } from './failover/failover.js';
import type { RegistryApi } from './registry/registry.js';
import type { ShardingApi } from './sharding/sharding.js';

/** Corral's operations. `directApi` and `remoteApi` give the same result, or the same `ProblemError`, for the same request. */
export interface Api {
  readonly registry: RegistryApi;
  readonly config: ConfigApi;
  readonly failover: FailoverApi;
  readonly sharding: ShardingApi;
  readonly coordination: CoordinationApi;
  /** Ends its registrations, holds and subscriptions, and writes the journal. The client that it was made with stays open. */
  close(): Promise<void>;
}
