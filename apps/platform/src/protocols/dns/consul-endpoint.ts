import type { ServiceInstance } from '@corral/registry';
import { consulExtrasOf } from '@corral/registry/internal';
import { onceForEach } from '@corral/serving';
import { isIP } from 'node:net';

const extrasOf = onceForEach((instance: ServiceInstance) => consulExtrasOf(instance));

/**
 * Returns the instance as Consul's DNS shows it for a type of record. A warning lowers its weight, so that an overloaded instance sheds
 * load, and the tagged addresses `lan_ipv4` and `lan_ipv6` let one instance answer for both families.
 */
export function consulEndpointOf(instance: ServiceInstance, type: string): ServiceInstance {
  const { taggedAddresses, warningWeight = instance.weight } = extrasOf(instance);
  const family = type === 'A' ? 4 : type === 'AAAA' ? 6 : undefined;
  const tagged = family && taggedAddresses?.[`lan_ipv${family}`]?.Address;
  const address = tagged !== undefined && isIP(tagged) === family ? tagged : instance.address;
  const weight = instance.health === 'warning' ? warningWeight : instance.weight;
  return address === instance.address && weight === instance.weight ? instance : { ...instance, address, weight };
}
