/** These exports are for Corral's own packages, and may change in any release. */

export { ACL_POLICY_PATH, AclPolicy, type AclRule, decodeAclPolicy, encodeAclPolicy } from './acl/acl-policy.js';
export type { OptionNames } from '@corral/primitives';
export {
  CALL_OPTIONS,
  type CallClient,
  type CallOptions,
  callSignal,
  FENCED_CALL_OPTIONS,
  SIGNAL_OPTION,
  withinTimeout,
} from './call-options.js';
export {
  checkClient,
  checkFlag,
  checkFunction,
  checkNumber,
  checkOneOf,
  checkOptionNames,
  checkPositive,
  checkWhole,
} from './check-option.js';
export { tlsMessageOf } from './errors/tls-error.js';
export { CLIENT_OPTIONS, FOREIGN_CLIENT_OPTIONS, socketTransport } from './options.js';
export { noneIfMissing, undefinedIfMissing } from './errors/if-missing.js';
export { formatHost } from './session/connect-string.js';
export { logWarnings } from './log-warnings.js';
export { endSession, readSessions, readWatchers } from './operations/session-administration.js';
export { readFamilies, readHotPaths } from './operations/read-usage.js';
export { openSnapshot, readTransactions, type SnapshotStream } from './operations/backup.js';
export { transferLeadership } from './operations/transfer-leadership.js';
export { isCurrent } from './session/connection-state.js';
export { parseCredentials } from './session/parse-credentials.js';
export { endsWithin, timedSignal, withDeadline, withLimit } from './deadline.js';
export { keepTrying, type RetryPolicy } from './keep-trying.js';
export { readChildrenStats } from './operations/children-stats.js';
export { linkSignals, onAbort, pause, pauseUnlessAborted, unlessAborted, untilAborted } from './on-abort.js';
export { AsyncQueue } from './streams/async-queue.js';
export { unpooled } from './unpooled.js';
export { HostClock } from './ports/host-clock.js';
export { type ClientHost, uuidFrom } from './ports/client-host.js';
export { offLoop, offLoopWork } from './ports/off-loop.js';
export { SURVEY_ANSWER_BYTES_MAX } from '@corral/wire';
export { answerSurveys } from './surveys/answer-surveys.js';
export { type MemberAddress, memberAddresses } from './surveys/member-addresses.js';
export { type MemberRole, readMembers } from './surveys/read-members.js';
export { Survey, type SurveyState } from './surveys/survey.js';
export { firstLookupsEnded } from './ports/tcp-transport.js';
export { lastKnownLookup } from './ports/last-known-lookup.js';
