import type { CandidateReport, GroupRecord, GroupState } from './group-state.js';

/**
 * The database that clients are led to in maintenance mode, when no candidate holds the grant. The last active keeps its clients for as long as it
 * runs as a primary. Another one gets them only if it is the only primary and was promoted, because a standby of some databases, such as Redis, comes up
 * as a primary when it is merely restarted.
 */
export function primaryInMaintenance(
  { candidates }: GroupState,
  { lastActive }: GroupRecord,
): CandidateReport | undefined {
  const primaries = candidates.filter(({ replication }) => replication?.role === 'primary');
  const former = primaries.find(({ id }) => id === lastActive?.id);
  if (former !== undefined || primaries.length !== 1) return former;
  const wasPromoted = (primaries[0]!.replication?.watched?.history?.length ?? 0) > 0;
  return wasPromoted || lastActive === undefined ? primaries[0] : undefined;
}
