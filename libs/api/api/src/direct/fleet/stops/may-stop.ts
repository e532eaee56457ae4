import type { CallOptions, Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { type GroupStatus, whyCommitsNeed } from '@corral/failover';
import { compareAndSet, isOvertaken } from '@corral/recipes/internal';
import { isServing, Registry } from '@corral/registry';
import type { StopAnswer } from '../../../contract/hosts/responses.js';
import { EnsembleClock } from '../ensemble-clock.js';
import { EvacuationRecords } from '../evacuation/records.js';
import { readFailoverGroups } from '../fleet.js';
import { prepareApprovedStops, withApproval, writeOfApprovedStops } from './approved-stops.js';
import { dependsOnCallers, type Shortfall, shortfallOf } from './minimum.js';
import { reasonsToStay, type StopFacts } from './reasons-to-stay.js';
import { type Departures, departuresOf, minHealthyFor } from './scope.js';

const RESERVE_MS_DEFAULT = 60_000;

export interface MayStopOptions extends CallOptions {
  /** How long the instance may take to stop. Until then, other instances do not count on it. 0 reserves nothing. Default: 60,000. */
  readonly reserveMs?: number;
  /** A registry to use, if it needs options of its own, such as its root. The call does not close it. */
  readonly registry?: Registry;
}

/**
 * Receives the services and groups that have the id. It throws to reject the request.
 */
export type StopGuard = (roles: StopFacts['roles']) => {
  readonly isReserving: boolean;
  /** In these services, the id is taken for another team's process, which is neither judged nor reserved. */
  readonly foreignServices?: readonly string[];
};

/**
 * Decides whether an instance may stop, and reserves the stop. If only one of two instances can be spared, the second to ask is therefore
 * refused. Evacuated hosts count as stopped. The instance must have the same id in the registry, in failover groups and as a shard worker.
 */
export function mayStop(client: Client, instance: string, options: MayStopOptions = {}): Promise<StopAnswer> {
  return guardedMayStop(client, instance, options, () => ({ isReserving: true }));
}

/** Works like `mayStop`, for a caller whose permissions depend on the services and groups that have the id. */
export async function guardedMayStop(
  client: Client,
  instance: string,
  options: MayStopOptions,
  guard: StopGuard,
): Promise<StopAnswer> {
  const { registry = new Registry(client), reserveMs = RESERVE_MS_DEFAULT, ...call } = options;
  const clock = new EnsembleClock(client);
  const records = new EvacuationRecords(client, registry.layout, clock);
  const attempt = async (): Promise<StopAnswer> => {
    const stored = await records.read(call);
    const facts = await readFacts(client, registry, instance, departuresOf(stored), call);
    const { foreignServices = [], isReserving } = guard(facts.roles);
    const services = new Map([...facts.services].filter(([name]) => !foreignServices.includes(name)));
    const reasons = reasonsToStay(instance, { ...facts, services });
    const isKnown = facts.roles.length > 0;
    if (reasons.length > 0 || !isReserving || reserveMs <= 0)
      return { mayStop: reasons.length === 0, isKnown, reasons };
    await clock.compare(call);
    const reservedUntilMs = Math.round(client.lifetime.host.clock.wallClockMs() + reserveMs);
    const stops = withApproval(stored.stops, {
      id: instance,
      untilMs: clock.nowMs() + reserveMs,
      services: [...services.keys()],
      isLimited: foreignServices.length > 0,
    });
    await prepareApprovedStops(client, call);
    await client.multi([writeOfApprovedStops(stops)], call);
    return { mayStop: true, isKnown, reasons, reservedUntilMs };
  };
  return compareAndSet(attempt, { shouldRetry: isOvertaken });
}

/**
 * Reads what the modules know about an instance. Services and groups that do not have the instance are not read, however many there are.
 * Call `sync` first, so that the result has every acknowledged write.
 */
async function readFacts(
  client: Client,
  registry: Registry,
  instance: string,
  departures: Departures,
  call: CallOptions,
): Promise<StopFacts> {
  const [services, { candidacies, ...failover }, shards] = await Promise.all([
    shortfallsOf(client, registry, instance, departures, call),
    activesOf(client, instance, departures, call),
    workersOfShards(client, instance, departures, call),
  ]);
  const roles = [
    ...[...services.keys()].map((name) => ({ kind: 'service' as const, name })),
    ...candidacies.map((name) => ({ kind: 'failover-group' as const, name })),
    ...[...shards.keys()].map((name) => ({ kind: 'shard-group' as const, name })),
  ];
  return { roles, services, ...failover, shards };
}

async function shortfallsOf(
  client: Client,
  registry: Registry,
  instance: string,
  departures: Departures,
  call: CallOptions,
): Promise<StopFacts['services']> {
  const { layout } = registry;
  // An instance that self-preservation keeps has only a `vanished` record, and no znode of its own.
  const names = await namesWith(client, await registry.services(call), call, (service) => [
    layout.instance(service, instance),
    layout.record(service, 'vanished', instance),
  ]);
  const shortfallIn = async (name: string): Promise<[string, Shortfall | undefined]> => {
    const view = registry.observe(name);
    try {
      await view.ready(call);
      // The view may have been opened before the sync, so it has to catch up.
      await registry.caughtUp(name, instance);
      const { instances } = view;
      const stop = {
        instances,
        stopping: instances.filter((each) => each.id === instance && isServing(each)),
        // An instance that self-preservation keeps may be dead, so it does not count as staying.
        staying: instances.filter(
          (each) => each.id !== instance && each.preserved !== true && !departures.isLeaving(each),
        ),
        minHealthy: Math.max(1, minHealthyFor(instances, departures)),
      };
      return [name, shortfallOf(stop, dependsOnCallers(stop) ? await registry.surveys.usages(name, call) : [])];
    } finally {
      view.close();
    }
  };
  return new Map(await Promise.all(names.map(shortfallIn)));
}

/** Returns the services or groups for which one of the znodes from `pathsOf` exists. */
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
  { isLeaving, leaving }: Departures,
  call: CallOptions,
): Promise<Pick<StopFacts, 'actives' | 'successors' | 'waitingCommits'> & { readonly candidacies: readonly string[] }> {
  const groups = await readFailoverGroups(client, call);
  const handingOver = groups.filter(({ active, candidates }) =>
    candidates.some((each) => each.id === active?.id && leaving.has(each)),
  );
  const isSuccessor = (each: GroupStatus['candidates'][number]): boolean =>
    (each.problem ?? each.ineligible) === undefined && (each.id === instance ? !leaving.has(each) : !isLeaving(each));
  return {
    waitingCommits: groups.flatMap((group) => {
      if (group.mayContinueAlone === true && group.active !== undefined) return [];
      const stopping = new Set(group.candidates.filter(isLeaving).map(({ id }) => id));
      return whyCommitsNeed(group, instance, stopping) ?? [];
    }),
    actives: new Map(groups.flatMap(({ active, group }) => (active === undefined ? [] : [[group, active.id]]))),
    successors: new Map(
      handingOver.map(({ candidates, group }) => [group, candidates.filter(isSuccessor).map(({ id }) => id)]),
    ),
    candidacies: groups
      .filter(({ candidates }) => candidates.some(({ id }) => id === instance))
      .map(({ group }) => group),
  };
}

/** Reads the workers of the shard groups in which the instance is a worker. */
async function workersOfShards(
  client: Client,
  instance: string,
  { isLeaving }: Departures,
  call: CallOptions,
): Promise<StopFacts['shards']> {
  const groups = await client.children('/sharding', call).catch(noneIfMissing);
  if (groups.length === 0) return new Map();
  const { ShardGroup, ShardMap } = await import('@corral/sharding');
  const { Layout } = await import('@corral/sharding/internal');
  const names = await namesWith(client, groups, call, (name) => [new Layout(name).worker(instance)]);
  const shardsOf = async (name: string): Promise<[string, Map<string, string[]>]> => {
    using map = new ShardMap(client, name);
    const [{ workers }] = await Promise.all([new ShardGroup(client, name).status(call), map.ready(call)]);
    const serving = new Set(
      workers
        .filter((each) => each.awaySinceMs === undefined && (each.id === instance || !isLeaving(each)))
        .map(({ id }) => id),
    );
    const workersOf = (shard: string): string[] =>
      map.ownersOf(shard).flatMap((owner) => (serving.has(owner.instance) ? [owner.instance] : []));
    return [name, new Map(map.shardsAt(instance).map(({ shard }) => [shard, workersOf(shard)]))];
  };
  return new Map(await Promise.all(names.map(shardsOf)));
}
