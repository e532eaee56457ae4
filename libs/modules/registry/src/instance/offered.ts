import { isLoopback } from '@corral/primitives';
import type { ServiceInstance } from './instance.js';

/** A server that listens on the network offers no loopback address, except a static one, which an operator has chosen for every host. */
export function isOfferedAt(listenAddress: string, { address, serviceType }: ServiceInstance): boolean {
  return serviceType === 'PERMANENT' || !isLoopback(address) || isLoopback(listenAddress);
}
