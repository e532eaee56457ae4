import { hasLabels } from '../rollout/select.js';
import type { InstanceIdentity, RolloutSpec } from '../rollout/spec.js';
import type { ScopePlan } from './types.js';

/**
 * Adds a warning for each stage whose labels match no instance. A stage with only a percentage needs none, because it always gets a canary.
 */
export function withWarnings(
  plan: ScopePlan,
  rollout: RolloutSpec,
  subscribers: readonly InstanceIdentity[],
): ScopePlan {
  const warnings = rollout.stages.flatMap(({ select }, i) => {
    if (!('labels' in select) || subscribers.some((one) => hasLabels(select, one))) return [];
    const labels = Object.entries(select.labels).map(([key, values]) => `${key}=${[values].flat().join('|')}`);
    return [`stage ${i + 1} of the rollout selects no running instance; label one with ${labels.join(', ')}`];
  });
  return warnings.length === 0 ? plan : { ...plan, warnings: [...(plan.warnings ?? []), ...warnings] };
}
