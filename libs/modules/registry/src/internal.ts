/** These exports are for Corral's own packages, and may change in any release. */

export { CHECK_USER_AGENT } from '@corral/probes';
export { Reach } from '@corral/recipes/internal';
export { type PresentCaller, readPresent } from './callers/announcements.js';
export { type CallerAnswer, type CallerRow, NO_ANSWER } from './callers/answers.js';
export { awaitDrain } from './callers/await-drain.js';
export { sumEdges } from './callers/caller-surveys.js';
export { checkCaller } from './callers/check-caller.js';
export {
  blindStopMs,
  earliestIdleStopMs,
  hasOnlyConnections,
  lastCallMs,
  LATE_CALL_MS,
} from './callers/drain-timing.js';
export { type CallerQuestion, type CallerRelay, type LocalCaller, PLAIN_WATCH } from './callers/local-callers.js';
export { PoolCaller, SET_ASIDE_MAX } from './callers/pool-caller.js';
export { reportActivity } from './callers/report-activity.js';
export { namesOf as callerNames } from './callers/tally.js';
export {
  type CallerUsage,
  describeSelector,
  type DnsFilter,
  type InstanceSelector,
  isSelected,
  matchesDnsFilter,
  usageOf,
} from './callers/usage.js';
export { checkLocalCopy, checkPoolOptions } from './check-options.js';
export { DRAIN_FIELDS } from './instance/instance-drain.js';
export { whole as checkWholeField, whole } from './check-value.js';
export {
  allChecks,
  hasChecks,
  isSameResult,
  isSignOfLife,
  lapsedResult,
  periodMsOf,
  PROBE_DEFAULTS,
  reportedResult,
  RESULT_AGE_MS_MAX,
  resultNamed,
  resultOf,
  type StoredResult,
  timesItself,
  type TtlCheck,
  ttlCheckOf,
  ttlOf,
  worstOf,
} from './checks/check-results.js';
export {
  AGENT_RECORD,
  CONSUL_PREFIX,
  copiedChecksOf,
  hasHostAnswered,
  hasPortAccepted,
  hasWatchedHost,
  type HealthRecord,
  healthRecordIn,
  healthWithoutCopies,
  hostProblemOf,
  resultsOf,
  storedResults,
  subjectOf,
  UNREACHABLE,
  withRecord,
} from './health/health-record.js';
export {
  CheckDeniedError,
  networkProbes,
  portOf,
  type Probe,
  type Probes,
  type ProbeTarget,
  withProbeDeadline,
} from './health/probe.js';
export {
  availabilityIn,
  type AvailabilityRecord,
  changedAvailability,
  changeFor,
  processOf,
} from './instance/availability-record.js';
export {
  ADDRESS_RULE,
  CHECK_METHODS,
  checkGrace,
  checkHeaders,
  checkInstanceSpec,
  checkServiceName,
  HIDDEN_HEADER,
  isAddress,
  isServiceName,
  isTag,
  TAG_RULE,
} from './instance/check-instance.js';
export {
  decodeInstance,
  encodeInstance,
  instanceFrom,
  isLeasedInstance,
  leaseIdIn,
  objectIn,
  type RegisteredInstance,
  withHealth,
} from './instance/curator-json.js';
export { takesWork } from './instance/instance.js';
export { limits } from './instance/limits.js';
export { isHttpsPort, isPortName, namedPort, PORT_NAME_RULE, portFor } from './instance/named-ports.js';
export { applyOperatorChange, type OperatorChange } from './instance/operator-change.js';
export {
  hasSingleStatus,
  type Override,
  ownStatusOf,
  type Statuses,
  statusUnder,
  withOverride,
  withStatuses,
} from './instance/override.js';
export { hostIn, LOCAL_NAMES, type Located, Place } from './instance/place.js';
export { inRegion, preferRegion, regionOf } from './instance/region.js';
export { Layout, type RecordKey } from './layout.js';
export { InstanceCopies } from './local-copy/instance-copies.js';
export {
  checkInstanceFields,
  checkOptionNames as checkRegistryOptionNames,
  FOREIGN_INSTANCE_FIELDS,
  POOL_OPTIONS,
  REGISTRY_OPTIONS,
} from './option-names.js';
export { attemptHttp, CONNECT_MS_MAX, MISDIRECTED } from './pool/attempt-http.js';
export { ViewPool } from './pool/instance-pool.js';
export type { InstanceSource } from './pool/rejoining-source.js';
export { SharedPools } from './pool/shared-pools.js';
export {
  type Attempt,
  type AttemptLimits,
  CALL_TIMEOUT_MS_DEFAULT,
  type MakeAttempt,
  NO_VERDICT,
  tryInstances,
} from './pool/try-instances.js';
export * from './lanes/baggage.js';
export * from './lanes/current-lane.js';
export * from './lanes/lane-pool.js';
export * from './lanes/stored-lanes.js';
export { type DrainDependencies, drainRegistration, withOwnStatus } from './registration/drain-registration.js';
export { drainedPlaceIn, isEvacuated } from './registration/evacuated.js';
export { newInstance, specOf } from './registration/new-instance.js';
export { rejectIfStatic } from './registration/static-instances.js';
export {
  endOverride,
  readAvailability,
  removeAvailability,
  updateAvailability,
} from './registration/stored-availability.js';
export { REJOIN_GRACE_MS } from './self-preservation/rejoin-grace.js';
export { decodeVanishedRecord, encodeVanishedRecord, verdictOf } from './self-preservation/vanished-record.js';
export { readServices } from './watch/watch-services.js';
