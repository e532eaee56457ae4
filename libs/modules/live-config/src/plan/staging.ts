/** Decides how a change reaches its subscribers. Every way of publishing and every preview calls `planStaging`, so they cannot disagree. */
import type { PlannedGroup } from '../records/planned-group.js';
import { judgingOf } from '../records/release-watch.js';
import { REQUESTS, type StageSpec } from '../records/rollout-spec.js';
import { type RolloutState, startRollout } from '../records/rollout-state.js';
import { hasLabels } from '../records/select.js';
import type { Group } from '../rollout/groups.js';
import { countProblemOf } from '../rollout/requests/survey.js';
import { evidenceKindOf } from '../rollout/rollout-evidence.js';
import { beginStage, seatStandIns, selectedOf } from '../rollout/seats.js';
import { describeScope, type Scope } from '../values/names.js';
import { type NamespacePolicy, type RolloutChoice, rolloutUnder } from './policy.js';
import type { StagingPlan } from './types.js';

const NAMES_MAX = 100;
const NO_PROCESS =
  'no process is present, so the rollout fails at its timeout unless one starts; a named strategy, such as canary, would be skipped';

/** What the rules must know about a change. */
export interface StagedChange extends RolloutChoice {
  readonly scope: Scope;
  /** The number that the release will get. */
  readonly release: number;
  readonly base: number;
  readonly changesDocuments: boolean;
  /** Whether the change is a rollback to the previous release. */
  readonly goesBack: boolean;
  readonly isFromFolder: boolean;
}

export interface Staging extends StagingPlan {
  readonly warnings: readonly string[];
  /** The first state of the rollout, without its timestamps. It is absent if all subscribers get the release at once. */
  readonly state?: RolloutState | undefined;
}

export const AT_ONCE: Staging = { warnings: [] };

/** `groups` are the present subscribers of the scope. @throws InvalidInputError if the policy does not allow the writer's choice */
export function planStaging(change: StagedChange, policy: NamespacePolicy, groups: readonly Group[]): Staging {
  const { stages } = rolloutUnder(policy, change) ?? {};
  if (stages === undefined) return AT_ONCE;
  const strategySkipped = whySkipped(change, stages, groups);
  if (strategySkipped !== undefined) return { strategySkipped, warnings: [] };
  let last: RolloutState = {
    ...startRollout(change.release, change.base, stages, 0),
    ...(groups.length > 0 && { seats: [] }),
    ...judgingOf(change),
  };
  const states = stages.map((_stage, stage) => (last = beginStage({ ...last, stage }, groups)));
  states.push(seatStandIns(last, groups));
  const planned = groups.filter(({ isAffected }) => isAffected).map((group) => planGroup(group, states));
  return {
    strategy: change.strategy ?? policy.requiredStrategy,
    stages,
    groups: planned.map(({ group }) => group),
    warnings: [...unmatchedStages(stages, groups), ...planned.flatMap(({ warnings }) => warnings)],
    state: states[0],
  };
}

function whySkipped(change: StagedChange, stages: readonly StageSpec[], groups: readonly Group[]): string | undefined {
  const { changesDocuments, goesBack, isFromFolder, rollout, scope, strategy } = change;
  if (goesBack && (rollout ?? strategy) === undefined) return 'the release goes back to the previous one';
  if (!changesDocuments && rollout === undefined) return 'the release changes no document';
  // A caller that passes stages itself may start a canary, or promote by hand, only afterwards.
  const awaitsCanary = rollout !== undefined && (!isFromFolder || stages.some(({ promote }) => promote === 'manual'));
  if (groups.length > 0 || awaitsCanary) return undefined;
  return `no process of ${scope.application === undefined ? scope.namespace : describeScope(scope)} is present`;
}

/** A stage with only a percentage needs no warning, because it always gets a canary. */
function unmatchedStages(stages: readonly StageSpec[], groups: readonly Group[]): string[] {
  const subscribers = groups.flatMap(({ members }) => [...members.keys()]);
  if (subscribers.length === 0) return stages.every(({ gate }) => gate === undefined) ? [] : [NO_PROCESS];
  return stages.flatMap(({ select }, i) => {
    if (!('labels' in select) || subscribers.some((one) => hasLabels(select, one))) return [];
    const labels = Object.entries(select.labels).map(([key, values]) => `${key}=${[values].flat().join('|')}`);
    return [`stage ${i + 1} of the rollout selects no running instance; label one with ${labels.join(', ')}`];
  });
}

/** `states` are those in which the stages would begin with the present subscribers. */
function planGroup(group: Group, states: readonly RolloutState[]): { group: PlannedGroup; warnings: string[] } {
  const { application, key, members, profiles } = group;
  const { hasSelected, stages } = states.at(-1)!;
  const first = states.find((each) => selectedOf(each, group).length > 0);
  const canaries = first === undefined ? [] : selectedOf(first, group);
  const [canary] = canaries;
  const evidence = canary && evidenceKindOf(canaries);
  const warnings: string[] = [];
  // A stage whose labels match nothing has its own warning.
  if (canary === undefined && hasSelected === true) warnings.push(`no stage gives ${key} a canary`);
  if (canary !== undefined && canaries.every((one) => members.get(one)!.duty !== 'serving'))
    warnings.push(`the canary ${canary.instanceId} is not serving: ${members.get(canary)!.reason}`);
  const countProblem = countProblemOf(canaries);
  if (countProblem !== undefined) warnings.push(`${key} does not count its requests: ${countProblem}`);
  else if (canary !== undefined && evidence !== 'requests' && stages.some(({ gate }) => gate === REQUESTS))
    warnings.push(
      `${key} is not known to count its requests, which the gate ${REQUESTS} needs; give "corral run" --metrics, or use the gate auto`,
    );
  const names = canaries.slice(0, NAMES_MAX).map(({ instanceId }) => instanceId);
  return {
    group: { application, profiles, subscribers: members.size, canaries: names, stage: first?.stage, evidence },
    warnings,
  };
}
