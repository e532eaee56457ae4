/**
 * A synchronous primary keeps committing without the ensemble until its standbys have detached. A forced failover does not wait for that, and the
 * former primary cannot learn of it. So the successor acknowledges nothing for as long as the former primary may still do so.
 */
import type { Standbys } from '../database/lifecycle.js';
import {
  countRequiredReplies,
  NO_REPLICATION,
  reservationIn,
  type Rival,
  standbysOf,
} from '../database/replica-state.js';
import { answerOf } from './eligibility.js';
import type { CandidateReport, GroupRecord } from './group-state.js';

/** The standbys of a primary that has a rival. Every commit waits, because no standby may acknowledge it. */
export const COMMITS_HELD: Standbys = { synchronousCount: 1, acknowledging: [] };

/**
 * Returns the rival without the departed members, which take no part in its commits. The result is `undefined` if the rival itself has
 * departed, or has too few standbys left.
 */
export function rivalWithout(rival: Rival, departedIds: readonly string[]): Rival | undefined {
  const standbys = rival.standbys.filter((id) => !departedIds.includes(id));
  return departedIds.includes(rival.id) || standbys.length < rival.requiredCount ? undefined : { ...rival, standbys };
}

/**
 * Returns the rival that a successor inherits or gets. A primary that has a rival commits nothing, so it never becomes a rival itself.
 * `isSupervised` means that the last active has a lease, and so stops earlier than its database alone would.
 */
export function rivalOfSuccessor(
  { lastActive, replication = NO_REPLICATION }: GroupRecord,
  departedIds: readonly string[],
  isSupervised: boolean,
): Rival | undefined {
  if (lastActive === undefined) return undefined;
  const { demoted, mayOutlastGrant, rival, synchronousCount } = replication;
  const isStopped = demoted !== undefined || lastActive.end === 'stopped' || lastActive.end === 'fenced';
  const departed = isStopped ? [...departedIds, lastActive.id] : departedIds;
  if (rival !== undefined) return rivalWithout(rival, departed);
  if (mayOutlastGrant !== true || synchronousCount === 0) return undefined;
  // The record does not say whether the last active may continue alone. If it may, it requires more standbys than this.
  const requiredCount = isSupervised ? countRequiredReplies(replication, false) : synchronousCount;
  const standbys = standbysOf(replication, lastActive.id).acknowledging;
  return rivalWithout({ id: lastActive.id, standbys, requiredCount }, departed);
}

/** The rival of the candidate that is about to be promoted. There is none after a failover that was not forced, because enough standbys have detached. */
export function rivalAtPromotion(
  successorId: string,
  candidates: readonly CandidateReport[],
  record: GroupRecord,
): Rival | undefined {
  const detached = candidates.filter(
    (each) =>
      answerOf(each, record) !== undefined || each.replication?.received?.token === (record.lastActive?.token ?? 0),
  );
  // Standbys that have kept the primary have also renewed its lease until now, so only their number can end its commits in time.
  const wasKept = detached.some(({ replication }) => replication?.keptToken === (record.lastActive?.token ?? 0));
  const isSupervised = reservationIn(record.replication) === undefined && !wasKept;
  return rivalOfSuccessor(record, [successorId, ...detached.map(({ id }) => id)], isSupervised);
}

export const whyCommitsAreHeld = ({ id, standbys }: Rival): string =>
  `the former primary ${id} may still be committing with ${standbys.join(', ')}, so commits wait until those follow this primary; ` +
  `if ${id} is stopped or powered off, run corral failover confirm`;
