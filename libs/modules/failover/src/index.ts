export { commandProbe, grpcProbe, httpProbe, type Probe, tcpProbe } from '@corral/probes';
export { ActiveConnection, type ConnectionOptions } from './active-connection.js';
export { type ActiveTerm, FailoverGroup } from './candidate/failover-group.js';
export type {
  Condition,
  Duty,
  Failsafe,
  FailsafeRequest,
  Holdings,
  Inspection,
  LeaseTerms,
  Lifecycle,
  Observation,
  Peer,
  Promotion,
  Reload,
  ReplicationOptions,
  Standbys,
  TimelineMemory,
  Upstream,
  Waiting,
} from './database/lifecycle.js';
export type { Lineage, TimelineMark } from './database/lineage.js';
export type { Position, ReportedPosition } from './database/position.js';
export type { ReplicaRole, ReplicaState } from './database/replica-state.js';
export type {
  ActiveEnd,
  Candidate,
  Maintenance,
  Pause,
  Reseed,
  Transition,
  TransitionCause,
} from './decision/group-state.js';
export type { HandBackPlan } from './decision/hand-back.js';
export type { FlappingPolicy } from './decision/quarantine.js';
export type { Readiness } from './decision/readiness.js';
export {
  DataLossError,
  MaintenanceRejectedError,
  NoHealthyStandbyError,
  ReseedRejectedError,
  RestartFailedError,
  SwitchoverRejectedError,
  type UnhealthyStandby,
} from './errors.js';
export {
  type EndMaintenanceOptions,
  Failover,
  type FailoverOptions,
  type PauseOptions,
  type ReseedOptions,
  type SwitchoverOptions,
} from './failover.js';
export { commandFence, type FenceHook, type FenceTarget, httpFence } from './fencing/fences.js';
export { whyCommitsNeed } from './group/commit-needs.js';
export type { Active, GroupStatus, ReplicationStatus } from './group/group-status.js';
export type { HealthCheck } from './health/health-monitor.js';
export type { CandidateOptions, FencingPolicy, GroupLocation } from './options.js';
