import { type NamespacePolicy, rolloutUnder } from '../policy/policy.js';
import { hasLabels } from '../rollout/select.js';
import type { InstanceIdentity } from '../rollout/spec.js';
import type { ScopePlan } from './types.js';

/**
 * Warns if the required strategy would wait for a canary that does not exist. Only its first stage can: stages are cumulative, and a
 * percentage is raised until it selects a subscriber with the labels.
 */
export function withWarnings(
  plan: ScopePlan,
  policy: NamespacePolicy,
  subscribers: readonly InstanceIdentity[],
): ScopePlan {
  const select = rolloutUnder(policy, {})?.stages[0]?.select;
  const isStaged = select !== undefined && plan.documents.length > 0 && subscribers.length > 0;
  if (!isStaged || !('labels' in select) || subscribers.some((one) => hasLabels(select, one))) return plan;
  const labels = Object.entries(select.labels).map(([key, values]) => `${key}=${[values].flat().join('|')}`);
  const warning = `the first stage of the required strategy ${policy.requiredStrategy} selects no running instance; label one with ${labels.join(', ')}`;
  return { ...plan, warnings: [warning] };
}
