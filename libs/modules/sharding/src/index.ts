export { type ControllerOptions, ShardController } from './controller/shard-controller.js';
export { joinParts, type PartChanges, partChanges } from './encoding/assignment-parts.js';
export type { ChangeRequest } from './group/change-request.js';
export { PlanOutdatedError, UnknownGroupError } from './group/errors.js';
export type { GroupStatus, WorkerStatus } from './group/group-status.js';
export type { Merge, Split } from './group/key-ranges.js';
export { type DeclarationResult, ShardGroup, type ShardGroupOptions } from './group/shard-group.js';
export { keyIndex } from './keys/key-index.js';
export { murmur3 } from './keys/murmur3.js';
export { type OwnerChange, ShardMap } from './map/shard-map.js';
export type { ShardOwner } from './map/shard-owner.js';
export type { Assignment, Ownership, Pin, Replica, ShardAssignment, Transition } from './model/assignment.js';
export { defineGroup, type GroupOptions } from './model/define-group.js';
export type { Amounts, GroupDefinition, HandoffLimits, Strategy } from './model/group.js';
export type { LoadChange, Move, Plan, PlanInputs, Shortage } from './model/plan.js';
export type { ShardKeys } from './model/shard-keys.js';
export type { KeyRange, KeyRanges, ShardSpace } from './model/shard-space.js';
export {
  OFFLINE,
  type RoleDefinition,
  STATE_MODELS,
  type StateModel,
  type StateModelName,
} from './model/state-model.js';
export type { Worker } from './model/worker.js';
export { planAssignment } from './plan/plan-assignment.js';
export { nextTransitions, type ScheduleInputs } from './schedule/next-transitions.js';
export type { OwnedShard, ServeOptions, ShardHandler } from './worker/shard-run.js';
export { type DrainOptions, ShardWorker, type ShardWorkerOptions, type WorkerChanges } from './worker/shard-worker.js';
export type { GroupLocation } from './znodes/layout.js';
