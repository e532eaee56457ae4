/**
 * A database such as Redis forgets its position in a restart, but usually not its data. Taking it for empty would promote a stale standby
 * over the only server that has every write, and trusting it blindly would promote an old snapshot over a current standby. So such a
 * database reports what it has read back from its files, and these rules compare that with what the other members hold.
 */
import { comparePositions, type ReportedPosition } from '../database/position.js';
import type { ReplicaReport } from '../database/replica-state.js';

type ReportedReload = NonNullable<ReplicaReport['reload']>;

/** How far a database's data is known to reach, whether or not it has restarted. */
export const heldPositionOf = (report: ReplicaReport | undefined): ReportedPosition | undefined =>
  report?.position ?? report?.reload?.position;

/**
 * Returns why another member may have writes that the restarted primary lacks. `other` is absent if that member has not answered, and a
 * member that is behind `staleBelow` is known to lack writes that the primary's log has.
 */
export function whyMemberMayBeAhead(
  own: ReportedReload,
  other: ReplicaReport | undefined,
  staleBelow: ReportedPosition | undefined,
): string | undefined {
  const theirs = heldPositionOf(other);
  const areComparable = theirs !== undefined && own.position !== undefined;
  if (areComparable && comparePositions(own.position, theirs) >= 0) return undefined;
  // The position of a snapshot is exact, so a higher one proves that the other member has more.
  if (areComparable && own.source === 'snapshot') return 'ahead';
  if (own.isAheadOfStandbys === true) return undefined;
  if (other === undefined) return 'no answer';
  if (own.source === 'snapshot') {
    // A snapshot may be hours old, so it does not win against a log, or against any position that it cannot match.
    return theirs !== undefined || other.reload?.source === 'log' ? 'it may be ahead' : undefined;
  }
  const hasRestarted = other.position === undefined;
  const isStale = comparePositions(other.position, staleBelow) < 0;
  return hasRestarted || isStale ? undefined : 'it may be ahead';
}
