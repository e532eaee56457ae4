/**
 * An instance's `status` is derived from two facts with different writers: the status that its process reports, and the override of an
 * operator or an evacuation. The znode holds the result, because Curator reads only that. This file does no I/O.
 */
import type { RegisteredInstance } from './curator-json.js';
import type { InstanceStatus } from './instance.js';

/** What an operator or an evacuation has decided about an instance. */
export interface Override {
  /** The status that an operator has set. It is never UP, because enabling an instance removes the status. */
  readonly status?: InstanceStatus | undefined;
  /** An operator's weight. */
  readonly weight?: number | undefined;
  readonly isEvacuated?: boolean | undefined;
}

export type Statuses = Pick<RegisteredInstance, 'ownStatus' | 'status'>;

/** Returns the status that the process reports. In a record of an earlier release, that status cannot be distinguished from an override. */
export function ownStatusOf({ ownStatus, status }: Statuses): InstanceStatus {
  return ownStatus ?? status;
}

/**
 * Whether the instance has a single status, which the last writer sets. A lease without an incarnation is often registered by a script on a
 * program's behalf, so there may be no process that will ever say that it is ready.
 */
export function hasSingleStatus({ incarnation, lease }: RegisteredInstance): boolean {
  return lease !== undefined && incarnation === undefined;
}

/** The status that callers see. It is UP only if the process is ready and there is no override. */
export function statusUnder(ownStatus: InstanceStatus, { isEvacuated = false, status }: Override): InstanceStatus {
  return status ?? (isEvacuated && ownStatus === 'UP' ? 'DRAINING' : ownStatus);
}

/** The instance with these statuses. It has `ownStatus` only while it is not UP, so that most instances do not pay for the field. */
export function withStatuses<Instance extends Statuses>(instance: Instance, { ownStatus, status }: Statuses): Instance {
  const kept = status === 'UP' ? undefined : ownStatus;
  if (instance.status === status && instance.ownStatus === kept) return instance;
  const { ownStatus: _before, ...rest } = instance;
  return { ...rest, status, ...(kept !== undefined && { ownStatus: kept }) } as Instance;
}

/** The instance as callers see it under the override. */
export function withOverride<Instance extends RegisteredInstance>(instance: Instance, override: Override): Instance {
  const ownStatus = ownStatusOf(instance);
  const derived = withStatuses(instance, { ownStatus, status: statusUnder(ownStatus, override) });
  return override.weight === undefined ? derived : { ...derived, weight: override.weight };
}
