import { createHash } from 'node:crypto';
import type { InstanceIdentity, StageSelector, StageSpec } from './rollout-spec.js';

/** What decides who sees the candidate: its number, its stages, and how far it got. */
export interface RolloutReach {
  readonly release: number;
  readonly stages: readonly StageSpec[];
  /** The current stage, from 0. */
  readonly stage: number;
  readonly canaries?: readonly string[] | undefined;
  readonly seats?: readonly unknown[] | undefined;
}

/**
 * Whether an instance sees the release that is being rolled out. A pure function, so every instance decides for itself and the
 * platform, asked, gives the same answer.
 */
export function seesCandidate(reach: RolloutReach, instance: InstanceIdentity): boolean {
  if (reach.canaries?.includes(instance.instanceId) === true) return true;
  return reach.stages
    .slice(0, reach.stage + 1)
    .some((stage) => !isCounted(reach, stage) && selects(stage.select, reach.release, instance));
}

/** Whether the stage selects only the names in `canaries`, instead of comparing a hash with its percentage. */
export const isCounted = ({ seats }: RolloutReach, { requestedPercent, select }: StageSpec): boolean =>
  seats !== undefined && requestedPercent === undefined && 'percent' in select && select.percent < 100;

function selects(select: StageSelector, release: number, instance: InstanceIdentity): boolean {
  return (
    hasLabels(select, instance) && (!('percent' in select) || bucketOf(release, instance.instanceId) < select.percent)
  );
}

/** Whether an instance has the labels of a selector, if that names any. */
export function hasLabels(select: StageSelector, instance: InstanceIdentity): boolean {
  if (!('labels' in select)) return true;
  return Object.entries(select.labels).every(([key, values]) => {
    const label = Object.hasOwn(instance.labels, key) ? instance.labels[key] : undefined;
    return label !== undefined && (typeof values === 'string' ? values === label : values.includes(label));
  });
}

/**
 * Where an instance stands between 0 and 100. The release goes into the hash, so that it is not always the same instances that
 * meet a new release first; and an instance within 5 % is also within 25 %, so no instance goes back when a stage widens.
 */
export function bucketOf(release: number, instanceId: string): number {
  const digest = createHash('sha256').update(`${release}:${instanceId}`).digest();
  return (digest.readUInt32BE(0) / 0x1_0000_0000) * 100;
}
