import type { ServiceInstance } from '../../common/api/types.js';
import type { WatchEvent } from '../../common/live/use-live.js';

/** The instances of a service as its watch tells them. */
export interface Instances {
  /** Whether many instances vanished at once and are kept until probes show that they are dead. */
  readonly preserved: boolean;
  readonly byId: ReadonlyMap<string, ServiceInstance>;
}

/** Returns the state after an event. */
export function foldInstances(
  before: Instances | undefined,
  { kind, data }: WatchEvent<'/v1/registry/services/{service}/watch'>,
): Instances {
  if (kind === 'full') {
    const { instances, preserved } = data;
    return { preserved, byId: new Map(instances.map((instance) => [instance.id, instance])) };
  }
  const { preserved, added, updated, removed } = data;
  const byId = new Map(before?.byId);
  for (const instance of [...added, ...updated]) byId.set(instance.id, instance);
  for (const id of removed) byId.delete(id);
  return { preserved, byId };
}
