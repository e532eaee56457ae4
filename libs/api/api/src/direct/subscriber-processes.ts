import type { Client } from '@corral/client';
import {
  type ProcessFinder,
  type RegisteredProcess,
  type SetAsideFinder,
  withSetAside,
} from '@corral/live-config/internal';
import { type Registry, type ServiceInstance, servingOf } from '@corral/registry';

/** The maximum number of services whose instances one request lists. */
const LISTS_MAX = 32;
/** The services of subscribers are cached for this time, because a rollout asks every second and they rarely change. */
const REMEMBER_MS = 5000;

/** Finds the instances of subscribers in the registry. */
export function processFinder(client: Client, registry: Registry): ProcessFinder {
  const servicesOf = serviceFinder(client, registry);
  return async (ids, signal) => {
    const call = signal === undefined ? {} : { signal };
    const instances = await Promise.all(
      (await servicesOf(ids, call)).map((service) => registry.instances(service, call)),
    );
    return instances.flatMap((all) => all.filter(({ id }) => ids.has(id)).map(processOf));
  };
}

/** Asks the callers of the subscribers' services which instances they have set aside. */
export function setAsideFinder(client: Client, registry: Registry): SetAsideFinder {
  const servicesOf = serviceFinder(client, registry);
  return async (ids, signal) => {
    const call = signal === undefined ? {} : { signal };
    const lists = await Promise.all((await servicesOf(ids, call)).map((service) => registry.callers(service, call)));
    return lists
      .flatMap(({ callers }) => callers)
      .flatMap(({ name, setAside = [] }) => setAside.map((each) => ({ ...each, caller: name })));
  };
}

/** Finds the instances among which a plan chooses its canaries. Without the callers' reports, it chooses among all. */
export function canaryFinder(client: Client, registry: Registry): ProcessFinder {
  const [findProcesses, findSetAside] = [processFinder(client, registry), setAsideFinder(client, registry)];
  return async (ids, signal) => {
    const processes = await findProcesses(ids, signal);
    return withSetAside(processes, processes.length < 2 ? [] : await findSetAside(ids, signal).catch(() => []));
  };
}

type Call = { readonly signal?: AbortSignal };

/** Subscribers do not name their services, so their ids are looked for in every service. */
function serviceFinder(
  client: Client,
  registry: Registry,
): (ids: ReadonlySet<string>, call: Call) => Promise<string[]> {
  const { clock } = client.lifetime.host;
  let remembered = { untilMs: -Infinity, servicesById: new Map<string, readonly string[]>() };
  return async (ids, call) => {
    if (clock.nowMs() >= remembered.untilMs)
      remembered = { untilMs: clock.nowMs() + REMEMBER_MS, servicesById: new Map() };
    const { servicesById } = remembered;
    if ([...ids].some((id) => !servicesById.has(id))) {
      for (const [id, services] of await findServices(client, registry, ids, call)) servicesById.set(id, services);
    }
    return [...new Set([...ids].flatMap((id) => servicesById.get(id)!))];
  };
}

/** Maps each id to the services that have an instance with that id. An id that none has gets an empty list. */
async function findServices(
  client: Client,
  registry: Registry,
  ids: ReadonlySet<string>,
  call: Call,
): Promise<Map<string, string[]>> {
  const found = new Map<string, string[]>([...ids].map((id) => [id, []]));
  const all = await registry.services(call);
  for (let i = 0; i < all.length; i += LISTS_MAX) {
    const services = all.slice(i, i + LISTS_MAX);
    const lists = services.map((service) => ({ type: 'children', path: registry.layout.service(service) }) as const);
    (await client.multiRead(lists, call)).forEach((result, j) => {
      if (result.type === 'children') for (const id of result.children) found.get(id)?.push(services[j]!);
    });
  }
  return found;
}

function processOf(instance: ServiceInstance): RegisteredProcess {
  const { host, id, incarnation } = instance;
  const serving = servingOf(instance);
  if (serving.isServing) return { id, host, incarnation, duty: 'serving' };
  const isAiling = ['failing', 'not-ready', 'stopping'].includes(serving.cause);
  return { id, host, incarnation, duty: isAiling ? 'ailing' : 'withheld', reason: serving.reason };
}
