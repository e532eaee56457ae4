/** Finds the processes that may be on a host although no step of its evacuation moves them. These functions do no I/O. */
import { hostIn, LOCAL_NAMES, type Located, type Place } from '@corral/registry/internal';
import { isIP } from 'node:net';
import type { Fleet } from '../fleet.js';
import { addressesOf, claimedAddresses, hasKnownAddress, hasUnknownName, knownPlaces } from '../place.js';
import { idsOf, isMemberAt, type PlannedStep, quorumOf } from './plan.js';
import type { Scope } from './scope.js';

const IDS_MAX = 5;
const WARNINGS_MAX = 10;

/** `origin` is where the session or the lease of the process comes from; see `Origins`. */
type Role = Located & { readonly id: string; readonly origin?: Located; readonly lease?: unknown };

/** A doubt blocks only if waiting or a named step can resolve it. The others are warnings. */
export interface Doubts {
  readonly blocking: readonly PlannedStep[];
  readonly warnings: readonly string[];
}

export function doubtsOf(fleet: Fleet, scope: Scope): Doubts {
  const { here, own } = scope;
  const known = knownPlaces(fleet);
  const isAddressKnown = hasKnownAddress(here, fleet) || own.names.some((name) => isIP(name) !== 0);
  const blocking: PlannedStep[] = [];
  const warnings: string[] = [];
  const block = (kind: PlannedStep['kind'], name: string, ids: string[], detail: string): void => {
    if (ids.length > 0) blocking.push({ kind, name, ids, state: 'blocked', detail, isDoubt: true });
  };
  const nameless = (ids: readonly string[]): string =>
    `${listOf(ids)} ${ids.length === 1 ? 'names' : 'name'} no host, and might be on ${own.host}`;
  for (const { kind, name, roles } of subjectsOf(fleet, known)) {
    const others = roles.filter((role) => !here.has(role));
    const having = (doubt: Doubt): Role[] =>
      others.filter((role) => doubtAbout(role, others, { here, isAddressKnown, known }) === doubt);
    const [aliased, uncompared, unplaced] = [having('aliased'), idsOf(having('uncompared')), idsOf(having('unplaced'))];
    const aliases = listOf([...new Set(aliased.flatMap((role) => nameOf(role) ?? []))]);
    const ids = idsOf(aliased);
    block(kind, name, ids, `${listOf(ids)} connected from ${own.host} under another name; add the address ${aliases}`);
    block(kind, name, uncompared, nameless(uncompared));
    if (unplaced.length > 0) warnings.push(`in ${kind.replace('-', ' ')} ${name}, ${nameless(unplaced)}`);
  }
  const ids = idsOf(doubtfulMembers(fleet, scope, { claimed: claimedAddresses(fleet), isAddressKnown }));
  block('ensemble', 'members', ids, `${ids.length === 1 ? 'member' : 'members'} ${nameless(ids)}`);
  const moreCount = warnings.length - WARNINGS_MAX;
  if (moreCount > 0)
    warnings.splice(WARNINGS_MAX, moreCount, `${moreCount} more services and groups have processes that name no host`);
  return { blocking, warnings };
}

function subjectsOf(fleet: Fleet, known: Place): { kind: PlannedStep['kind']; name: string; roles: readonly Role[] }[] {
  return [
    ...fleet.failoverGroups.map(({ candidates, group }) => ({
      kind: 'failover-group' as const,
      name: group,
      roles: candidates,
    })),
    ...fleet.shardGroups.map(({ group, workers }) => ({
      kind: 'shard-group' as const,
      name: group,
      roles: workers.filter(({ awaySinceMs }) => awaySinceMs === undefined),
    })),
    ...(fleet.holdings ?? []).map(({ holders, kind, name }) => ({ kind, name, roles: holders })),
    ...[...fleet.services].map(([name, instances]) => ({
      kind: 'service' as const,
      name,
      // Operators register static instances under DNS names for things outside of the fleet.
      roles: instances.filter(
        (each) => each.status === 'UP' && !(each.serviceType === 'PERMANENT' && hasUnknownName(each, known)),
      ),
    })),
  ];
}

/**
 * An `aliased` process runs on the host under a name that the evacuation lacks. An `uncompared` one has an IP address, but the host has no
 * known one. An operator resolves both with `--address`. Nothing would tell where an `unplaced` process runs.
 */
type Doubt = 'aliased' | 'uncompared' | 'unplaced';

const nameOf = ({ address, host }: Located): string | undefined => host ?? hostIn(address);

function doubtAbout(
  role: Role,
  peers: readonly Role[],
  { here, isAddressKnown, known }: { readonly here: Place; readonly isAddressKnown: boolean; readonly known: Place },
): Doubt | undefined {
  const comesFromHere = ({ origin }: Role): boolean => origin !== undefined && here.has(origin);
  const name = nameOf(role);
  // A name that is also used from other hosts is that of a load balancer, so adding it would evacuate those too.
  if (comesFromHere(role))
    return peers.every((each) => nameOf(each) !== name || comesFromHere(each)) ? 'aliased' : 'unplaced';
  if (role.host !== undefined || known.isNamed(name)) return undefined;
  if (name === undefined || LOCAL_NAMES.has(name)) return 'unplaced';
  if (isIP(name) !== 0 && !isAddressKnown) return 'uncompared';
  // A session from an unknown address may come through a proxy. A request for a lease may do so from any address.
  if (role.origin !== undefined && role.lease === undefined)
    return known.isNamed(nameOf(role.origin)) ? undefined : 'unplaced';
  return isIP(name) === 0 ? 'unplaced' : undefined;
}

function listOf(names: readonly string[]): string {
  return names.slice(0, IDS_MAX).join(', ') + (names.length > IDS_MAX ? ` and ${names.length - IDS_MAX} more` : '');
}

/**
 * Returns blocked steps for a host that no process names any more, because containers with their own host names may still run at its
 * address. An instance whose host also has other addresses is a pod of another node, which has inherited the address.
 */
export function doubtsAtFormerAddresses(fleet: Fleet, host: string, addresses: readonly string[]): PlannedStep[] {
  const former = new Set(addresses.filter((address) => !LOCAL_NAMES.has(address)));
  const isElsewhere = ({ host: name }: Located): boolean =>
    name !== undefined && addressesOf(name, fleet).some((address) => !former.has(address));
  return [...fleet.services].flatMap(([name, instances]): PlannedStep[] => {
    const ids = idsOf(
      instances.filter((each) => each.status === 'UP' && former.has(each.address) && !isElsewhere(each)),
    );
    const detail = `an address that ${host} has had is used by ${ids.slice(0, IDS_MAX).join(', ')}`;
    return ids.length === 0 ? [] : [{ kind: 'service', name, ids, state: 'blocked', detail, isDoubt: true }];
  });
}

/**
 * A member of Apache ZooKeeper does not report its host. A host may have more addresses and names than Corral knows, so such a
 * member is also doubtful under a foreign address or name, while the quorum depends on it because another member is down or evacuated.
 */
function doubtfulMembers(
  { members }: Fleet,
  { here, leaving }: Scope,
  { claimed, isAddressKnown }: { readonly claimed: ReadonlySet<string>; readonly isAddressKnown: boolean },
): Fleet['members'] {
  if (members.some((member) => isMemberAt(here, member))) return [];
  const { left, quorum } = quorumOf(members, leaving);
  const isNeeded = left.length <= quorum && left.length < members.filter(({ votes }) => votes).length;
  const mayBeHere = (address: string): boolean =>
    !claimed.has(address) && (isNeeded || (!isAddressKnown && isIP(address) !== 0));
  return left.filter(({ host, hosts }) => host === undefined && hosts.every(mayBeHere));
}

/** Returns warnings about the doubts that the operator has overridden, and about uncertainties that do not block the evacuation. */
export function warningsOf({ members }: Fleet, { here, own }: Scope, overridden: readonly PlannedStep[]): string[] {
  const warnings = overridden.map(
    ({ detail, kind, name }) => `forced although in ${kind.replace('-', ' ')} ${name}, ${detail}`,
  );
  const isEveryMemberPlaced = members.every(({ host, state }) => host !== undefined || state === 'unknown');
  if (isEveryMemberPlaced || members.some((member) => isMemberAt(here, member))) return warnings;
  return [
    ...warnings,
    `no member is configured at ${own.names.join(', ')}; if one runs on this host, give its address`,
  ];
}
