/**
 * These rules decide which candidates can be promoted without losing data. They depend on no local option, so every reader of the group
 * agrees.
 */
import { comparePositions, furthest, lagBehind, type ReportedPosition } from '../database/position.js';
import { NO_REPLICATION, type ReplicaReport } from '../database/replica-state.js';
import type { Candidate, CandidateReport, GroupRecord, GroupState, TransitionCause } from './group-state.js';
import { heldPositionOf, whyMemberMayBeAhead } from './restarted.js';

export const NEVER_PROMOTE = 'it is set to never be promoted';
const EMPTY = 'it is empty, or has lost its position in a restart';
const RESTARTED = 'it has restarted, and its files may lack writes that it has confirmed';
/** In these handovers the primary was healthy when it stopped, so it still has every write. */
const PLANNED: readonly (TransitionCause | undefined)[] = ['switchover', 'fail-back', 'shutdown'];

/** Whether replication positions decide the next active in this group. */
export const isReplicated = ({ candidates }: GroupState, record: GroupRecord): boolean =>
  record.replication !== undefined || candidates.some(({ replication }) => replication !== undefined);

/** A candidate's report, if it has detached from the last active. */
export function answerOf({ replication }: CandidateReport, { lastActive }: GroupRecord): ReplicaReport | undefined {
  return replication?.role === 'detached' && replication.detachedFrom === (lastActive?.token ?? 0)
    ? replication
    : undefined;
}

/** Whether a candidate that is still replaying has promised that it acknowledged nothing which the database of this answer lacks. */
export function isCoveredBy({ replication }: CandidateReport, answer: ReplicaReport, record: GroupRecord): boolean {
  const token = record.lastActive?.token ?? 0;
  if (replication?.received?.token !== token || answer.position === undefined) return false;
  // The data that both have received may end inside a record, which neither can replay, so the received positions are compared.
  const own = answer.received?.token === token ? answer.received.position : undefined;
  const reach = own?.timeline === answer.position.timeline ? furthest([own, answer.position]) : answer.position;
  return comparePositions(replication.received.position, reach) <= 0;
}

/** Whether an answer comes from a database with data, even if that data does not count, as after a restore. */
export const hasData = (report: ReplicaReport | undefined): boolean =>
  (report?.position ?? report?.timelineMax ?? report?.reload) !== undefined;

/** Whether a candidate has data that the group does not recognize, as after a major upgrade, or as a standby in a new group. */
export const hasUnknownData = ({ replication }: Candidate): boolean =>
  replication?.isStray === true || replication?.isForeign === true;

/** Whether a detached candidate has no data, although another has data that the group does not recognize. */
export const isEmptyBesideData = ({ replication }: Candidate, candidates: readonly Candidate[]): boolean =>
  replication?.role === 'detached' &&
  replication.isComplete !== true &&
  !hasData(replication) &&
  candidates.some(hasUnknownData);

/** The last known position of the active, or of the last one. */
export function activePositionIn({ candidates }: GroupState, record: GroupRecord): ReportedPosition | undefined {
  const own = candidates.find(({ id }) => id === record.lastActive?.id)?.replication;
  const seen = candidates.map((candidate) => answerOf(candidate, record)?.activePosition);
  const { demoted, floor } = record.replication ?? NO_REPLICATION;
  return furthest([heldPositionOf(own), own?.lastWrite, demoted?.position, floor, ...seen]);
}

export function lagOf({ replication }: CandidateReport, group: GroupState, record: GroupRecord): number | undefined {
  const [ahead, own] = [activePositionIn(group, record), heldPositionOf(replication)];
  return ahead && own && lagBehind(ahead, own);
}

/** Returns why the active cannot hand over to this standby, however long it waits. */
export function whyNoTarget({ id, replication }: CandidateReport, record: GroupRecord): string | undefined {
  const { isFailsafe, members, synchronousCount } = record.replication ?? NO_REPLICATION;
  if (replication === undefined) {
    return synchronousCount > 0 || isFailsafe === true ? 'it reports no replication position' : undefined;
  }
  if (replication.neverPromote === true) return NEVER_PROMOTE;
  const isMember = members.length === 0 || members.some((member) => member.id === id);
  if (isMember) return undefined;
  return replication.abilities?.continuesAlone === true
    ? 'the primary has continued without it, and it has not caught up yet'
    : 'it has not joined an active yet';
}

/** Why a standby could not take over now, while there is an active. */
export function whyNotReady(candidate: CandidateReport, group: GroupState, record: GroupRecord): string | undefined {
  const { replication } = candidate;
  const reason = whyNoTarget(candidate, record);
  if (reason !== undefined || replication === undefined) return reason;
  if (replication.role !== 'standby') return 'it is not replicating from the active';
  return (
    replication.stall ??
    replication.condition?.unready ??
    whyBelowFloor(replication.position, record) ??
    whyTooFar(candidate, group, record)
  );
}

/** Why promoting this candidate could lose data, while there is no active. */
export function whyUnsafe(candidate: Candidate, group: GroupState, record: GroupRecord): string | undefined {
  const reason = whyNoTarget(candidate, record);
  if (reason !== undefined || candidate.replication === undefined) return reason;
  const isFormer = candidate.id === record.lastActive?.id;
  if (isFormer && candidate.replication.isHeldOver === true) return undefined;
  if (candidate.replication.isForeign === true)
    return "it is a standby of a primary outside the group; start that primary's agent";
  const answer = answerOf(candidate, record);
  if (answer === undefined) return 'it has not reported its final position yet';
  if (answer.isStray === true) return 'it is on a timeline that the group did not begin';
  const unseen = whyRecordInDoubt(answer.position, group, record);
  if (unseen !== undefined) return unseen;
  if (answer.position === undefined) {
    if (isFormer && answer.isComplete === true) return undefined;
    if (answer.reload === undefined) return whyNoEmptyStart(answer, group, record);
    if (isFormer) return whyNoReturn(answer.reload, group, record);
    return hasNewestSnapshot(answer, group, record) ? whyBelowFloor(answer.reload.position, record) : RESTARTED;
  }
  const belowFloor = whyBelowFloor(answer.position, record);
  if (belowFloor !== undefined) return belowFloor;
  const final = finalPositionIn(group, record);
  if (final !== undefined && comparePositions(answer.position, final) >= 0) return undefined;
  return (
    (final === undefined || isFormer ? undefined : whyHandoverIsIncomplete(answer, group, record)) ??
    whyNoQuorum(answer, group, record) ??
    (isFormer ? undefined : whyTooFar(candidate, group, record))
  );
}

/**
 * Judges a candidate that is behind the final position of the last active. A planned handover must lose nothing, whatever began it. Where
 * every write waits for standbys, the quorum rule proves that too, so such a group does not wait for a primary that has left.
 */
function whyHandoverIsIncomplete(
  own: ReplicaReport,
  { candidates }: GroupState,
  { handover, lastActive, replication = NO_REPLICATION }: GroupRecord,
): string | undefined {
  if (!PLANNED.includes(handover?.cause) || lastActive === undefined) return undefined;
  const lack = `it lacks the last writes of ${lastActive.id}`;
  const isPresent = candidates.some(({ id }) => id === lastActive.id);
  if (isPresent && handover?.cause !== 'shutdown') return lack;
  const areWritesOnStandbys = replication.synchronousCount > 0 && own.abilities?.answersAlone !== true;
  if (areWritesOnStandbys) return undefined;
  return isPresent ? lack : `${lack}, which was stopped; the group waits for ${lastActive.id}, so start its agent`;
}

/** Returns why the last active, which has restarted with its data, must not go on as the primary. */
function whyNoReturn(
  own: NonNullable<ReplicaReport['reload']>,
  { candidates }: GroupState,
  record: GroupRecord,
): string | undefined {
  const { demoted, floor, members } = record.replication ?? NO_REPLICATION;
  const staleBelow = furthest([floor, demoted?.position]);
  const doubts = members.flatMap(({ id }) => {
    if (id === record.lastActive?.id) return [];
    const member = candidates.find((candidate) => candidate.id === id);
    const doubt = whyMemberMayBeAhead(own, member && answerOf(member, record), staleBelow);
    return doubt === undefined ? [] : `${id} (${doubt})`;
  });
  return doubts.length === 0 ? undefined : `it has restarted, and newer writes may exist on ${doubts.join(', ')}`;
}

/** After a crash of all servers, a standby's snapshot may be newer than that of the primary, and no further answer can bring more. */
function hasNewestSnapshot({ reload: own }: ReplicaReport, { candidates }: GroupState, record: GroupRecord): boolean {
  if (own?.source !== 'snapshot') return false;
  return (record.replication ?? NO_REPLICATION).members.every(({ id }) => {
    const member = candidates.find((candidate) => candidate.id === id);
    const answer = member && answerOf(member, record);
    if (member === undefined || answer === undefined) return false;
    // A standby without data has nothing to add. A primary without data may only lack its volume, and its files may be the newest.
    if (!hasData(answer)) return id !== record.lastActive?.id && !hasUnknownData(member);
    const theirs = answer.reload;
    const isComparable = theirs?.source === 'snapshot' && theirs.position !== undefined;
    return isComparable && comparePositions(theirs.position, own.position) <= 0;
  });
}

function whyBelowFloor(position: ReportedPosition | undefined, { replication }: GroupRecord): string | undefined {
  const { floor, floorAgeMs } = replication ?? NO_REPLICATION;
  if (comparePositions(position, floor) >= 0) return undefined;
  return floorAgeMs === undefined
    ? 'it has not caught up with the primary that was handed back after maintenance'
    : `it lacks writes that are more than ${Math.round(floorAgeMs / 1000)} s old`;
}

/** If the record may be older than the databases, it cannot show which member has the newest writes, so every member has to answer. */
function whyRecordInDoubt(
  position: ReportedPosition | undefined,
  group: GroupState,
  record: GroupRecord,
): string | undefined {
  const answers = new Map(group.candidates.map((each) => [each.id, answerOf(each, record)]));
  const doubt = [...answers].find(([, answer]) => answer?.outdatedRecord !== undefined);
  if (doubt === undefined) return undefined;
  const { members } = record.replication ?? NO_REPLICATION;
  const silent = members.filter(({ id }) => answers.get(id) === undefined).map(({ id }) => `${id} (no answer)`);
  const ahead = [...answers].filter(([, answer]) => comparePositions(answer?.position, position) > 0);
  const missing = [...silent, ...ahead.map(([id]) => `${id} (ahead)`)];
  if (missing.length === 0) return undefined;
  return `the group's record may be older than its databases, and newer writes may exist on ${missing.join(', ')}; ${doubt[0]} says: ${doubt[1]?.outdatedRecord ?? ''}`;
}

/** Returns the position at which the last active stopped. That position includes every acknowledged write. */
function finalPositionIn({ candidates }: GroupState, record: GroupRecord): ReportedPosition | undefined {
  const { demoted, timeline } = record.replication ?? NO_REPLICATION;
  const former = candidates.find(({ id }) => id === record.lastActive?.id);
  const answer = former && answerOf(former, record);
  const position = demoted?.position ?? (answer?.isStray === true ? undefined : answer?.position);
  return position !== undefined && position.timeline >= timeline ? position : undefined;
}

/**
 * Checks the quorum rule, where k is `synchronousCount`. An acknowledged write is on k + 1 of the n members, so any n - k members include
 * one that has it. A candidate that is behind none of those has the write too, and the k others are too few to acknowledge anything more.
 */
function whyNoQuorum(own: ReplicaReport, { candidates }: GroupState, record: GroupRecord): string | undefined {
  const { members, synchronousCount, timeline } = record.replication ?? NO_REPLICATION;
  if (synchronousCount === 0) return undefined;
  const voters = members.filter(({ acknowledges }) => acknowledges);
  const missing = voters.flatMap(({ id }) => {
    const voter = candidates.find((candidate) => candidate.id === id);
    const answer = voter && answerOf(voter, record);
    if (answer === undefined) return voter !== undefined && isCoveredBy(voter, own, record) ? [] : `${id} (no answer)`;
    // Timeline 0 is data from before the group, or a member that has forgotten its timeline.
    if (answer.position === undefined || (answer.position.timeline === 0 && timeline > 0)) return `${id} (no position)`;
    return comparePositions(answer.position, own.position) > 0 ? `${id} (ahead)` : [];
  });
  if (missing.length <= synchronousCount || hasAllThatIsLeft(own, candidates, record)) return undefined;
  return `acknowledged writes may exist only on ${missing.join(', ')}`;
}

/**
 * After the primary and a standby have restarted, too few positions remain for the quorum rule, and no further answer can come. A standby
 * then suffices if it has the last write that the primary's candidate has seen, and is behind no member.
 */
function hasAllThatIsLeft(own: ReplicaReport, candidates: readonly CandidateReport[], record: GroupRecord): boolean {
  return (record.replication ?? NO_REPLICATION).members.every(({ id }) => {
    const member = candidates.find((candidate) => candidate.id === id);
    const answer = member && answerOf(member, record);
    if (answer === undefined || comparePositions(heldPositionOf(answer), own.position) > 0) return false;
    if (id !== record.lastActive?.id) return true;
    const lastWrite = answer.lastWrite ?? (answer.reload?.source === 'log' ? answer.reload.position : undefined);
    return lastWrite !== undefined && comparePositions(lastWrite, own.position) <= 0;
  });
}

function whyTooFar(candidate: Candidate, group: GroupState, record: GroupRecord): string | undefined {
  const lagMax = candidate.replication?.lagMax;
  if (lagMax === undefined || record.lastActive === undefined) return undefined;
  const lag = lagOf(candidate, group, record);
  if (lag === undefined) return 'its lag is unknown';
  return lag > lagMax ? `its lag of ${lag} exceeds the maximum of ${lagMax}` : undefined;
}

/** Returns why the group must not begin with this empty database: a candidate has data, or a server that has not answered may have some. */
function whyNoEmptyStart(own: ReplicaReport, { candidates }: GroupState, record: GroupRecord): string | undefined {
  const { members, synchronousCount, system } = record.replication ?? NO_REPLICATION;
  if (candidates.some(({ replication }) => hasData(replication) || replication?.isForeign)) return EMPTY;
  const answered = candidates.filter((each) => answerOf(each, record)).map(({ id }) => id);
  if (members.length === 0) {
    // A group without a record may still have data, as when the ensemble's tree is new. An empty founder needs its standbys for its first
    // commit anyway, so it waits for them, and one of them may bring the data.
    const silent = candidates.find(({ id, replication }) => replication !== undefined && !answered.includes(id));
    if (silent !== undefined) return `it is empty, and ${silent.id} may have data`;
    const missingCount = 1 + (own.abilities?.synchronousCount ?? 0) - answered.length;
    return missingCount > 0
      ? `it is empty, and other servers may have data; start the agents of ${missingCount} more, or begin empty with switch --force --accept-data-loss`
      : undefined;
  }
  // Only an asynchronous cache may begin again empty. A durable database that is missing, as on a volume that is not mounted, may return,
  // and a primary that has continued alone has left its data with a standby that is no member now.
  if (system !== undefined || candidates.some(({ replication }) => replication?.abilities?.continuesAlone))
    return EMPTY;
  return synchronousCount === 0 && members.every(({ id }) => answered.includes(id)) ? undefined : EMPTY;
}
