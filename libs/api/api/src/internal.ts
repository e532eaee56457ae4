/** These exports are for Corral's own packages, and may change in any release. */
export * from './contract/config/config-problem.js';
export * from './contract/config/config.js';
export * from './contract/config/documents.js';
export * from './contract/config/namespaces.js';
export * from './contract/config/release-inputs.js';
export * from './contract/config/rollouts.js';
export * from './contract/config/scope.js';
export * from './contract/coordination/coordination.js';
export * from './contract/coordination/holdings.js';
export * from './contract/coordination/job-claims.js';
export * from './contract/coordination/job-control.js';
export * from './contract/coordination/jobs.js';
export {
  EVENT_KINDS,
  type EventDraft,
  gapEvent,
  isKindPattern,
  isOfKind,
  type TimelineEvent,
} from './contract/events/event.js';
export * from './contract/events/events.js';
export * from './contract/failover/candidates.js';
export * from './contract/failover/failover.js';
export * from './contract/hosts/hosts.js';
export * from './contract/input/fast-path.js';
export * from './contract/input/fields.js';
export * from './contract/input/ignored-fields.js';
export * from './contract/input/input-fields.js';
export * from './contract/input/long-poll.js';
export * from './contract/input/names.js';
export * from './contract/input/report-class.js';
export * from './contract/input/validate-input.js';
export * from './contract/names/names.js';
export * from './contract/operation.js';
export * from './contract/problem.js';
export * from './contract/processes/link.js';
export * from './contract/processes/processes.js';
export { applyUpdate, CALLER_HEADER } from './contract/registry/caller-progress.js';
export * from './contract/registry/inputs.js';
export * from './contract/registry/instances.js';
export * from './contract/registry/leases.js';
export * from './contract/registry/registry.js';
export * from './contract/registry/traffic.js';
export * from './contract/sharding/change-group.js';
export * from './contract/sharding/create-group.js';
export * from './contract/sharding/limits.js';
export * from './contract/sharding/sharding.js';
export * from './contract/subject.js';
export * from './direct/calls.js';
export * from './direct/config.js';
export * from './direct/coordination.js';
export * from './direct/job-control.js';
export * from './direct/failover.js';
export { Evacuations } from './direct/fleet/evacuation/evacuations.js';
export { guardedMayStop, mayStop, type MayStopOptions, type StopGuard } from './direct/fleet/stops/may-stop.js';
export { hostOperations } from './direct/hosts.js';
export { applyEvacuations, changeAvailability } from './direct/instances/change-availability.js';
export {
  changedFields,
  changedRecord,
  changeLease,
  checkTtl,
  decodeLeaseRecord,
  encodeLeaseRecord,
  indexOf,
  isLeaseId,
  LANE_LEASE_PREFIX,
  leaseOf,
  type LeaseRecord,
  outcomeOf,
  tryMulti,
  type WriteError,
  type WriteOutcome,
} from './direct/instances/lease-record.js';
export { removeRecord, writeRecord } from './direct/instances/write-record.js';
export {
  reportableCheck,
  storeReport,
  writeHostState,
  writeResult,
  writeSummary,
} from './direct/instances/write-result.js';
export * from './direct/names-below.js';
export * from './direct/problems.js';
export * from './direct/registry.js';
export { rejectionsOf } from './direct/scope-lists.js';
export * from './direct/sharding.js';
export { canaryFinder, processFinder, setAsideFinder } from './direct/subscriber-processes.js';
export { appendEvent } from './direct/timeline/append-event.js';
export { EventLog, type EventQuery, STORM_EVENTS_MIN } from './direct/timeline/event-log.js';
export { EVENT_PATHS, prepareEvents } from './direct/timeline/event-paths.js';
export { Journal, type JournalAct, type JournalEntry } from './direct/timeline/journal.js';
export {
  decodeLogHead,
  type LogHead,
  newSegment,
  packList,
  segmentsOf,
  unpackLists,
} from './direct/timeline/log-format.js';
export { localAuthor } from './local-author.js';
export { stuckInWords } from './release-wait/await-release.js';
export { remoteProblem } from './remote/connection.js';
export * from './traffic/answer-traffic.js';
export * from './traffic/traffic-meter.js';
