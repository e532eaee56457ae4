import type { InstanceChanges, InstanceList } from '@corral/api';
import type { ServiceInstance } from '@corral/registry';
import type { LiveEvent } from '../../common/live/read-events.js';

/** The instances of a service as its watch tells them. */
export interface Instances {
  /** Whether many instances vanished at once and are kept until probes show that they are dead. */
  readonly preserved: boolean;
  readonly byId: ReadonlyMap<string, ServiceInstance>;
}

/** The state after an event of `v1/registry/services/{service}/watch`. */
export function foldInstances(before: Instances | undefined, { kind, data }: LiveEvent): Instances {
  if (kind === 'full') {
    const { instances, preserved } = data as InstanceList;
    return { preserved, byId: new Map(instances.map((instance) => [instance.id, instance])) };
  }
  const { preserved, added, updated, removed } = data as InstanceChanges;
  const byId = new Map(before?.byId);
  for (const instance of [...added, ...updated]) byId.set(instance.id, instance);
  for (const id of removed) byId.delete(id);
  return { preserved, byId };
}
