/** These functions say what a registration reveals about its host. They do no I/O of their own. */
import type { InstanceSpec } from '@corral/registry';
import { LOCAL_NAMES } from '@corral/registry/internal';
import { isIP, isIPv6 } from 'node:net';
import type { AgentRecord } from './agent-record.js';

/** A stored registration and one that is being made both have this shape. */
export interface Registration {
  readonly instance: Pick<InstanceSpec, 'address' | 'port' | 'service'> & { readonly id: string };
  readonly record: Pick<AgentRecord, 'id' | 'node'>;
}

/** The id of an instance ends with the name of its node if it has one, and otherwise with its address. */
export const isNamed = ({ instance, record }: Registration): boolean =>
  record.node !== instance.address && instance.id.endsWith(`@${record.node}`);

/** A registration's node is certainly its host if it was named or has the instance's address. Any other node may be a proxy. */
export const isNodeCertain = (registration: Registration): boolean =>
  isNamed(registration) || registration.record.node === registration.instance.address;

/** Two registrations with one address are on one host, unless they name different nodes or every host has that address. */
export function isSameHost(one: Registration, other: Registration): boolean {
  if (isNamed(one) && isNamed(other)) return one.record.node === other.record.node;
  const { address, port } = one.instance;
  return address === other.instance.address && (!LOCAL_NAMES.has(address) || port === other.instance.port);
}

const wordsOf = (text: string): string => `-${text.toLowerCase().replaceAll(/[^a-z\d]+/gu, '-')}-`;

/**
 * Says whether other hosts probably make up the same id. Consul's default id is the service's name, and Spring's adds the profiles and the
 * port. Any further digit is taken for the mark of one host or process, as in `web01`, an address or a random id.
 */
export function hasCommonId({ instance: { address, port, service }, record: { id } }: Registration): boolean {
  if (id === service) return true;
  const [words, ending] = [wordsOf(id.replace(service, '')), `-${port}-`];
  const middle = words.slice(0, 1 - ending.length);
  return words.endsWith(ending) && !/\d/u.test(middle) && !middle.includes(wordsOf(address.split('.')[0]!));
}

/**
 * Says whether the node of a registration may be a load balancer, so that its own process may call from another address next time. If it is
 * not, a call from another address comes from another host. `resolve` returns the addresses of a host name.
 */
export async function mayBeBalanced(
  registration: Registration,
  resolve: (host: string, type: 'A' | 'AAAA') => Promise<readonly string[]>,
): Promise<boolean> {
  // A container's host looks just like a load balancer. Only the id tells them apart, because a load balancer requires unique ones.
  if (isNodeCertain(registration) || hasCommonId(registration)) return false;
  const { instance, record } = registration;
  if (isIP(instance.address) !== 0) return true;
  const addresses = await resolve(instance.address, isIPv6(record.node) ? 'AAAA' : 'A');
  return addresses.length > 0 && !addresses.includes(record.node);
}
