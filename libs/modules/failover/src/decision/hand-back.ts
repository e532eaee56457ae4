/** Checks the state in which an operator has left the databases after maintenance, and decides how the group continues. */
import { comparePositions, furthest, type ReportedPosition } from '../database/position.js';
import { NO_REPLICATION, type ReplicationRecord, withKnownMembers } from '../database/replica-state.js';
import type { CandidateReport, GroupRecord, GroupState } from './group-state.js';
import { rivalOfSuccessor } from './rival.js';
import { activated } from './transitions.js';

/** What a group does when its maintenance ends. */
export interface HandBackPlan {
  /** The running primary that the group adopts. It is absent if no database runs as a primary. */
  readonly primary?: string;
  /** What the candidates will do. */
  readonly steps: readonly string[];
  /** What may be lost. The maintenance ends only if the operator accepts that. */
  readonly risks: readonly string[];
  /** What the operator has to correct before the maintenance can end. */
  readonly obstacles: readonly string[];
}

const stateOf = ({ replication }: CandidateReport): string | undefined => replication?.watched?.state;

/** Whether a candidate holds another database than the one in the record, as after a major upgrade. */
function isOtherSystem({ replication }: CandidateReport, { system }: ReplicationRecord): boolean {
  return system !== undefined && (replication?.watched?.system ?? system) !== system;
}

export function planHandBack(group: GroupState, record: GroupRecord): HandBackPlan {
  const { candidates, paused } = group;
  const recorded = record.replication ?? NO_REPLICATION;
  const primaries = candidates.filter((each) => stateOf(each) === 'primary');
  const ids = new Set([...recorded.members, ...candidates].map(({ id }) => id));
  const unseen = [...ids].filter(
    (id) => !candidates.some((each) => each.id === id && (stateOf(each) ?? 'unknown') !== 'unknown'),
  );
  const risks = unseen.map((id) => `${id} has not reported its database, which may be a primary or have newer writes`);
  const last = paused === undefined ? 'automatic failover resumes' : 'automatic failover stays paused';
  const [primary] = primaries;
  if (primaries.length > 1) {
    const names = primaries.map(({ id }) => id).join(' and ');
    return { steps: [], risks, obstacles: [`${names} are running as primaries; stop all but one`] };
  }
  if (primary === undefined) {
    const changed = candidates.filter(
      (each) => isOtherSystem(each, recorded) || (each.replication?.position?.timeline ?? 0) > recorded.timeline,
    );
    return {
      steps: ['no database is running as a primary, so the group promotes one as in a failover', last],
      risks: [
        ...risks,
        ...changed.map(
          ({ id }) =>
            `${id} has data that the group does not know, and would not be promoted; start it as the primary to keep that data`,
        ),
      ],
      obstacles: [],
    };
  }
  const others = candidates.filter((each) => each !== primary && !unseen.includes(each.id));
  return {
    primary: primary.id,
    steps: [`${primary.id} stays the primary, without a restart`, ...others.map((each) => stepOf(each, primary)), last],
    risks: [...risks, ...lossesWith(primary, others, group, recorded)],
    obstacles: obstaclesTo(primary, others, group, record),
  };
}

/** Whether the primary has everything up to a position. */
function contains({ replication }: CandidateReport, position: ReportedPosition): boolean {
  const ends = [...(replication?.watched?.history ?? []), ...(replication?.position ? [replication.position] : [])];
  return ends.some((end) => end.timeline === position.timeline && comparePositions(end, position) >= 0);
}

/** A standby that streams on the primary's timeline gets its data from there, and is ahead only because its report is newer. */
function isAheadOf(primary: CandidateReport, { replication }: CandidateReport): boolean {
  const position = replication?.position;
  if (position === undefined || replication?.watched?.system !== primary.replication?.watched?.system) return false;
  const isFollowing = replication?.role === 'standby' && position.timeline === primary.replication?.position?.timeline;
  return !isFollowing && !contains(primary, position);
}

function stepOf(other: CandidateReport, primary: CandidateReport): string {
  const system = other.replication?.watched?.system;
  if (stateOf(other) === 'empty') return `${other.id} gets a new copy from ${primary.id}`;
  if (system !== undefined && system !== primary.replication?.watched?.system)
    return `${other.id} holds another database system, and waits until you reseed it`;
  if (isAheadOf(primary, other))
    return `${other.id} is rewound or copied again, and onDiverged applies to what ${primary.id} lacks`;
  return `${other.id} follows ${primary.id}`;
}

function lossesWith(
  primary: CandidateReport,
  others: readonly CandidateReport[],
  { maintenance }: GroupState,
  recorded: ReplicationRecord,
): string[] {
  const { id, replication } = primary;
  if (isOtherSystem(primary, recorded))
    return [
      `${id} holds another database system, as after a major upgrade, so the group cannot verify that it has every write`,
    ];
  if (replication?.watched?.hasReusedTimeline === true)
    return [`${id} was put back to an older copy, and lacks the writes since that`];
  if (replication?.position?.timeline === recorded.timeline) return [];
  // The position at the start of the maintenance comes from a report that may have been a second old, and says nothing about writes during
  // the maintenance. `left` covers those.
  const reached = [maintenance?.position, replication?.watched?.left];
  const isWhole = reached.every((position) => position === undefined || contains(primary, position));
  return [
    ...(isWhole ? [] : [`${id} lacks writes from before the maintenance, or from during it`]),
    ...others.flatMap((other) => {
      if (isAheadOf(primary, other)) return `${other.id} has writes that ${id} lacks`;
      // A standby that streams has its data from the only primary, whether or not it can tell its position.
      const isUnknown = other.replication?.position === undefined && other.replication?.role !== 'standby';
      if (!isUnknown || stateOf(other) === 'empty') return [];
      const stopped = stateOf(other) === 'stopped' ? 'is stopped and ' : '';
      return `${other.id} ${stopped}cannot tell its position, so it may have writes that ${id} lacks`;
    }),
  ];
}

/** Positions are ordered by their timeline, so a primary whose data has taken another course must be on a later one than every other copy. */
function obstaclesTo(
  primary: CandidateReport,
  others: readonly CandidateReport[],
  { maintenance }: GroupState,
  record: GroupRecord,
): string[] {
  const { id, replication } = primary;
  const recorded = record.replication ?? NO_REPLICATION;
  const position = replication?.position;
  if (replication?.neverPromote === true) return [`${id} is set to never be promoted`];
  if (position === undefined)
    return [`${id} cannot tell its position; make it a standby again, and let the group promote one`];
  if (record.lastActive === undefined || isOtherSystem(primary, recorded)) return [];
  // A copy that has never reached this timeline finds its branch as usual, as after a point-in-time recovery that was repeated.
  const mayShareTimeline = (other: CandidateReport): boolean =>
    stateOf(other) !== 'empty' && (other.replication?.position?.timeline ?? Infinity) >= position.timeline;
  if (replication?.watched?.hasReusedTimeline === true && others.some(mayShareTimeline)) {
    return [
      `${id} was put back to an older copy and has written on the same timeline again, so its standbys cannot tell where they differ from it; ` +
        'stop and empty them, or restore it once more, start it as a standby and promote it, so that it begins a new timeline',
    ];
  }
  const newest = furthest([
    maintenance?.position,
    { timeline: recorded.timeline, offset: '0' },
    ...others.map((other) => (isAheadOf(primary, other) ? other.replication?.position : undefined)),
  ]);
  const branch = recorded.history?.at(-1);
  const isSameCourse =
    id === record.lastActive.id &&
    (branch === undefined || comparePositions(branch, replication?.watched?.history?.at(-1)) === 0);
  const isLater = position.timeline > (newest?.timeline ?? 0);
  if (isLater || (isSameCourse && position.timeline === recorded.timeline && comparePositions(position, newest) >= 0))
    return [];
  return [
    `${id} does not continue the group's data, but its timeline ${position.timeline} is not after ${newest?.timeline ?? 0}; ` +
      'recover it from the archive, or start it as a standby and promote it, so that it begins a new timeline',
  ];
}

/** The record that reserves the group for the primary of a plan. */
export function handedBack(
  { candidates }: GroupState,
  record: GroupRecord,
  primary: CandidateReport,
  askedBy: string,
  nowMs: number,
): GroupRecord {
  const { lastActive, replication: recorded } = record;
  const { position, watched } = primary.replication ?? {};
  // A group without a record adopts its running primary when it is founded.
  if (lastActive === undefined || recorded === undefined || position === undefined) return record;
  const { timeline } = position;
  const isNewSystem = isOtherSystem(primary, recorded);
  const isContinued = !isNewSystem && timeline === recorded.timeline;
  const timelineMax = Math.max(timeline, isNewSystem ? 0 : recorded.timelineMax);
  // A database that streams on another timeline, or that no agent has seen, may belong to a primary that no agent has seen either.
  const departed = candidates.filter(
    (each) =>
      (stateOf(each) ?? 'unknown') !== 'unknown' &&
      (each.replication?.role !== 'standby' || each.replication.position?.timeline === timeline),
  );
  const replication: ReplicationRecord = {
    ...withKnownMembers(recorded, [primary.id]),
    timeline,
    timelineMax,
    system: watched?.system,
    history: watched?.history,
    begun: isContinued ? recorded.begun : recorded.begun?.filter((mark) => !isNewSystem && mark.timeline < timeline),
    demoted: undefined,
    rival: rivalOfSuccessor(
      record,
      departed.map(({ id }) => id),
      false,
    ),
    floor: position,
    floorAgeMs: undefined,
    reservation: { position, timelineMax },
  };
  const active = { id: primary.id, address: primary.address, token: lastActive.token, sinceMs: nowMs };
  const { transitions } = isContinued
    ? record
    : activated({ ...record, handover: undefined }, active, { cause: 'failover', askedBy, endedAtMs: undefined });
  return { lastActive: active, replication, transitions };
}
