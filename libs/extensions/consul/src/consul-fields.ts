/**
 * This file maps Consul's services to instances. A value for which Corral has no field is kept as metadata, under the prefix that Consul
 * reserves for itself.
 */
import { type InstanceHealth, type InstanceSpec, isServing, type ServiceInstance } from '@corral/registry';
import { AGENT_RECORD, CONSUL_PREFIX, hasChecks, isTag } from '@corral/registry/internal';
import { isIP } from 'node:net';
const TAGS = `${CONSUL_PREFIX}tags`;

export type ConsulStatus = 'critical' | 'passing' | 'warning';

/** Consul has no `unknown`: a check without a result is critical. */
export const consulStatus = (health: InstanceHealth): ConsulStatus =>
  health === 'passing' || health === 'warning' ? health : 'critical';

/** Most of Consul's clients ignore weights, so a weight of 0 must look like maintenance. */
export const isInMaintenance = ({ status, weight }: ServiceInstance): boolean =>
  !isServing({ status, weight, health: 'passing' });

export function consulStatusOf(instance: ServiceInstance): ConsulStatus {
  if (isInMaintenance(instance) || instance.hostProblem?.state === 'unreachable') return 'critical';
  return hasChecks(instance) ? consulStatus(instance.health) : 'passing';
}

/** Consul's ids may have slashes, and `@` separates the parts of an instance id. */
export const escapeConsulId = (id: string): string => id.replaceAll(/[%/@]/g, encodeURIComponent);

/**
 * Converts Consul's tags and metadata. Traefik's tags contain commas, which Corral's tags cannot. If any tag is dropped, the metadata keeps
 * the whole list.
 */
export function fromConsulLabels(
  allTags: readonly string[],
  meta: Readonly<Record<string, string>>,
): Pick<InstanceSpec, 'metadata' | 'tags' | 'version' | 'zone'> {
  const tags = [...new Set(allTags.filter(isTag))];
  const { version, zone } = meta;
  return {
    metadata: tags.length === allTags.length ? meta : { ...meta, [TAGS]: JSON.stringify(allTags) },
    ...(tags.length > 0 && { tags }),
    ...(isTag(version) && { version }),
    ...(isTag(zone) && { zone }),
  };
}

export function consulTagsOf({ metadata, tags = [] }: ServiceInstance): readonly string[] {
  try {
    const all: unknown = JSON.parse(metadata[TAGS] ?? 'null');
    return Array.isArray(all) ? all.map(String) : tags;
  } catch {
    return tags;
  }
}

/** `secure` is how Spring Cloud Consul marks a port with TLS. */
export function consulMetaOf({ metadata, port, sslPort, version, zone }: ServiceInstance): Record<string, string> {
  return {
    ...(version !== undefined && { version }),
    ...(zone !== undefined && { zone }),
    ...(port === undefined && sslPort !== undefined && { secure: 'true' }),
    ...Object.fromEntries(Object.entries(metadata).filter(([key]) => !key.startsWith(CONSUL_PREFIX))),
  };
}

/** Consul's weights are whole numbers of 16 bits. */
export const consulWeightOf = ({ weight }: ServiceInstance): number =>
  Math.min(65_535, Math.max(1, Math.round(weight)));

// A service in Consul has some fields that an instance has no place for. One metadata entry keeps them, as JSON.

export const CONSUL_EXTRAS = `${CONSUL_PREFIX}service`;

export interface TaggedAddress {
  readonly Address: string;
  readonly Port: number;
}

export type TaggedAddresses = Readonly<Record<string, TaggedAddress>>;

export interface ConsulExtras {
  readonly taggedAddresses?: TaggedAddresses | undefined;
  /** The instance has this weight while one of its checks warns. */
  readonly warningWeight?: number | undefined;
  readonly enableTagOverride?: boolean | undefined;
  readonly locality?: { readonly Region: string; readonly Zone: string } | undefined;
}

/** Returns the metadata that keeps the fields. It is empty if none of them is set. */
export function extrasMetadata(extras: ConsulExtras): Record<string, string> {
  const text = JSON.stringify(extras);
  return text === '{}' ? {} : { [CONSUL_EXTRAS]: text };
}

const fieldsOf = (value: unknown): Record<string, unknown> => Object(value) as Record<string, unknown>;
const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');
const isShort = (value: unknown): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= 65_535;

function parsed(text: string | undefined): Record<string, unknown> {
  try {
    return text === undefined ? {} : fieldsOf(JSON.parse(text));
  } catch {
    return {};
  }
}

/** Any writer can set metadata, so this function takes nothing in it on trust. */
export function consulExtrasOf({ metadata = {} }: Pick<InstanceSpec, 'metadata'>): ConsulExtras {
  const { enableTagOverride, locality, taggedAddresses, warningWeight } = parsed(metadata[CONSUL_EXTRAS]);
  // A registration through Consul's API has its warning weight in the agent's record, and a bridge's copy has no such record.
  const weight = warningWeight ?? parsed(metadata[AGENT_RECORD])['warningWeight'];
  const tagged = Object.entries(fieldsOf(taggedAddresses)).map(([tag, value]): [string, TaggedAddress] => {
    const { Address, Port } = fieldsOf(value);
    return [tag, { Address: textOf(Address), Port: isShort(Port) ? Port : 0 }];
  });
  const { Region, Zone } = fieldsOf(locality);
  return {
    taggedAddresses: tagged.length === 0 ? undefined : Object.fromEntries(tagged),
    warningWeight: isShort(weight) ? weight : undefined,
    enableTagOverride: enableTagOverride === true || undefined,
    locality: locality === undefined ? undefined : { Region: textOf(Region), Zone: textOf(Zone) },
  };
}

/** Consul gives these tagged addresses to every service with an IP address, unless the registration has its own under those tags. */
export function defaultTaggedAddresses(Address: string, Port: number): TaggedAddresses {
  const family = isIP(Address);
  return family === 0 ? {} : { [`lan_ipv${family}`]: { Address, Port }, [`wan_ipv${family}`]: { Address, Port } };
}

/** Returns the tagged addresses that are not Consul's defaults, or `undefined` if there are none. */
export function ownTaggedAddresses(all: TaggedAddresses, address: string, port: number): TaggedAddresses | undefined {
  const defaults = defaultTaggedAddresses(address, port);
  const own = Object.entries(all).filter(
    ([tag, { Address, Port }]) => !Object.hasOwn(defaults, tag) || Address !== address || Port !== port,
  );
  return own.length === 0 ? undefined : Object.fromEntries(own);
}
