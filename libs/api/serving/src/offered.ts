import { isLoopback } from '@corral/primitives';
import { ownHostAddresses, ownHostName } from '@corral/recipes/internal';
import type { ServiceInstance } from '@corral/registry';

/**
 * A loopback address is offered only by a server whose callers are all on the instance's machine, because it listens on loopback there. A static
 * one is offered everywhere, because an operator has chosen it for every host.
 */
export function isOfferedAt(listenAddress: string, instance: ServiceInstance): boolean {
  const { address, host, hostAddresses: [first] = [], serviceType } = instance;
  if (serviceType === 'PERMANENT' || !isLoopback(address)) return true;
  return (
    isLoopback(listenAddress) && (first === undefined || host === ownHostName() || ownHostAddresses().includes(first))
  );
}
