import type { CallOptions, Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { Failover } from '@corral/failover';
import type { Registry } from '@corral/registry';
import { takesWork } from '@corral/registry/internal';
import type { StopFacts } from './reasons-to-stay.js';

type Facts = Omit<StopFacts, 'isKnown'>;

/**
 * Reads what the modules know about an instance. Services and groups without it are not read, however many there are. Call `sync` before, to see all that was
 * acknowledged.
 */
export async function readFacts(
  client: Client,
  registry: Registry,
  instance: string,
  call: CallOptions,
): Promise<StopFacts> {
  const [services, { actives, groups, isCandidate }, shards] = await Promise.all([
    healthyInstances(client, registry, instance, call),
    activesOf(client, instance, call),
    workersOfShards(client, instance, call),
  ]);
  return { isKnown: services.size > 0 || isCandidate || shards.size > 0, services, actives, groups, shards };
}

async function healthyInstances(
  client: Client,
  registry: Registry,
  instance: string,
  call: CallOptions,
): Promise<Facts['services']> {
  const { layout } = registry;
  // One that self-preservation keeps has a record, and no znode of its own.
  const names = await namesWith(client, await registry.services(call), call, (service) => [
    layout.instance(service, instance),
    layout.record(service, 'vanished', instance),
  ]);
  const instancesOf = async (name: string): Promise<[string, string[]]> => {
    const view = registry.observe(name);
    try {
      await view.ready(call);
      // The view may have been open before the sync.
      await registry.caughtUp(name, instance);
      return [name, view.instances.filter(takesWork).map(({ id }) => id)];
    } finally {
      view.close();
    }
  };
  return new Map(await Promise.all(names.map(instancesOf)));
}

/** The services or groups for which one of these znodes exists. */
async function namesWith(
  client: Client,
  names: readonly string[],
  call: CallOptions,
  pathsOf: (name: string) => readonly string[],
): Promise<string[]> {
  const stats = await Promise.all(
    names.map((name) => Promise.all(pathsOf(name).map((path) => client.exists(path, call)))),
  );
  return names.filter((_, at) => stats[at]!.some((stat) => stat !== undefined));
}

async function activesOf(
  client: Client,
  instance: string,
  call: CallOptions,
): Promise<Pick<Facts, 'actives' | 'groups'> & { readonly isCandidate: boolean }> {
  const failover = new Failover(client);
  const groups = await Promise.all((await failover.groups(call)).map((group) => failover.status(group, call)));
  return {
    groups,
    actives: new Map(groups.flatMap(({ active, group }) => (active === undefined ? [] : [[group, active.id]]))),
    isCandidate: groups.some(({ candidates }) => candidates.some(({ id }) => id === instance)),
  };
}

/** Of the groups of which the instance is a worker. */
async function workersOfShards(client: Client, instance: string, call: CallOptions): Promise<Facts['shards']> {
  const groups = await client.children('/sharding', call).catch(noneIfMissing);
  if (groups.length === 0) return new Map();
  const { ShardGroup, ShardMap } = await import('@corral/sharding');
  const { Layout } = await import('@corral/sharding/internal');
  const names = await namesWith(client, groups, call, (name) => [new Layout(name).worker(instance)]);
  const shardsOf = async (name: string): Promise<[string, Map<string, string[]>]> => {
    using map = new ShardMap(client, name);
    const [{ workers }] = await Promise.all([new ShardGroup(client, name).status(call), map.ready(call)]);
    const serving = new Set(workers.filter(({ awaySinceMs }) => awaySinceMs === undefined).map(({ id }) => id));
    const workersOf = (shard: string): string[] =>
      map.ownersOf(shard).flatMap((owner) => (serving.has(owner.instance) ? [owner.instance] : []));
    return [name, new Map(map.shardsAt(instance).map(({ shard }) => [shard, workersOf(shard)]))];
  };
  return new Map(await Promise.all(names.map(shardsOf)));
}
