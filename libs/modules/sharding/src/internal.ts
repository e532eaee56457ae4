/** These exports are for Corral's own packages, and may change in any release. */

export { deleteGroup } from './group/delete-group.js';
export { GroupInUseError } from './group/errors.js';
export { differingOptions, growthTo } from './group/shard-group.js';
export { isSameKeys, keysIn } from './keys/shard-keys.js';
export { shardCountOf, shardsOf } from './keys/shards-of.js';
export { LeasedWorkers } from './leased/leased-workers.js';
export { FormerOwners } from './map/shard-map.js';
export { checkAmount } from './model/check-values.js';
export { staysInGroup } from './model/worker.js';
export { type Leftovers, ShardRuns } from './worker/shard-runs.js';
export { checkWorkerChanges, checkWorkerOptions } from './worker/shard-worker.js';
export { decodeDefinition, decodeOrder, decodeRoster } from './znodes/data.js';
export { Layout } from './znodes/layout.js';
