/**
 * A replica that drains to load a new list of instances changes the lists of its own callers. If those left service for that too, two
 * services that list each other would reload for ever. So such a drain is marked, and only callers that follow it at no cost do so.
 */
import { servingOf } from '@corral/probes';
import type { ServiceInstance } from '@corral/registry';

/** The reason of the status `DRAINING` during such a reload. */
export const RELOADING = 'reloading';

/** Returns the instance as it was before its drain, if that drain is only for a new list of instances. */
export function withoutReloadDrain(instance: ServiceInstance): ServiceInstance {
  const { 'corral-reason': reason, ...metadata } = instance.metadata;
  const serving = servingOf(instance);
  const isReloading = reason === RELOADING && !serving.isServing && serving.cause === 'stopping';
  return isReloading ? { ...instance, status: 'UP', metadata } : instance;
}
