/** These exports are for Corral's own packages, and may change in any release. */

export type { OptionNames } from '@corral/primitives';
export { SURVEY_ANSWER_BYTES_MAX } from '@corral/wire';
export { ACL_POLICY_PATH, AclPolicy, type AclRule, decodeAclPolicy, encodeAclPolicy } from './acl/creation-acls.js';
export {
  CALL_OPTIONS,
  type CallClient,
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
export { noneIfMissing, undefinedIfMissing } from './errors/if-missing.js';
export { tlsMessageOf } from './errors/tls-error.js';
export { logWarnings } from './log-warnings.js';
export { openSnapshot, readTransactions, type SnapshotStream } from './operations/backup.js';
export { readChildrenStats } from './operations/children-stats.js';
export { readFamilies, readHotPaths } from './operations/read-usage.js';
export { endSession, readSessions, readWatchers } from './operations/session-administration.js';
export { transferLeadership } from './operations/transfer-leadership.js';
export { CLIENT_OPTIONS, FOREIGN_CLIENT_OPTIONS, socketTransport } from './options.js';
export { type ClientHost, uuidFrom } from './ports/client-host.js';
export { firstLookupsEnded, lastKnownLookup } from './ports/tcp-transport.js';
export { isCurrent } from './session/connection-state.js';
export { parseCredentials } from './session/credentials.js';
export { answerSurveys } from './surveys/answer-surveys.js';
export { type MemberAddress, memberAddresses } from './surveys/member-addresses.js';
export { type MemberRole, readMembers } from './surveys/read-members.js';
export { Survey, type SurveyState } from './surveys/survey.js';
export { unpooled } from './unpooled.js';
