import type { CallOptions, Client } from '@corral/client';
import { type MemberRole, noneIfMissing, readMembers } from '@corral/client/internal';
import { Failover, type GroupStatus as FailoverStatus } from '@corral/failover';
import { isLoopback } from '@corral/primitives';
import { ownHostName } from '@corral/recipes/internal';
import type { Registry, ServiceInstance } from '@corral/registry';
import { isServiceName, LOCAL_NAMES, type Located, type PresentCaller, readPresent } from '@corral/registry/internal';
import { type GroupStatus as ShardStatus, ShardGroup, UnknownGroupError } from '@corral/sharding';
import { unlessAborted } from '@corral/timing';
import type { HoldingKind } from '../../contract/coordination/coordination.js';
import type { Call } from './evacuation/records.js';

/** A view stays open for this time, so that the next observation need not read every instance again. */
const VIEW_MS = 5000;

export interface FailoverFacts extends FailoverStatus {
  /** A group that may continue alone has chosen to do without its synchronous standby while that is away. */
  readonly mayContinueAlone?: boolean;
}

/** A job, a lock, a semaphore or an election, with the processes that run, hold or lead it. */
export interface Holding {
  readonly kind: HoldingKind | 'job';
  readonly name: string;
  readonly holders: readonly (Located & { readonly id: string })[];
  readonly waitingCount: number;
}

/** Everything that can run on a host. */
export interface Fleet {
  readonly services: ReadonlyMap<string, readonly ServiceInstance[]>;
  readonly failoverGroups: readonly FailoverFacts[];
  readonly shardGroups: readonly ShardStatus[];
  readonly members: readonly MemberRole[];
  readonly platforms: readonly PresentCaller[];
  readonly platformSessions?: ReadonlySet<string>;
  /** `Holdings` adds these. */
  readonly holdings?: readonly Holding[];
}

/** Reads the fleet. The result is at least as new as the client's last `sync`. */
export async function readFleet(client: Client, registry: Registry, call: Call): Promise<Fleet> {
  const instancesOf = async (service: string): Promise<[string, ServiceInstance[]]> => {
    const view = registry.observe(service);
    try {
      await view.ready(call);
      // Replies come in order, so after this one the view has read all that changed before the sync.
      await client.exists(registry.layout.service(service), call);
      await unlessAborted(registry.caughtUp(service, view.instances[0]?.id ?? service), call.signal);
      return [service, view.instances.filter(({ preserved }) => preserved !== true)];
    } finally {
      client.lifetime.host.clock.background.setTimeout(() => view.close(), VIEW_MS);
    }
  };
  const shardsOf = (name: string): Promise<ShardStatus | []> =>
    new ShardGroup(client, name)
      .status(call)
      .catch((error: Error) => (error instanceof UnknownGroupError ? [] : Promise.reject(error)));
  const [services, failoverGroups, shardGroups, members, platforms] = await Promise.all([
    registry.services(call).then((names) => Promise.all(names.filter(isServiceName).map(instancesOf))),
    readFailoverGroups(client, call),
    client
      .children('/sharding', call)
      .catch(noneIfMissing)
      .then((names) => Promise.all(names.map(shardsOf))),
    readMembers(client, call),
    readPresent(client, registry.layout.relays, call),
  ]);
  return {
    services: new Map(services),
    failoverGroups,
    shardGroups: shardGroups.flat(),
    members: members.map(withOwnHost),
    platforms: [...platforms.values()],
    platformSessions: new Set(platforms.keys()),
  };
}

export async function readFailoverGroups(client: Client, call: CallOptions): Promise<FailoverFacts[]> {
  const failover = new Failover(client);
  const factsOf = async (group: string): Promise<FailoverFacts> => {
    const status = await failover.status(group, call);
    // Continuing alone requires a `synchronousCount` of 1, so other groups need no second read.
    if (status.replication?.synchronousCount !== 1) return status;
    return { ...status, mayContinueAlone: await failover.mayContinueAlone(group, call) };
  };
  return Promise.all((await failover.groups(call)).map(factsOf));
}

/** A member that names no host, and that this process reaches as a local one, runs on this process's host. */
function withOwnHost(member: MemberRole): MemberRole {
  const isHere = member.hosts.some((host) => LOCAL_NAMES.has(host) || (member.id === 0 && isLoopback(host)));
  return isHere && member.host === undefined ? { ...member, host: { name: ownHostName(), addresses: [] } } : member;
}
