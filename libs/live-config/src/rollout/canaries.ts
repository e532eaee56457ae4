/** Chooses the subscribers that try a release. A gate measures nothing unless one of them runs the release. */
import type { Ack } from '../layout/ack.js';
import { DUTY_RANKS, type Group } from './groups.js';
import { bucketOf, hasLabels, seesCandidate } from './select.js';
import { type RolloutState, stageOf } from './state.js';

/** These built-in gates need no specification. Only `applied` accepts a release that is merely delivered. */
export const APPLIED = 'applied';
export const CONFIRMED = 'confirmed';

export const selectedOf = (state: RolloutState, { members }: Group): Ack[] =>
  [...members.keys()].filter((one) => seesCandidate(state, one));

/**
 * Returns the groups that must give evidence in the current stage, each with the members that the stage may take as a canary. These are the
 * affected groups that the stage can reach. If it reaches none, the unaffected groups are used, so that a stage never passes on time alone.
 */
export function groupsOnTrial(state: RolloutState, groups: readonly Group[]): Map<Group, Ack[]> {
  const isLabelled = (one: Ack): boolean => hasLabels(stageOf(state).select, one);
  const labelledApplications = new Set(
    groups.filter(({ members }) => [...members.keys()].some(isLabelled)).map(({ application }) => application),
  );
  // Every application gets a change of the defaults after the last stage, so that stage takes any subscriber of an application in
  // which none has the labels, unless the labels match nothing at all.
  const takesAny = ({ application }: Group): boolean =>
    isLastStage(state) && labelledApplications.size > 0 && !labelledApplications.has(application);
  const reached = groups
    .map((group) => [group, [...group.members.keys()].filter((one) => takesAny(group) || isLabelled(one))] as const)
    .filter(([group, eligible]) => eligible.length + selectedOf(state, group).length > 0);
  const affected = reached.filter(([{ isAffected }]) => isAffected);
  return new Map(affected.length > 0 ? affected : reached);
}

/**
 * Makes sure that the stage selects a working subscriber of each group on trial, if it can. Returns the same state if nothing changes.
 *
 * Once the release is out, it may be the reason why a canary is not serving, and it would then break a second canary too. A canary
 * therefore keeps its place until it is known to be idle for another reason. A group whose canary could vanish without a recorded ending
 * gets no second canary.
 */
export function withCanaries(
  state: RolloutState,
  groups: readonly Group[],
  isKnownIdle: (group: Group, one: Ack) => boolean = () => false,
): RolloutState {
  let next = state;
  for (const [group, eligible] of groupsOnTrial(state, groups)) {
    if (untracedOf(next, groups).includes(group.key)) continue;
    const isIdle = (one: Ack): boolean => (state.hasSelected === true ? isKnownIdle(group, one) : !mayWork(group, one));
    if (selectedOf(next, group).every(isIdle)) {
      const spares = eligible.filter((one) => !seesCandidate(next, one));
      const hasCanary = selectedOf(next, group).length > 0;
      next = withOneOf(next, group, hasCanary ? spares.filter((one) => mayWork(group, one)) : spares);
    }
    next = noteSelected(next, group);
  }
  return next;
}

/**
 * Names a canary in each affected group that the labels of the stages have left out. Call it when the last stage has passed, so that
 * the labelled canaries still protect these groups, and one member tries the release before all of them get it.
 */
export function withStandIns(state: RolloutState, groups: readonly Group[]): RolloutState {
  if (!isLastStage(state) || stageOf(state).promote === 'manual') return state;
  return groups
    .filter((group) => group.isAffected && selectedOf(state, group).length === 0)
    .reduce((next, group) => noteSelected(withOneOf(next, group, [...group.members.keys()]), group), state);
}

/**
 * Returns the keys of the groups that have had a canary without a recorded ending. Controllers of release 263d0b71 note only the
 * application of such a canary.
 */
export function untracedOf({ untraced = [], untracedGroups = [] }: RolloutState, groups: readonly Group[]): string[] {
  return untraced.flatMap((application) => {
    const noted = untracedGroups.filter((key) => key.split(' ')[0] === application);
    const present = groups.filter((group) => group.application === application).map(({ key }) => key);
    return [noted, present].find(({ length }) => length > 0) ?? [application];
  });
}

const isLastStage = ({ stage, stages }: RolloutState): boolean => stage === stages.length - 1;

const mayWork = ({ members }: Group, one: Ack): boolean => DUTY_RANKS[members.get(one)!.duty] <= DUTY_RANKS.ailing;

const isUntraced = ({ details, incarnation }: Ack): boolean =>
  incarnation === undefined || details?.isUntraced === true;

function noteSelected(state: RolloutState, group: Group): RolloutState {
  const selected = selectedOf(state, group);
  const next = selected.length > 0 && state.hasSelected !== true ? { ...state, hasSelected: true } : state;
  if (!selected.some(isUntraced)) return next;
  return {
    ...next,
    untraced: [...new Set([...(next.untraced ?? []), group.application])],
    untracedGroups: [...(next.untracedGroups ?? []), group.key],
  };
}

/**
 * Selects the most suitable of these subscribers by its name, so that the stage keeps its size when the fleet grows. Libraries before
 * release 263d0b71 do not know `canaries`, so the percentage is raised instead if only those are eligible.
 */
function withOneOf(state: RolloutState, { members }: Group, eligible: readonly Ack[]): RolloutState {
  const stage = stageOf(state);
  const ranked = eligible
    .map((one) => ({ one, rank: DUTY_RANKS[members.get(one)!.duty], bucket: bucketOf(state.release, one.instanceId) }))
    .sort((a, b) => a.rank - b.rank || a.bucket - b.bucket);
  const named = ranked.find(({ one }) => (one.incarnation ?? one.hosting) !== undefined);
  if (named !== undefined) return { ...state, canaries: [...(state.canaries ?? []), named.one.instanceId] };
  const lowest = ranked.find(({ one }) => hasLabels(stage.select, one));
  if (lowest === undefined || !('percent' in stage.select)) return state;
  const select = { ...stage.select, percent: (Math.floor(lowest.bucket * 100) + 1) / 100 };
  const widened = { ...stage, select, requestedPercent: stage.requestedPercent ?? stage.select.percent };
  return { ...state, stages: state.stages.map((each) => (each === stage ? widened : each)) };
}
