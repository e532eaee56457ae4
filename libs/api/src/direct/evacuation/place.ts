/** Which processes are on a host. Pure. */
import type { Fleet } from './fleet.js';

/** Every host has these. */
export const LOCAL_NAMES: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '::1']);

export interface Located {
  readonly host?: string | undefined;
  /** With or without a scheme and a port. */
  readonly address?: string | undefined;
}

/** One or more hosts, by their names and addresses. */
export class Place {
  readonly #names: ReadonlySet<string>;

  constructor(names: Iterable<string>) {
    this.#names = new Set(names);
  }

  readonly has = ({ address, host }: Located): boolean => this.isNamed(host) || this.isNamed(hostIn(address));

  /** `web-7` also stands for `web-7.example.com`. */
  readonly isNamed = (name: string | undefined): boolean =>
    name !== undefined && (this.#names.has(name) || this.#names.has(/^([a-z][^.]*)\./i.exec(name)?.[1] ?? name));
}

function hostIn(address: string | undefined): string | undefined {
  if (address?.includes(':') !== true) return address;
  const [, bracketed, plain] =
    /^(?:[\w+]+:\/\/(?:[^@/]*@)?)?(?:\[([^\]]+)\]|([^:/]+))(?::\d+)?(?:\/|$)/.exec(address) ?? [];
  return bracketed ?? plain ?? address;
}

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
