export { Barrier } from './barriers/barrier.js';
export { DoubleBarrier } from './barriers/double-barrier.js';
export type { CollectionChange, CollectionOptions, SharedCollection } from './collections/shared-collection.js';
export { SharedMap, SharedSet } from './collections/shared-keys.js';
export { SharedList } from './collections/shared-list.js';
export { Commands, type CommandsOptions, type SendOptions } from './commands/commands.js';
export type { CommandOutcome, CommandOutcomes } from './commands/outcome.js';
export {
  type RestartStatus,
  RollingRestart,
  type RollingRestartOptions,
  type StartOptions,
} from './commands/rolling-restart.js';
export type { CommandAttempt, CommandHandler } from './commands/serve-commands.js';
export { ForeignZnodeError } from './contenders/contender.js';
export { Counter, type CounterOptions } from './counters/counter.js';
export { IdBlocks, type IdBlocksOptions } from './counters/id-blocks.js';
export { IdGenerator, type IdGeneratorOptions } from './counters/id-generator.js';
export { type Candidate, Election, type ElectionOptions } from './election/election.js';
export { type Grant, type GrantEnd, GrantLostError } from './grant/grant.js';
export type { Lock } from './locks/lock.js';
export { type MultiGrant, MultiLock } from './locks/multi-lock.js';
export { Mutex } from './locks/mutex.js';
export type { OwnedLock, OwnerOptions } from './locks/owned-lock.js';
export { ReadWriteLock } from './locks/read-write-lock.js';
export { Semaphore, type SemaphoreOptions } from './locks/semaphore.js';
export { Group, type GroupMembers } from './membership/group.js';
export { PersistentNode } from './membership/persistent-node.js';
export {
  newProcessIdentity,
  type ProcessIdentity,
  type ProcessPlace,
  type ProcessReference,
} from './process/process-identity.js';
export {
  type ConsumeOptions,
  type Message,
  type MessageQueue,
  QueueFullError,
  type QueueOptions,
} from './queues/message-queue.js';
export {
  type DelayOptions,
  DelayQueue,
  type DelayQueueOptions,
  type PriorityOptions,
  PriorityQueue,
  Queue,
} from './queues/queues.js';
export { type Codec, InvalidValueError } from './shared-value/codec.js';
export { SharedValue, type SharedValueOptions, type WatchValueOptions } from './shared-value/shared-value.js';
export {
  InvalidEventError,
  StateMachine,
  type StateMachineOptions,
  type Transition,
} from './state-machine/state-machine.js';
export type { TreeChange } from './tree-cache/cached-tree.js';
export { TreeCache, type TreeCacheOptions, type TreeCacheState } from './tree-cache/tree-cache.js';
