/** These exports are for Corral's own packages, and may change in any release. */

export { compareAndSet, isOvertaken } from './compare-and-set.js';
export { leave } from './contenders/contender.js';
export {
  contenderNames,
  type ContenderView,
  isLeasedPath,
  isRevokedPath,
  leasedPath,
  readContender,
  readContenders,
  revokedPath,
  tokenOf,
} from './contenders/read-contenders.js';
export { leadEachTerm } from './election/election.js';
export { clockedSignal, DerivedGrant } from './grant/derived-grant.js';
export { HeldGrant } from './grant/held-grant.js';
export { CONFIRMATIONS_PER_INTERVAL } from './grant/session-guard.js';
export { deleteIdleTree } from './idle-tree.js';
export * from './jobs/claim-run.js';
export * from './jobs/decide-claim.js';
export * from './jobs/declare-schedule.js';
export * from './jobs/due.js';
export * from './jobs/follow-job.js';
export * from './jobs/job-acts.js';
export * from './jobs/job-claim.js';
export * from './jobs/job-record.js';
export * from './jobs/job-status.js';
export * from './jobs/job-store.js';
export { FileCopy, LocalCopy } from './local-copy.js';
export * from './names/name-users.js';
export { useName } from './names/name-users.js';
export { isFit, OVERDUE_AFTER_MS, type ProcessCondition, Settling, whyUnfit } from './process/process-condition.js';
export {
  checkProcessReference,
  defaultProcessName,
  INCARNATION_RULE,
  isIncarnation,
  newIncarnation,
  ownHostAddresses,
  ownHostName,
  PROCESS_REFERENCE_OPTIONS,
} from './process/process-identity.js';
export { Reach, withConfigScope } from './process/reach.js';
export { addressTowards } from './process/route-address.js';
export { BatchedReads } from './tree-cache/batched-reads.js';
export { StaleCaches } from './tree-cache/stale-caches.js';
export { whileConnected } from './while-connected.js';
export { untilAnswered } from './session-trouble.js';
