/** These exports are for Corral's own packages, and may change in any release. */

export type { CandidateSeat, GroupAccess } from './candidate/group-access.js';
export { runCandidate } from './candidate/run-candidate.js';
export {
  type GroupTree,
  type GroupZnode,
  SessionTree,
  type TreeListener,
  writeUnlessChanged,
} from './group/group-tree.js';
export { GroupView } from './group/group-view.js';
export { deleteEndedGroup } from './group/ended-group.js';
export type { Layout } from './group/layout.js';
export { isPlainRecord, isPlainReport } from './group/plain-data.js';
export { type CandidateSettings, layoutOf, resolveCandidate } from './options.js';
