import { consulExtrasOf } from '@corral/consul';
import type { ServiceInstance } from '@corral/registry';
import type { DnsFilter } from '@corral/registry/internal';
import { onceForEach } from '@corral/serving';
import { isIP } from 'node:net';

/** What a name below the platform's domain stands for. */
export type DnsSubject =
  /** The domain itself, or a part of it that only has names below. */
  | { readonly kind: 'domain' }
  /** The target of the domain's NS record. */
  | { readonly kind: 'name server' }
  | ServiceSubject
  /** An address written in its name, as the targets of SRV records are: `7f000001.addr`. */
  | { readonly kind: 'address'; readonly address: string }
  /** The active of a failover group, or its healthy standbys. */
  | { readonly kind: 'active' | 'standby'; readonly group: string }
  | { readonly kind: 'unknown' };

/** Some instances of a service. */
export interface ServiceSubject extends DnsFilter {
  readonly kind: 'service';
  readonly service: string;
  /** Which port an SRV query is about: `http` in `_http._tcp`. */
  readonly portName?: string;
}

/** Finds the name of a service by the same name in lower case. */
export type FindService = (lowerCaseName: string) => string | undefined;

const PARTS: ReadonlySet<string> = new Set(['service', 'addr', 'failover', 'active']);

/**
 * Reads the labels before the domain, in lower case: `[_http._tcp.] [VERSION.] [ZONE.zone.] [TAG.tag.] [VALUE.KEY.meta.] SERVICE.service`,
 * `HEX.addr`, `[_NAME._tcp.] active.GROUP.failover` or `standby.…`. Services may have dots in their names; the longest name that exists is taken.
 */
export function subjectOf(labels: readonly string[], findService: FindService): DnsSubject {
  const part = labels.at(-1);
  const rest = labels.slice(0, -1);
  if (part === undefined || (rest.length === 0 && PARTS.has(part))) return { kind: 'domain' };
  if (part === 'ns' && rest.length === 0) return { kind: 'name server' };
  if (part === 'service') return serviceOf(rest, findService);
  if (part === 'addr') return addressOf(rest);
  return part === 'failover' ? groupOf(rest) : { kind: 'unknown' };
}

/** Whether `name` ends with `parent`, label by label. Such a parent exists: to resolvers, "no such name" also denies all below (RFC 8020). */
export const isAtOrBelow = (name: string, parent: string): boolean => `.${name.toLowerCase()}`.endsWith(`.${parent}`);

function groupOf(labels: readonly string[]): DnsSubject {
  const [kind, ...group] = labels[0]?.startsWith('_') === true && labels[1] === '_tcp' ? labels.slice(2) : labels;
  return (kind === 'active' || kind === 'standby') && group.length > 0
    ? { kind, group: group.join('.') }
    : { kind: 'unknown' };
}

function serviceOf(labels: readonly string[], findService: FindService): DnsSubject {
  const hasPort = labels[0]?.startsWith('_') === true && labels[1] === '_tcp';
  const name = hasPort ? labels.slice(2) : labels;
  for (let start = 0; start < name.length; start += 1) {
    const service = findService(name.slice(start).join('.'));
    if (service === undefined) continue;
    const filter = filterOf(name.slice(0, start));
    if (filter === undefined) return { kind: 'domain' };
    return { kind: 'service', service, ...filter, ...(hasPort ? { portName: labels[0]!.slice(1) } : {}) };
  }
  return { kind: 'unknown' };
}

/** What stands before the name of the service, read from the right. `undefined`: a condition lacks its value, so the name is a parent. */
function filterOf(labels: readonly string[]): DnsFilter | undefined {
  const rest = [...labels];
  let filter: DnsFilter = {};
  for (;;) {
    const kind = rest.at(-1);
    if (kind !== 'tag' && kind !== 'meta' && (kind !== 'zone' || filter.zone !== undefined)) break;
    const length = kind === 'meta' ? 3 : 2;
    if (rest.length < length) return undefined;
    const [value = '', key = ''] = rest.splice(-length);
    if (kind === 'zone') filter = { ...filter, zone: value };
    else if (kind === 'tag') filter = { ...filter, tags: [...(filter.tags ?? []), value] };
    else filter = { ...filter, metadata: [...(filter.metadata ?? []), [key, value]] };
  }
  return rest.length === 0 ? filter : { ...filter, version: rest.join('.') };
}

const HEX_ADDRESS = /^([0-9a-f]{8}|[0-9a-f]{32})$/;

function addressOf(labels: readonly string[]): DnsSubject {
  const [hex = ''] = labels;
  if (labels.length !== 1 || !HEX_ADDRESS.test(hex)) return { kind: 'unknown' };
  const bytes = Buffer.from(hex, 'hex');
  const address = bytes.length === 4 ? bytes.join('.') : hex.match(/.{4}/g)!.join(':');
  return { kind: 'address', address };
}

/** The domain of Consul's DNS interface. */
export const CONSUL_DOMAIN = 'consul';

/** One way to read a name: both tags and services may have dots. */
export interface ConsulReading {
  readonly name: string;
  readonly tag: string | undefined;
}

/**
 * Reads the labels before the domain, in lower case: `[TAG.]NAME.service[.DATACENTER]`, or `_NAME._TAG[.service][.DATACENTER]` as in
 * RFC 2782, where the tag `tcp` is none. The longest name comes first.
 */
export function consulReadings(labels: readonly string[], datacenter: string): ConsulReading[] {
  const local = labels.at(-1) === datacenter ? labels.slice(0, -1) : labels;
  const rest = local.at(-1) === 'service' ? local.slice(0, -1) : local;
  if (rest.length === 2 && rest.every((label) => label.startsWith('_')))
    return [{ name: rest[0]!.slice(1), tag: rest[1] === '_tcp' ? undefined : rest[1]!.slice(1) }];
  if (rest === local) return [];
  return rest.map((_label, start) => ({
    name: rest.slice(start).join('.'),
    tag: start === 0 ? undefined : rest.slice(0, start).join('.'),
  }));
}

/** Whether the name only has names below it. Resolvers take "no such name" to deny those too (RFC 8020). */
export function isConsulParent(labels: readonly string[], datacenter: string): boolean {
  const local = labels.at(-1) === datacenter ? labels.slice(0, -1) : labels;
  return /^(?:|service|addr|_[^.]+(?:\.service)?)$/.test(local.join('.'));
}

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
