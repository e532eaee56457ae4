import { comparePositions } from '../database/position.js';
import { reservationIn } from '../database/replica-state.js';
import {
  answerOf,
  hasData,
  isCoveredBy,
  isEmptyBesideData,
  isReplicated,
  whyNoTarget,
  whyNotReady,
  whyUnsafe,
} from './eligibility.js';
import {
  activeIn,
  type Candidate,
  type CandidateReport,
  type GroupRecord,
  type GroupState,
  type LastActive,
  type Maintenance,
  type Pause,
  type SwitchRequest,
  type TransitionCause,
} from './group-state.js';
import { type FlappingPolicy, leastRecentlyFailed, quarantineEndMs } from './quarantine.js';
import { heldPositionOf } from './restarted.js';

/** When a group changes its active by itself. */
export interface FailoverPolicy {
  /** The number of healthy candidates that an automatic failover requires. */
  readonly healthyMin: number;
  /**
   * A candidate with a higher priority becomes active when it has been healthy for this long. Without this value, there is no fail-back.
   */
  readonly failBackAfterMs?: number;
  readonly flapping: FlappingPolicy;
  /** Whether a quarantine only ranks the candidates. Those without data risk nothing by a failover, so their group must not go without an active. */
  readonly quarantineOnlyRanks?: boolean;
  /** Whether the active's process was not ready when its term began. Such a service may be ready only while it is active. */
  readonly hasBegunUnready?: () => boolean;
}

/** What has to happen next in a group, and why. At `untilMs`, the decision changes even if the state does not. */
export type Step =
  /** The active goes on. */
  | { readonly kind: 'stay'; readonly reason: string; readonly untilMs?: number }
  /** There is no active, and no candidate may take over. */
  | { readonly kind: 'wait'; readonly reason: string }
  /** The group fails over too often, so there is no automatic failover before `untilMs`. */
  | { readonly kind: 'quarantine'; readonly reason: string; readonly untilMs: number }
  /** The candidate `id` fences the old active. */
  | { readonly kind: 'fence'; readonly id: string; readonly old: LastActive; readonly reason: string }
  /** The candidate `id` becomes active. */
  | {
      readonly kind: 'activate';
      readonly id: string;
      readonly cause: TransitionCause;
      /** The operator who asked for it. */
      readonly askedBy?: string;
      readonly reason: string;
    }
  /** The active `id` stops, and `to` takes over. */
  | {
      readonly kind: 'step-down';
      readonly id: string;
      readonly to: string;
      readonly cause: TransitionCause;
      readonly askedBy?: string;
      readonly reason: string;
    };

/** Decides for the whole group. Candidates that see the same state come to the same decision. */
export function decide(group: GroupState, policy: FailoverPolicy, nowMs: number): Step {
  const { record } = group;
  if (record === 'damaged') {
    return { kind: 'wait', reason: 'the last active is unknown: an operator has to confirm that it is fenced' };
  }
  if (group.maintenance !== undefined) return { kind: 'wait', reason: maintenanceReason(group.maintenance) };
  const active = activeIn(group);
  return active === undefined
    ? withoutActive(group, record, policy, nowMs)
    : withActive(group, record, active, { policy, nowMs });
}

interface DecisionInputs {
  readonly policy: FailoverPolicy;
  readonly nowMs: number;
}

function withActive(
  group: GroupState,
  record: GroupRecord,
  active: LastActive,
  { policy, nowMs }: DecisionInputs,
): Step {
  const { id } = active;
  const own = group.candidates.find((candidate) => candidate.id === id);
  const standbys = group.candidates.filter((candidate) => candidate.id !== id);
  const best = standbys
    .filter((each) => isHealthy(each) && whyNotReady(each, group, record) === undefined)
    .sort(byPriority)[0];

  const request = requestOf(group, active);
  const wanted = request?.to === undefined ? best : standbys.find((candidate) => candidate.id === request.to);
  const isAllowed =
    wanted !== undefined && (request?.acceptDataLoss === true || whyNoTarget(wanted, record) === undefined);
  if (request !== undefined && isAllowed && (request.isForced || isHealthy(wanted))) {
    const { askedBy } = request;
    return { kind: 'step-down', id, to: wanted.id, cause: causeOf(request), askedBy, reason: `asked by ${askedBy}` };
  }

  // The active's znode is missing for a moment after an operator has deleted it.
  if (own === undefined) return { kind: 'stay', reason: 'the active holds its grant' };
  if (!isHealthy(own)) {
    if (best === undefined) return { kind: 'stay', reason: 'the active is unhealthy, and so is every standby' };
    const obstacle = obstacleTo(group, record, policy, nowMs);
    if (obstacle?.kind === 'wait') return { kind: 'stay', reason: obstacle.reason };
    return (
      obstacle ?? { kind: 'step-down', id, to: best.id, cause: 'unhealthy', reason: `unhealthy: ${own.problem ?? ''}` }
    );
  }

  const mayServe = best?.notReady === undefined || policy.hasBegunUnready?.() === true;
  const isPreferred = best !== undefined && best.priority > own.priority && mayServe;
  if (!isPreferred || policy.failBackAfterMs === undefined) {
    return { kind: 'stay', reason: 'the active is healthy' };
  }
  if (group.paused !== undefined) return { kind: 'stay', reason: pauseReason(group.paused) };
  const failBackAtMs = Math.max(
    best.changedAtMs + policy.failBackAfterMs,
    quarantineEndMs(record.transitions, policy.flapping),
  );
  return failBackAtMs > nowMs
    ? { kind: 'stay', reason: `${best.id} is preferred, and has to stay healthy first`, untilMs: failBackAtMs }
    : { kind: 'step-down', id, to: best.id, cause: 'fail-back', reason: `${best.id} has a higher priority` };
}

function withoutActive(group: GroupState, record: GroupRecord, policy: FailoverPolicy, nowMs: number): Step {
  const { handover, lastActive } = record;
  const request = requestOf(group, lastActive);
  const hasPositions = isReplicated(group, record);
  const next = hasPositions
    ? replicatedSuccessor(group, record, request)
    : successor(withoutQuarantined(group, record, { policy, nowMs }), record);
  if (typeof next !== 'object') return { kind: 'wait', reason: next ?? 'no candidate is healthy' };
  // A failed database steps down without asking the policy, so the policy applies here.
  const isOrdered = handover?.cause === 'switchover' || handover?.cause === 'failover';
  const isApproved =
    handover !== undefined && group.paused === undefined && !(hasPositions && handover.cause === 'unhealthy');
  const isPlanned = request !== undefined || isOrdered || isApproved;
  if (lastActive === undefined || next.id === lastActive.id || isPlanned) return takeOver(next, group, record);

  const obstacle = obstacleTo(group, record, policy, nowMs);
  if (obstacle === undefined) return takeOver(next, group, record);
  // The last active may return despite the obstacle, because its return is not a failover.
  const former = group.candidates.find(({ id }) => id === lastActive.id);
  const mayReturn = former !== undefined && isHealthy(former) && whyUnsafe(former, group, record) === undefined;
  return mayReturn ? takeOver(former, group, record) : obstacle;
}

/** During a quarantine that only ranks, an unplanned takeover goes to the healthy candidates whose last failure is the oldest. */
function withoutQuarantined(group: GroupState, record: GroupRecord, { policy, nowMs }: DecisionInputs): GroupState {
  const { handover, lastActive, transitions } = record;
  const isPlanned = handover?.to !== undefined || requestOf(group, lastActive) !== undefined;
  const isRanked = policy.quarantineOnlyRanks === true && quarantineEndMs(transitions, policy.flapping) > nowMs;
  if (isPlanned || !isRanked) return group;
  const others = group.candidates.filter((each) => isHealthy(each) && each.id !== lastActive?.id);
  const first = leastRecentlyFailed(others, transitions);
  return { ...group, candidates: group.candidates.filter((each) => !others.includes(each) || first.includes(each)) };
}

function takeOver({ id, replication }: Candidate, group: GroupState, { handover, lastActive }: GroupRecord): Step {
  const request = requestOf(group, lastActive);
  // The history names the operator who has forced the choice, whatever had ended the term before.
  const isForced = request?.isForced === true && (request.to ?? id) === id && replication?.isHeldOver !== true;
  const forced = isForced ? ({ cause: 'failover', askedBy: request.askedBy } as const) : undefined;
  if (lastActive === undefined)
    return { kind: 'activate', id, ...forced, cause: 'first-start', reason: 'the group is new' };
  if (lastActive.id === id)
    return { kind: 'activate', id, cause: 'restart', ...forced, reason: `${id} was active last` };
  if (lastActive.end === undefined) {
    return { kind: 'fence', id, old: lastActive, reason: `${lastActive.id} has not stopped in order` };
  }
  const cause = handover?.cause ?? (request && causeOf(request)) ?? 'crash';
  const askedBy = handover === undefined ? request?.askedBy : handover.askedBy;
  return { kind: 'activate', id, cause, askedBy, ...forced, reason: `${lastActive.id} is ${lastActive.end}` };
}

/** What the policy would say if this candidate were lost now. A pause is left out, because every reader sees it. */
export function afterLossOf(id: string, group: GroupState, policy: FailoverPolicy, nowMs: number): Step | undefined {
  if (group.record === 'damaged') return undefined;
  const candidates = group.candidates.filter((candidate) => candidate.id !== id);
  return obstacleTo({ ...group, candidates, paused: undefined }, group.record, policy, nowMs);
}

/** Returns what prevents an automatic failover now, if anything does. */
function obstacleTo(
  { candidates, paused }: GroupState,
  { transitions }: GroupRecord,
  { flapping, healthyMin, quarantineOnlyRanks }: FailoverPolicy,
  nowMs: number,
): Extract<Step, { kind: 'wait' | 'quarantine' }> | undefined {
  if (paused !== undefined) return { kind: 'wait', reason: pauseReason(paused) };
  const healthy = candidates.filter(isHealthy).length;
  if (healthy < healthyMin) {
    return { kind: 'wait', reason: `too few healthy candidates for a failover: ${healthy} of ${healthyMin}` };
  }
  if (quarantineOnlyRanks === true) return undefined;
  const untilMs = quarantineEndMs(transitions, flapping);
  return untilMs > nowMs ? { kind: 'quarantine', reason: 'the group fails over too often', untilMs } : undefined;
}

/**
 * Chooses the candidate that takes over. The last active needs no fencing, so it returns if the next candidate cannot fence it, unless an
 * operator has asked for another one.
 */
function successor(group: GroupState, record: GroupRecord): Candidate | undefined {
  const next = preferred(group, record);
  const { lastActive } = record;
  if (next?.fencingError === undefined || lastActive?.end !== undefined) return next;
  if (requestOf(group, lastActive) !== undefined) return next;
  return group.candidates.find((candidate) => candidate.id === lastActive?.id && isHealthy(candidate)) ?? next;
}

/** Returns the candidate that was asked for, or else the one that has begun to take over, or else the best one. */
function preferred(group: GroupState, { handover, lastActive }: GroupRecord): Candidate | undefined {
  const request = requestOf(group, lastActive);
  const forced = request?.isForced === true ? group.candidates.find(({ id }) => id === request.to) : undefined;
  if (forced !== undefined) return forced;
  const healthy = group.candidates.filter(isHealthy);
  const withId = (wanted: string | undefined): Candidate | undefined => healthy.find(({ id }) => id === wanted);
  const begun = group.contenders.find(({ token }) => token > (lastActive?.token ?? 0));
  const named = withId(handover?.to) ?? withId(request?.to) ?? withId(begun?.id);
  if (named !== undefined) return named;
  // An active that has just stepped down comes last. Otherwise the last active wins a tie, because it has the newest data.
  const hasLeft = handover !== undefined || request !== undefined;
  const others = healthy.filter(({ id }) => id !== lastActive?.id).sort(byPriority);
  const former = withId(lastActive?.id);
  const [best] = others;
  if (best === undefined || former === undefined) return best ?? former;
  return hasLeft || best.priority > former.priority ? best : former;
}

/** The operator's request, unless it is about an earlier active. */
function requestOf({ request }: GroupState, lastActive: LastActive | undefined): SwitchRequest | undefined {
  return request?.token === (lastActive?.token ?? 0) ? request : undefined;
}

export const maintenanceReason = ({ askedBy }: Maintenance): string =>
  `${askedBy} has put the group into maintenance mode`;

const pauseReason = ({ askedBy }: Pause): string => `automatic failover was paused by ${askedBy}`;

const causeOf = ({ isForced }: SwitchRequest): TransitionCause => (isForced ? 'failover' : 'switchover');

const isHealthy = ({ problem }: Candidate): boolean => problem === undefined;

const byPriority = (a: Candidate, b: Candidate): number => b.priority - a.priority || (a.id < b.id ? -1 : 1);

/** Returns the next active of a group in which replication positions decide, or the reason why there is none yet. */
export function replicatedSuccessor(
  group: GroupState,
  record: GroupRecord,
  request: SwitchRequest | undefined,
): Candidate | string {
  const { candidates, contenders } = group;
  const { handover, lastActive } = record;
  const heldOver = candidates.find(({ id, replication }) => id === lastActive?.id && replication?.isHeldOver === true);
  if (heldOver !== undefined) return heldOver;

  const named = request?.to ?? handover?.to;
  const isForced = ({ id }: Candidate): boolean => request?.isForced === true && (request.to ?? id) === id;
  const mayLoseData = (candidate: Candidate): boolean =>
    request?.acceptDataLoss === true &&
    isForced(candidate) &&
    // Accepting the loss of some writes is not accepting the loss of the whole database, so an empty server has to be named.
    (candidate.id === request.to || !isEmptyBesideData(candidate, candidates)) &&
    candidate.replication?.neverPromote !== true &&
    (candidate.replication === undefined || answerOf(candidate, record) !== undefined);
  const eligible = candidates.filter(
    (candidate) =>
      (candidate.problem === undefined || (isForced(candidate) && candidate.id === request?.to)) &&
      (mayLoseData(candidate) || whyUnsafe(candidate, group, record) === undefined),
  );

  // A promotion under way is not interrupted by a late answer.
  const begunId = contenders.find(({ token }) => token > (lastActive?.token ?? 0))?.id;
  const begun = eligible.find(({ id }) => id === begunId);
  if (begun !== undefined) return begun;

  // The group need not wait for a standby that is slow to replay if an eligible candidate has everything that the slow one received, unless
  // an operator has named the slow one.
  const isNeedless = (slow: Candidate): boolean =>
    slow.id !== named &&
    eligible.some((each) => {
      const answer = answerOf(each, record);
      return answer !== undefined && isCoveredBy(slow, answer, record);
    });
  const awaited = candidates.filter(
    (each) =>
      each.replication !== undefined &&
      // A standby of a foreign primary answers only once an operator has accepted its promotion.
      (each.replication.isForeign !== true || (request?.acceptDataLoss === true && isForced(each))) &&
      each.problem === undefined &&
      answerOf(each, record) === undefined &&
      !isNeedless(each),
  );
  // The old active's final position makes the other answers unnecessary for a candidate that has reached it.
  const final = record.replication?.demoted?.position;
  const target = eligible.find(({ id }) => id === named);
  const hasAll = final !== undefined && comparePositions(target?.replication?.position, final) >= 0;
  if (target !== undefined && (hasAll || mayLoseData(target) || target.replication === undefined)) return target;
  const kept = awaited.find(({ replication }) => replication?.keepsPrimary !== undefined)?.replication?.keepsPrimary;
  if (kept !== undefined)
    return `the agent of ${lastActive?.id ?? 'the last active'} is absent, and the standbys stay with its database: ${kept}`;
  if (awaited.length > 0 && reservationIn(record.replication) !== undefined)
    return `waiting for ${lastActive?.id ?? 'the last active'} to adopt the primary that was left running`;
  if (awaited.length > 0) return `waiting for the position of ${awaited.map(({ id }) => id).join(', ')}`;

  const [best] = rankSuccessors(eligible, group, record, request);
  if (best !== undefined) return whyFormerIsAwaited(best, group, record) ?? best;
  const reasons = candidates.map((each) => `${each.id}: ${each.problem ?? whyUnsafe(each, group, record) ?? ''}`);
  return `no candidate can be promoted safely; ${reasons.join('; ')}`;
}

/** Orders the eligible candidates by their data, and breaks ties. */
function rankSuccessors(
  eligible: readonly CandidateReport[],
  group: GroupState,
  record: GroupRecord,
  request: SwitchRequest | undefined,
): CandidateReport[] {
  const { handover, lastActive } = record;
  const named = request?.to ?? handover?.to;
  // An active that has stepped down loses a tie, and one that has crashed wins it, as in a group without positions.
  const isFormer = ({ id }: Candidate): boolean => id === lastActive?.id;
  const hasLeft = handover !== undefined || request !== undefined;
  const first = (test: (candidate: CandidateReport) => boolean, a: CandidateReport, b: CandidateReport): number =>
    Number(test(b)) - Number(test(a));
  // A restarted primary that cannot tell its position is safe only if no other member has more, so it comes before all positions.
  const isBackWithMost = (each: CandidateReport): boolean =>
    isFormer(each) &&
    heldPositionOf(each.replication) === undefined &&
    (each.replication?.isComplete === true || each.replication?.reload !== undefined) &&
    whyUnsafe(each, group, record) === undefined;
  return eligible.toSorted(
    (a, b) =>
      first((each) => each.replication !== undefined, a, b) ||
      first(isBackWithMost, a, b) ||
      comparePositions(heldPositionOf(b.replication), heldPositionOf(a.replication)) ||
      first((each) => each.replication?.position !== undefined, a, b) ||
      first((each) => each.id === named, a, b) ||
      first((each) => hasData(each.replication), a, b) ||
      first((each) => each.replication?.condition?.unready === undefined, a, b) ||
      first((each) => isFormer(each) && each.replication?.position === undefined, a, b) ||
      first((each) => !(hasLeft && isFormer(each)), a, b) ||
      b.priority - a.priority ||
      first(isFormer, a, b) ||
      (a.id < b.id ? -1 : 1),
  );
}

/** A crashed primary is often back within seconds. That wait is better than a successor that is known to lack writes. */
function whyFormerIsAwaited(
  best: CandidateReport,
  { candidates }: GroupState,
  record: GroupRecord,
): string | undefined {
  const former = candidates.find(({ id }) => id === record.lastActive?.id);
  if (former === undefined || answerOf(former, record) !== undefined) return undefined;
  const lacksWrites = comparePositions(heldPositionOf(best.replication), former.replication?.lastWrite) < 0;
  return lacksWrites ? `waiting for ${former.id} to restart, because ${best.id} lacks its last writes` : undefined;
}
