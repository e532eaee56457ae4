import { isServing, type ServiceInstance } from '@corral/registry';
import { type DnsFilter, matchesDnsFilter, namedPort, preferRegion } from '@corral/registry/internal';
import type { Answer } from 'dns-packet';
import { isIPv4, isIPv6 } from 'node:net';

/** The most instances that one answer names. They are chosen anew for each query. */
const INSTANCES_MAX = 1_000;
const SRV_WEIGHT_MAX = 65_535;
const SRV_WEIGHT_UNIT = 256;

/** What the records of an answer have in common. */
export interface RecordOptions {
  /** The name that was asked for, in the caller's spelling. */
  readonly name: string;
  readonly domain: string;
  readonly ttlS: number;
}

/** The records that answer a query, and additional ones that spare the caller its next query. */
export interface Records {
  readonly answers: readonly Answer[];
  readonly additionals?: readonly Answer[];
}

/**
 * Returns the serving instances that match the filter, in random order. If the region has any, only those are returned. `random` returns a
 * number from 0 to below 1.
 */
export function chooseInstances(
  instances: Iterable<ServiceInstance>,
  filter: DnsFilter,
  random: () => number,
  region?: string,
): ServiceInstance[] {
  const all = [...instances].filter((instance) => isServing(instance) && matchesDnsFilter(instance, filter));
  const fitting = preferRegion(all, region);
  const count = Math.min(fitting.length, INSTANCES_MAX);
  for (let index = 0; index < count; index += 1) {
    const other = index + Math.floor(random() * (fitting.length - index));
    [fitting[index], fitting[other]] = [fitting[other]!, fitting[index]!];
  }
  return fitting.slice(0, count);
}

/**
 * Returns an `A` or `AAAA` record for each distinct address. Instances with a host name in place of an address are left out, unless there
 * are no others. The answer is then an alias of one of them, because a name can have only one alias.
 */
export function addressRecords(
  addresses: readonly string[],
  type: 'A' | 'AAAA',
  { name, ttlS: ttl }: RecordOptions,
): Records {
  const isWanted = type === 'A' ? isIPv4 : isIPv6;
  const answers = [...new Set(addresses)]
    .filter((address) => isWanted(address))
    .map((data): Answer => ({ type, name, ttl, data }));
  const [host] = addresses;
  if (answers.length > 0 || host === undefined || addresses.some((address) => isIPv4(address) || isIPv6(address))) {
    return { answers };
  }
  return { answers: [{ type: 'CNAME', name, ttl, data: host }] };
}

type Target = Pick<ServiceInstance, 'address' | 'port' | 'ports' | 'sslPort'> & { readonly weight?: number };

/** Returns an `SRV` record with the address, port and weight of each instance that has the port. */
export function serviceRecords(
  instances: readonly Target[],
  portName: string | undefined,
  { name, domain, ttlS: ttl }: RecordOptions,
): Records {
  const answers: Answer[] = [];
  const additionals = new Map<string, Answer>();
  const weightOf = weightsOf(instances);
  const isDeclared = portName !== undefined && instances.some((each) => namedPort(each, portName) !== undefined);
  for (const instance of instances) {
    const port =
      isDeclared && instance.ports !== undefined ? namedPort(instance, portName) : defaultPort(instance, portName);
    if (port === undefined) continue;
    const target = targetOf(instance.address, domain);
    answers.push({ type: 'SRV', name, ttl, data: { priority: 1, weight: weightOf(instance), port, target } });
    const type = isIPv4(instance.address) ? 'A' : isIPv6(instance.address) ? 'AAAA' : undefined;
    if (type !== undefined) additionals.set(target, { type, name: target, ttl, data: instance.address });
  }
  return { answers, additionals: [...additionals.values()] };
}

/**
 * Returns the port of an instance that has no named ports, or for a name that no instance has. The names of TLS protocols get `sslPort`,
 * and all others get any port.
 */
function defaultPort({ port, sslPort }: Target, portName: string | undefined): number | undefined {
  return portName === 'https' || portName === 'grpcs' || portName === 'tls' ? sslPort : (port ?? sslPort);
}

/** Returns a function that scales weights to 16-bit integers. They keep their ratios even in HAProxy, which divides them by 256. */
function weightsOf(instances: readonly Target[]): (instance: Target) => number {
  const weights = instances.map(({ weight = 1 }) => weight);
  const isExact = weights.every((weight) => Number.isInteger(weight) && weight * SRV_WEIGHT_UNIT <= SRV_WEIGHT_MAX);
  const factor = isExact
    ? SRV_WEIGHT_UNIT
    : SRV_WEIGHT_MAX / weights.reduce((most, weight) => Math.max(most, weight), 0);
  return ({ weight = 1 }) => (weight === 0 ? 0 : Math.max(1, Math.round(weight * factor)));
}

/** Encodes an address as a host name, as Consul does, because the target of an SRV record must be a name. */
function targetOf(address: string, domain: string): string {
  if (isIPv4(address)) return `${Buffer.from(address.split('.').map(Number)).toString('hex')}.addr.${domain}`;
  if (isIPv6(address)) return `${hexOfIPv6(address)}.addr.${domain}`;
  return address;
}

function hexOfIPv6(address: string): string {
  const plain = address.replace(/%.*$/, '');
  // The URL parser writes every form, that with an IPv4 tail included, in hexadecimal groups.
  const [head = '', tail] = new URL(`http://[${plain}]`).hostname.slice(1, -1).split('::');
  const groups = (text: string): string[] => (text === '' ? [] : text.split(':'));
  const [before, after] = [groups(head), groups(tail ?? '')];
  const zeros = new Array<string>(8 - before.length - after.length).fill('0');
  return [...before, ...zeros, ...after].map((group) => group.padStart(4, '0')).join('');
}
