/** Finds the processes that may be on a host although no step of its evacuation moves them. These functions do no I/O. */
import { isServing, type ServiceInstance } from '@corral/registry';
import { hostIn, LOCAL_NAMES } from '@corral/registry/internal';
import { isIP } from 'node:net';
import type { Fleet } from './fleet.js';
import { claimedAddresses, hasKnownAddress, reportedHosts } from './place.js';
import { idsOf, isMemberAt, type PlannedStep, quorumOf } from './plan.js';
import type { Scope } from './scope.js';

const IDS_MAX = 5;

/** Returns one blocked step for each service or group that has processes which may be on the host, and one for such members. */
export function doubtsOf(fleet: Fleet, scope: Scope): PlannedStep[] {
  const { here, own } = scope;
  const claimed = claimedAddresses(fleet);
  const isAddressKnown = hasKnownAddress(here, fleet) || own.names.some((name) => isIP(name) !== 0);
  const mayBeHere = (role: { readonly host?: string | undefined; readonly address?: string | undefined }): boolean => {
    if (role.host !== undefined || here.has(role)) return false;
    const address = hostIn(role.address);
    return address === undefined || LOCAL_NAMES.has(address) || (!isAddressKnown && !claimed.has(address));
  };
  const otherHosts = reportedHosts(fleet);
  /**
   * Any DNS name can be an alias of the host. That blocks the evacuation only if the service has no serving instance at another address.
   */
  const mayBeAnAlias = (instance: ServiceInstance, all: readonly ServiceInstance[]): boolean => {
    const { address, host, serviceType } = instance;
    // A static instance is exempt, because operators register those for things outside of the fleet.
    if (host !== undefined || serviceType === 'PERMANENT' || isIP(address) !== 0 || here.has(instance)) return false;
    if (claimed.has(address) || otherHosts.isNamed(address)) return false;
    return all.every((each) => each.address === address || !isServing(each) || scope.isLeaving(each));
  };
  const doubt = (
    kind: PlannedStep['kind'],
    name: string,
    roles: readonly { readonly id: number | string }[],
  ): PlannedStep[] => {
    const ids = idsOf(roles);
    const listed = ids.slice(0, IDS_MAX).join(', ') + (ids.length > IDS_MAX ? ` and ${ids.length - IDS_MAX} more` : '');
    const subject = kind === 'ensemble' ? `${ids.length === 1 ? 'member' : 'members'} ${listed}` : listed;
    const detail = `${subject} ${ids.length === 1 ? 'names' : 'name'} no host, and might be on ${own.host}`;
    return ids.length === 0 ? [] : [{ kind, name, ids, state: 'blocked', detail, isDoubt: true }];
  };
  return [
    ...fleet.failoverGroups.flatMap(({ candidates, group }) =>
      doubt('failover-group', group, candidates.filter(mayBeHere)),
    ),
    ...fleet.shardGroups.flatMap(({ group, workers }) =>
      doubt(
        'shard-group',
        group,
        workers.filter((each) => each.awaySinceMs === undefined && mayBeHere(each)),
      ),
    ),
    ...[...fleet.services].flatMap(([name, instances]) =>
      doubt(
        'service',
        name,
        instances.filter((each) => each.status === 'UP' && (mayBeHere(each) || mayBeAnAlias(each, instances))),
      ),
    ),
    ...doubt('ensemble', 'members', doubtfulMembers(fleet, scope, { claimed, isAddressKnown })),
  ];
}

/**
 * Returns blocked steps for a host that no process names any more, because containers with their own host names may still run at its
 * address.
 */
export function doubtsAtFormerAddresses(fleet: Fleet, host: string, addresses: readonly string[]): PlannedStep[] {
  const former = new Set(addresses.filter((address) => !LOCAL_NAMES.has(address)));
  return [...fleet.services].flatMap(([name, instances]): PlannedStep[] => {
    const ids = idsOf(instances.filter(({ address, status }) => status === 'UP' && former.has(address)));
    const detail = `an address that ${host} has had is used by ${ids.slice(0, IDS_MAX).join(', ')}`;
    return ids.length === 0 ? [] : [{ kind: 'service', name, ids, state: 'blocked', detail, isDoubt: true }];
  });
}

/**
 * Apache ZooKeeper and earlier releases do not report their host. A host may have more addresses and names than Corral knows, so such a
 * member is also doubtful under a foreign address or name, if the quorum would not survive its loss.
 */
function doubtfulMembers(
  { members }: Fleet,
  { here, leaving }: Scope,
  { claimed, isAddressKnown }: { readonly claimed: ReadonlySet<string>; readonly isAddressKnown: boolean },
): Fleet['members'] {
  if (members.some((member) => isMemberAt(here, member))) return [];
  const { left, quorum } = quorumOf(members, leaving);
  const isNeeded = left.length <= quorum;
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
