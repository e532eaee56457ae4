/** These exports are for Corral's own packages, and may change in any release. */

export { readServices } from './watch/watch-services.js';
export { preferRegion, regionOf } from './instance/region.js';
export { ADDRESS_RULE, isAddress } from './instance/check-address.js';
export {
  checkInstanceId,
  checkInstanceSpec,
  checkServiceName,
  isServiceName,
  isTag,
  TAG_RULE,
} from './instance/check-instance.js';
export { whole as checkWholeField } from './check-value.js';
export { CheckReports, storeReport } from './checks/check-reports.js';
export { allChecks, hasChecks, isSignOfLife, periodMsOf, type StoredResult } from './checks/check-results.js';
export { InstanceChecks } from './checks/instance-checks.js';
export { writeResult } from './checks/write-result.js';
export { CHECK_METHODS, checkHeaders, HIDDEN_HEADER } from './instance/check-request.js';
export {
  CONSUL_EXTRAS,
  type ConsulExtras,
  consulExtrasOf,
  defaultTaggedAddresses,
  extrasMetadata,
  ownTaggedAddresses,
  type TaggedAddress,
  type TaggedAddresses,
} from './instance/consul-extras.js';
export {
  AGENT_RECORD,
  CONSUL_PREFIX,
  consulMetaOf,
  type ConsulStatus,
  consulStatus,
  consulStatusOf,
  consulTagsOf,
  consulWeightOf,
  escapeConsulId,
  fromConsulLabels,
  isInMaintenance,
} from './instance/consul-fields.js';
export {
  hasHostAnswered,
  healthRecordIn,
  healthWithoutCopies,
  storedResults,
  subjectOf,
  withRecord,
} from './health/health-record.js';
export { availabilityIn } from './instance/availability-record.js';
export { decodeInstance, type RegisteredInstance } from './instance/curator-json.js';
export { decodeVanishedRecord } from './self-preservation/vanished-record.js';
export { AllServices } from './platform/all-services.js';
export { listPlatforms } from './platform/platform-list.js';
export type { OperatorChange } from './instance/operator-change.js';
export { applyEvacuations, changeAvailability } from './lease/change-availability.js';
export { takesWork } from './instance/instance.js';
export { isHttpsPort, isPortName, namedPort, PORT_NAME_RULE } from './instance/named-ports.js';
export { limits } from './instance/limits.js';
export { type Changer, type GrantOptions, LeaseKeeper } from './lease/lease-keeper.js';
export { decodeLeaseRecord } from './lease/lease-record.js';
export { isLeasedInstance } from './lease/replacement.js';
export type { RegistrationRef } from './lease/listed-leases.js';
export { HealthChecker } from './health/health-checker.js';
export { hostPortOf, HostProbes, isRefusal } from './health/host-probes.js';
export { networkProbes } from './health/network-probes.js';
export {
  CheckDeniedError,
  portOf,
  type Probe,
  type Probes,
  type ProbeTarget,
  withProbeDeadline,
} from './health/probe.js';
export { VanishedInstanceProber } from './self-preservation/vanished-instance-prober.js';
export { checkInstanceFields, FOREIGN_INSTANCE_FIELDS } from './option-names.js';
export { Layout } from './layout.js';
export { type CallerAnswer, type CallerEvidence, type CallerRow, NO_ANSWER } from './callers/answers.js';
export { awaitDrain } from './callers/await-drain.js';
export {
  blindStopMs,
  earliestIdleStopMs,
  hasOnlyConnections,
  lastCallMs,
  LATE_CALL_MS,
} from './callers/drain-timing.js';
export { sumEdges } from './callers/caller-surveys.js';
export { type CallerQuestion, type CallerRelay, type LocalCaller, PLAIN_WATCH } from './callers/local-callers.js';
export { type PresentCaller, readPresent } from './callers/announcements.js';
export { namesOf as callerNames } from './callers/tally.js';
export { drainedPlaceIn, isEvacuated } from './registration/evacuated.js';
export { hostIn, LOCAL_NAMES, type Located, Place } from './instance/place.js';
export { reportActivity } from './callers/report-activity.js';
export { ownStatusOf } from './instance/override.js';
export { CHECK_USER_AGENT } from '@corral/probes';
export {
  type CallerUsage,
  describeSelector,
  type InstanceSelector,
  isSelected,
  type DnsFilter,
  matchesDnsFilter,
  usageOf,
} from './callers/usage.js';
export { checkCaller } from './callers/check-caller.js';
export { PoolCaller, SET_ASIDE_MAX } from './callers/pool-caller.js';
export { checkLocalCopy, checkPoolOptions } from './check-options.js';
export { inRegion } from './instance/region.js';
export { InstanceCopies } from './local-copy/instance-copies.js';
export { checkOptionNames as checkRegistryOptionNames, REGISTRY_OPTIONS } from './option-names.js';
export { type InstanceSource, ViewPool } from './pool/instance-pool.js';
export { SharedPools } from './pool/shared-pools.js';
export { type DrainDependencies, drainRegistration } from './registration/drain-registration.js';
export { withOwnStatus } from './registration/patched-status.js';
export { attemptHttp, MISDIRECTED } from './pool/attempt-http.js';
export { CONNECT_MS_MAX } from './pool/connect-limit.js';
export { portFor } from './instance/named-ports.js';
export {
  type Attempt,
  type AttemptLimits,
  CALL_TIMEOUT_MS_DEFAULT,
  type MakeAttempt,
  NO_VERDICT,
  tryInstances,
} from './pool/try-instances.js';
export { isOfferedAt } from './instance/offered.js';
export { Reach } from '@corral/recipes/internal';
