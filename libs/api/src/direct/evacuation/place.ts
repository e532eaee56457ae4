/** Which names and addresses a host has. Pure. */
import { hostIn, LOCAL_NAMES, type Located, Place } from '@corral/registry/internal';
import type { Fleet } from './fleet.js';

/** Adds the names and addresses that processes of the host give, so that members and processes that name no host are found too. */
export function namesOf(given: readonly string[], { failoverGroups, services }: Fleet): string[] {
  const all: Located[] = [...[...services.values()].flat(), ...failoverGroups.flatMap(({ candidates }) => candidates)];
  const hosts = all.filter(new Place(given).has).flatMap(({ host }) => host ?? []);
  const place = new Place([...given, ...hosts]);
  const addresses = new Set(all.filter(place.has).flatMap(({ address }) => hostIn(address) ?? []));
  // An address that another host uses too belongs to a proxy, or to a machine that stands in for several.
  for (const each of all) if (each.host !== undefined && !place.has(each)) addresses.delete(hostIn(each.address) ?? '');
  return [...new Set([...given, ...hosts, ...[...addresses].filter((address) => !LOCAL_NAMES.has(address))])];
}
