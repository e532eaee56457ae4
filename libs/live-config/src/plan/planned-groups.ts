import { selectedOf, withCanaries, withStandIns } from '../rollout/canaries.js';
import type { Group } from '../rollout/groups.js';
import type { RolloutSpec } from '../rollout/spec.js';
import { startRollout } from '../rollout/state.js';
import type { PlannedGroup, ScopePlan } from './types.js';

const NAMES_MAX = 100;

/**
 * Simulates the stages of a release on the present subscribers. It warns of each affected group in which no serving canary would try the
 * release.
 */
export function withGroups(
  plan: ScopePlan,
  release: number,
  { stages }: RolloutSpec,
  all: readonly Group[],
): ScopePlan {
  let state = startRollout(release, plan.release, stages, 0);
  const states = stages.map((_stage, stage) => (state = withCanaries({ ...state, stage }, all)));
  states.push(withStandIns(state, all));
  const warnings = [...(plan.warnings ?? [])];
  const groups = all
    .filter(({ isAffected }) => isAffected)
    .map((group): PlannedGroup => {
      const { application, key, members, profiles } = group;
      const first = states.find((each) => selectedOf(each, group).length > 0);
      const canaries = first === undefined ? [] : selectedOf(first, group);
      const [canary] = canaries;
      // A stage whose labels match nothing has its own warning.
      if (canary === undefined && state.hasSelected === true) warnings.push(`no stage gives ${key} a canary`);
      if (canary !== undefined && canaries.every((one) => members.get(one)!.duty !== 'serving'))
        warnings.push(`the canary ${canary.instanceId} is not serving: ${members.get(canary)!.reason}`);
      const names = canaries.slice(0, NAMES_MAX).map(({ instanceId }) => instanceId);
      return { application, profiles, subscribers: members.size, canaries: names, stage: first?.stage };
    });
  return { ...plan, groups, ...(warnings.length > 0 && { warnings }) };
}
