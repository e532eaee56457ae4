/** Chooses the canaries of a stage. The choice is stored as seats, so that plans, controllers and subscribers all know the same ones. */
import type { Ack } from '../records/ack.js';
import { type RolloutState, type Seat, stageOf } from '../records/rollout-state.js';
import { bucketOf, hasLabels, seesCandidate } from '../records/select.js';
import { DUTY_RANKS, type Group, isRegistered } from './groups.js';
import { awaitsRestart, isRunning } from './soak-evidence.js';
import type { Trial } from './trials.js';

/** A seat changes hands at most this often, because the release may be what makes its canaries leave. */
export const HANDOVERS_MAX = 3;
/** Every subscriber reads the seats. A larger stage therefore selects by hash, and only a sample of its canaries has a seat. */
const SEATS_MAX = 500;

export const selectedOf = (state: RolloutState, { members }: Group): Ack[] =>
  [...members.keys()].filter((one) => seesCandidate(state, one));

export const seatsOf = ({ seats = [] }: RolloutState, { key }: Pick<Group, 'key'>): Seat[] =>
  seats.filter(({ group }) => group === key);

export const isTaken = ({ state }: Seat): boolean => state !== 'left';

const isLastStage = ({ stage, stages }: RolloutState): boolean => stage === stages.length - 1;
const rankOf = ({ members }: Group, one: Ack): number => DUTY_RANKS[members.get(one)!.duty];
const workingAmong = (group: Group, some: Iterable<Ack>): Ack[] =>
  [...some].filter((one) => rankOf(group, one) <= DUTY_RANKS.ailing);

/**
 * Returns the groups that must give evidence in the current stage, each with the members that the stage may take as a canary. These are the
 * affected groups that the stage can reach. If it reaches none, the unaffected groups are used, so that a stage never passes on time alone.
 */
export function groupsOnTrial(state: RolloutState, groups: readonly Group[]): Map<Group, Ack[]> {
  const isLabelled = (one: Ack): boolean => hasLabels(stageOf(state).select, one);
  const labelled = new Set(
    groups.flatMap((each) => ([...each.members.keys()].some(isLabelled) ? each.application : [])),
  );
  // Every application gets a change of the defaults after the last stage, so that stage also reaches those without its labels.
  const takesAny = ({ application }: Group): boolean =>
    isLastStage(state) && labelled.size > 0 && !labelled.has(application);
  const reached = groups
    .map((group) => [group, [...group.members.keys()].filter((one) => takesAny(group) || isLabelled(one))] as const)
    .filter(([group, eligible]) => eligible.length + selectedOf(state, group).length > 0);
  const affected = reached.filter(([{ isAffected }]) => isAffected);
  return new Map(affected.length > 0 ? affected : reached);
}

/** Gives the current stage its seats, unless it has them or there is no subscriber to count. The canaries of earlier stages keep theirs. */
export function beginStage(state: RolloutState, groups: readonly Group[]): RolloutState {
  if (state.seatedStage === state.stage || groups.length === 0) return state;
  const seats = (state.seats ?? untracedSeatsOf(state)).filter(({ isUntraced }) => isUntraced === true);
  let next: RolloutState = { ...state, seatedStage: state.stage, seats };
  const onTrial = groupsOnTrial(next, groups);
  const seatCount = [...onTrial.keys()].reduce((sum, group) => sum + shareOf(state, group), 0);
  if (seatCount > SEATS_MAX) next = selectingByHash(next);
  // A name selects its namesakes in other groups too, so the groups with the least choice choose first.
  for (const group of groups.toSorted((a, b) => a.members.size - b.members.size)) {
    // A rollout without seats has selected by hash, and those canaries keep the release.
    const kept = bestOf(state, group, selectedOf(state.seats === undefined ? state : next, group));
    const eligible = new Set(onTrial.get(group));
    const lacking = shareOf(state, group) - workingAmong(group, kept).filter((one) => eligible.has(one)).length;
    for (const one of kept) eligible.delete(one);
    const added = bestOf(state, group, workingAmong(group, eligible)).slice(0, Math.max(0, lacking));
    const countMax = Math.ceil((SEATS_MAX * Math.max(1, shareOf(state, group))) / Math.max(1, seatCount));
    for (const one of [...kept, ...added].slice(0, countMax)) next = withSeat(next, group, one);
  }
  return fillSeats(next, groups);
}

/** Makes the current stage compare a hash with its percentage, instead of naming each canary. */
function selectingByHash(state: RolloutState): RolloutState {
  const stage = stageOf(state);
  if (!('percent' in stage.select)) return state;
  const requestedPercent = stage.requestedPercent ?? stage.select.percent;
  return { ...state, stages: state.stages.with(state.stage, { ...stage, requestedPercent }) };
}

/** A rollout that was stored without seats names only the groups that have had a canary without a recorded ending. */
function untracedSeatsOf({ untraced = [], untracedGroups = untraced }: RolloutState): Seat[] {
  return [...new Set(untracedGroups)].map((group) => ({
    group,
    name: '',
    state: 'left',
    handovers: 0,
    isUntraced: true,
  }));
}

/** Returns the group's share of the stage, rounded up. Below 100 %, one of several working members stays on the old release. */
function shareOf(state: RolloutState, group: Group): number {
  const { select } = stageOf(state);
  const working = workingAmong(group, group.members.keys());
  const percent = 'percent' in select ? select.percent : 100;
  const share = Math.ceil((working.filter((one) => hasLabels(select, one)).length * percent) / 100);
  return percent < 100 && working.length > 1 ? Math.min(share, working.length - 1) : share;
}

/**
 * Gives a canary to each group on trial that has none. While a group has one, a vacant seat stays so until the stage has passed: a successor
 * would only prolong the stage, and expose one more process.
 */
export function fillSeats(state: RolloutState, groups: readonly Group[]): RolloutState {
  let next = state;
  for (const [group, eligible] of groupsOnTrial(state, groups)) {
    const seats = seatsOf(next, group);
    const [vacant] = seats.filter((seat) => !isTaken(seat)).sort((a, b) => b.handovers - a.handovers);
    const wanted = vacant !== undefined && state.status === 'awaiting-promotion' ? shareOf(state, group) : 1;
    if (seats.filter(isTaken).length >= wanted) continue;
    const selected = selectedOf(next, group);
    // A canary whose ending is not recorded may have crashed, so the release is given to no further process.
    const mayHaveCrashed = selected.length === 0 && seats.some((seat) => seat.isUntraced === true && !isTaken(seat));
    const awaitsStart = vacant !== undefined && state.awaitsStart?.includes(group.application) === true;
    const spares = mayHaveCrashed || awaitsStart ? [] : eligible;
    const free = [selected, spares]
      .map((some) => bestOf(state, group, some))
      .flat()
      .filter((one) => !seats.some(({ name }) => name === one.instanceId));
    const one = workingAmong(group, free)[0] ?? (selected.every((each) => free.includes(each)) ? free[0] : undefined);
    if (one === undefined) continue;
    const handovers = vacant === undefined || state.status === 'awaiting-promotion' ? 0 : vacant.handovers + 1;
    next = withSeat(withoutSeats(next, vacant === undefined ? [] : [vacant]), group, one, handovers);
  }
  return next;
}

/**
 * A process that reads a value at its start gets a release only by starting on it, and a restart may change its name. So the seats of
 * canaries that need a restart go to the next process of their group that starts.
 */
export function seatStarters(trial: Trial, groups: readonly Group[]): RolloutState {
  const isStarting = ({ details, failed }: Ack): boolean => details?.isServing === false && failed == null;
  let next = trial.state;
  for (const [group, eligible] of groupsOnTrial(next, groups)) {
    const { awaitsStart = [], canaries = [] } = next;
    const [selected, seats] = [selectedOf(next, group), seatsOf(next, group)];
    if (!awaitsStart.includes(group.application)) {
      if (selected.some((one) => awaitsRestart(trial, one)))
        next = { ...next, awaitsStart: [...awaitsStart, group.application] };
      continue;
    }
    const isIdle = (one: Ack): boolean => seats.some((seat) => seat.name === one.instanceId && !isTaken(seat));
    const canary =
      selected.find((one) => isStarting(one) || (isRunning(trial, one) && !isIdle(one))) ?? eligible.find(isStarting);
    if (canary === undefined) continue;
    const starting = selected.filter(isStarting).map(({ instanceId }) => instanceId);
    const ended = seats.filter(
      ({ name, state }) =>
        (state === 'offered' || state === 'left') && canaries.includes(name) && !starting.includes(name),
    );
    const handovers = Math.max(0, ...ended.map((seat) => seat.handovers + Number(!isTaken(seat))));
    next = withSeat(withoutSeats(next, ended), group, canary, handovers);
  }
  return next;
}

/** Seats one member of each affected group that the labels have left out. Call it when the last stage has passed with the others. */
export function seatStandIns(state: RolloutState, groups: readonly Group[]): RolloutState {
  if (!isLastStage(state) || stageOf(state).promote === 'manual') return state;
  return groups
    .filter((group) => group.isAffected && selectedOf(state, group).length === 0)
    .reduce((next, group) => withSeat(next, group, bestOf(state, group, [...group.members.keys()])[0]!), state);
}

/** Sorts serving members first. The hash makes other members try each release. */
function bestOf({ release }: RolloutState, group: Group, some: readonly Ack[]): Ack[] {
  return some
    .map((one) => ({
      one,
      rank: rankOf(group, one),
      bucket: bucketOf(release, one.instanceId),
    }))
    .sort((a, b) => a.rank - b.rank || a.bucket - b.bucket)
    .map(({ one }) => one);
}

function withSeat(state: RolloutState, group: Group, one: Ack, handovers = 0): RolloutState {
  const { details, incarnation, instanceId: name } = one;
  const { canaries = [], requests, seats = [] } = state;
  if (seatsOf(state, group).some((seat) => seat.name === name)) return state;
  const named = { ...state, canaries: [...canaries, name], requests: requests && { ...requests, namedCount: 0 } };
  const next = seesCandidate(state, one) ? state : named;
  const wasRegistered = isRegistered(group.members.get(one)!) || undefined;
  const isUntraced = incarnation === undefined || details?.isUntraced;
  const seat: Seat = { group: group.key, name, state: 'offered', handovers, wasRegistered, isUntraced };
  return { ...next, hasSelected: true, seats: [...seats, seat] };
}

/** A canary that loses its seat returns to the old release, so that the stage keeps its size. */
function withoutSeats(state: RolloutState, ended: readonly Seat[]): RolloutState {
  if (ended.length === 0) return state;
  const seats = state.seats!.filter((seat) => !ended.includes(seat));
  const has = (some: readonly Seat[], name: string): boolean => some.some((seat) => seat.name === name);
  return { ...state, seats, canaries: state.canaries?.filter((name) => !has(ended, name) || has(seats, name)) };
}
