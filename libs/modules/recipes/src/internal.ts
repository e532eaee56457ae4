/** These exports are for Corral's own packages, and may change in any release. */

export { compareAndSet, isOvertaken } from './compare-and-set.js';
export { leave } from './contenders/contender.js';
export { isLeasedPath, isRevokedPath, leasedPath, revokedPath, tokenOf } from './contenders/leased-name.js';
export { contenderNames, type ContenderView, readContender, readContenders } from './contenders/read-contenders.js';
export { FileCopy } from './file-copy.js';
export { clockedSignal } from './grant/clocked-signal.js';
export { HeldGrant } from './grant/held-grant.js';
export { CONFIRMATIONS_PER_INTERVAL } from './grant/session-guard.js';
export { LocalCopy } from './local-copy.js';
export {
  defaultProcessName,
  newIncarnation,
  newProcessIdentity,
  ownHostAddresses,
  ownHostName,
  type ProcessIdentity,
  type ProcessPlace,
} from './process/process-identity.js';
export { addressTowards } from './process/route-address.js';
export { isFit, OVERDUE_AFTER_MS, type ProcessCondition, whyUnfit } from './process/process-condition.js';
export { Settling } from './process/settling.js';
export {
  checkProcessReference,
  INCARNATION_RULE,
  isIncarnation,
  PROCESS_REFERENCE_OPTIONS,
} from './process/process-reference.js';
export { Journal, type JournalAct, type JournalEntry } from './shared-value/journal.js';
export { derived32, hash32, hash64, unitOf } from './text-hash.js';
export { BatchedReads } from './tree-cache/batched-reads.js';
export { StaleCaches } from './tree-cache/stale-caches.js';
export { whileConnected } from './while-connected.js';
export { appendEvent, eventWrite } from './events/append-event.js';
export * from './events/event.js';
export { EVENT_PATHS, prepareEvents } from './events/event-paths.js';
export { EventLog, type EventPage, type EventQuery } from './events/event-log.js';
export * from './events/log-format.js';
export { STORM_EVENTS_MIN } from './events/select-events.js';
export { leadEachTerm } from './election/lead-each-term.js';
export { DerivedGrant } from './grant/derived-grant.js';
export { thenRelease } from './grant/then-release.js';
export * from './jobs/job-runs.js';
export * from './jobs/job-turn.js';
export * from './names/name-collisions.js';
export * from './names/name-users.js';
export { useName } from './names/use-name.js';
export { Reach, withConfigScope } from './process/reach.js';
export { deleteIdleTree } from './idle-tree.js';
