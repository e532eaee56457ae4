/** How each kind of caller finds the instances of its service. */
import { silentLogger } from '@corral/primitives';
import { NoInstanceError, Registry } from '@corral/registry';
import { readFileSync, writeFileSync } from 'node:fs';
import { FakeProcess } from '../../contract/cli/fake-process.js';
import { type Directory, keptConnections, type Result, roundRobin, type Route, sendTo } from '../world/caller.js';
import type { Dice } from '../world/dice.js';
import type { CallerPlan } from '../world/plan.js';
import { type Endpoint, serviceOf } from '../world/process.js';
import { keyOf, type World } from '../world/world.js';
import { startCommand } from './command.js';
import type { Servers } from './servers.js';
import { askDns, followEndpoints } from './views.js';

const KEPT_CONNECTION_COUNT = 3;
const LIST_EVERY_MS = 3000;
/** A pool gives up a call after 30 s by its own clock, which may run fast. */
const POOL_TIMEOUT_MS_MIN = 29_900;

export function openRoute(servers: Servers, caller: CallerPlan, dice: Dice): Route {
  const { world } = servers;
  const service = serviceOf(caller.application);
  switch (caller.route) {
    case 'pool':
      return throughPool(world, caller, dice);
    case 'DNS':
      return roundRobin(world, resolver(world, service, dice), { isProxy: false });
    case 'list':
      return roundRobin(world, lister(servers, service, dice), { isProxy: false });
    case 'nginx':
      return roundRobin(world, nginx(servers, service, dice), { isProxy: true });
    case 'Envoy':
      return roundRobin(world, envoy(world, service, dice), { isProxy: true });
    case 'Envoy with TCP':
      return keptConnections(world, envoy(world, service, dice, true), KEPT_CONNECTION_COUNT);
  }
}

function throughPool(world: World, { application, version }: CallerPlan, dice: Dice): Route {
  const client = world.cluster.client({}, world.newHost(dice));
  const caller = { name: `caller-${dice.between(1, 9999)}`, host: 'front', service: 'shop-front' };
  const pool = new Registry(client, { caller, logger: silentLogger }).pool(serviceOf(application), {
    filter: version === undefined ? undefined : { version },
  });
  return async () => {
    const fromMs = world.nowMs;
    let result: Result | undefined;
    let callee: Result['process'];
    const attempt = async ({ address, port }: { readonly address: string; readonly port?: number | undefined }) => {
      const endpoint = { address, port: port! };
      callee = world.programs.get(keyOf(endpoint))?.process;
      result = await sendTo(world, endpoint);
      // The pool tries another instance only after an error that says that no connection was made.
      const syscall = result.answer === 'refused' ? 'connect' : 'read';
      if (result.answer !== 'ok') throw Object.assign(new Error(result.answer), { syscall });
    };
    await pool
      .call(({ instance }) => attempt(instance))
      .catch((error: unknown) => {
        if (callee !== undefined && world.nowMs - fromMs >= POOL_TIMEOUT_MS_MIN)
          result = { answer: 'cut', process: callee };
        if (result === undefined && !(error instanceof NoInstanceError)) throw error;
      });
    return result ?? { answer: 'no instance' };
  };
}

/** A resolver that keeps each answer for as long as its TTL allows, and asks the other platform if one fails. */
function resolver(world: World, service: string, dice: Dice): Directory {
  const first = dice.between(0, 1);
  let cached: { readonly endpoints: readonly Endpoint[]; readonly untilMs: number } = { endpoints: [], untilMs: 0 };
  return async () => {
    if (world.nowMs < cached.untilMs) return cached.endpoints;
    const answer = (await askDns(world, first, service)) ?? (await askDns(world, 1 - first, service));
    cached = { endpoints: answer?.entries ?? [], untilMs: world.nowMs + (answer?.ttlMs ?? 0) };
    return cached.endpoints;
  };
}

/** A program that lists the healthy instances over HTTP every few seconds, and keeps its last list if no platform answers. */
function lister(servers: Servers, service: string, dice: Dice): Directory {
  const { world } = servers;
  const first = dice.between(0, 1);
  const path = `/v1/registry/services/${service}/instances?healthy=true`;
  const ask = (platform: number) => servers.request<{ instances: Endpoint[] }>({ platform, path });
  let listed: readonly Endpoint[] = [];
  const keepListing = async (): Promise<never> => {
    for (; ; await world.sleep(LIST_EVERY_MS))
      listed = ((await ask(first)) ?? (await ask(1 - first)))?.instances ?? listed;
  };
  world.spawn(keepListing());
  return () => listed;
}

function envoy(world: World, service: string, dice: Dice, forwardsTcp = false): Directory {
  let connectionCount = dice.between(0, 1);
  const look = followEndpoints(world, () => connectionCount++ % 2, service, forwardsTcp);
  return () => look()?.filter(({ isServing }) => isServing) ?? [];
}

/** nginx under the real `corral run`, with a template. A reload starts a new worker, and the old one finishes its calls. */
function nginx(servers: Servers, service: string, dice: Dice): Directory {
  const { world } = servers;
  const { clock } = world.cluster;
  const name = `nginx-${dice.between(1, 9999)}`;
  const [template, output] = [servers.file(`${name}.tpl`), servers.file(`${name}.conf`)];
  writeFileSync(template, `upstream{% for instance in services.${service} %} {{ instance.endpoint }}{% endfor %}`);
  const reloadMs = dice.pick([100, 100, 1500]);
  let loaded: readonly Endpoint[] = [];
  const start = (command: readonly string[], env: NodeJS.ProcessEnv): FakeProcess => {
    const master = new FakeProcess(command, env, clock);
    let workerCount = 0;
    const load = (): void => {
      const endpoints = readFileSync(output, 'utf8').trim().split(' ').slice(1);
      clock.setTimeout(() => {
        loaded = endpoints.map((each) => ({ address: each.split(':')[0]!, port: Number(each.split(':')[1]) }));
        master.state = { children: [++workerCount], isReceptive: true };
      }, reloadMs);
    };
    load();
    master.handlers.SIGHUP = load;
    return master;
  };
  startCommand(servers, world.newHost(dice), dice, {
    words: ['run', '--id', name, '--host', 'front', '--template', `${template}:${output}`, '--reload', 'SIGHUP'],
    isDirect: dice.chance(0.5),
    program: { name: 'nginx', start, check: () => Promise.resolve() },
  });
  return () => loaded;
}
