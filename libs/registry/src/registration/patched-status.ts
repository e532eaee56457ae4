import type { InstancePatch, InstanceStatus, ServiceInstance } from '../instance/instance.js';

/**
 * A patch may be a copy of the registered instance. Its status is then an override, unless the program has put another one into the copy,
 * so this returns the patch with the status that the process itself means.
 */
export function withOwnStatus(patch: InstancePatch, shown: InstanceStatus): InstancePatch {
  const { ownStatus, status } = patch as Partial<ServiceInstance>;
  const isCopied = ownStatus !== undefined && status !== 'UP' && [status, 'UP'].includes(shown);
  return isCopied ? { ...patch, status: ownStatus } : patch;
}
