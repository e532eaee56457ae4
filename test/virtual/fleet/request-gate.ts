/**
 * Measures the gate `requests`: how many releases it stops that raise failures from 1 % to 10 %, and how many harmless ones it rolls
 * back. `node request-gate.js FIRST_SEED COUNT [canary]` runs that many fleets, with four bad and eight harmless releases each. With
 * `canary`, it measures the built-in strategy instead.
 */
import type { Api, ConfigSubscriptionHandle } from '@corral/api';
import { silentLogger } from '@corral/primitives';
import { enterSandbox } from './corral/sandbox.js';
import { NAMESPACE, Servers } from './corral/servers.js';
import type { Dice } from './world/dice.js';
import { World } from './world/world.js';

const SCOPE = { namespace: NAMESPACE, application: 'web' };
const STAGE = { select: { percent: 10 }, soakMs: 30_000, gate: 'requests' };
const STAGING = process.argv[4] === 'canary' ? { strategy: 'canary' } : { rollout: { stages: [STAGE] } };
const RELEASES = ['good', 'bad', 'good'].flatMap((kind) => Array.from({ length: 4 }, () => kind));
/** Callers cause refusals on every release, which the gate must not hold against a harmless one. */
const REFUSED_SHARE = 0.1;
const TICK_MS = 500;
const FAILURE_SHARES: Readonly<Record<string, number>> = { good: 0.01, bad: 0.1 };

interface Server {
  readonly handle: ConfigSubscriptionHandle;
  readonly requestsPerTick: number;
  readonly kind: () => string;
}

async function startServer(servers: Servers, dice: Dice, instanceId: string, requestsPerTick: number): Promise<Server> {
  const api = dice.chance(0.5) ? servers.newRemoteApi(dice) : servers.directApi(servers.world.newHost(dice));
  let kind = 'good';
  const apply = async ({ values }: { readonly values: Readonly<Record<string, unknown>> }): Promise<void> =>
    void (kind = String(values['kind']));
  const handle = await api.config.subscribe(SCOPE, { instanceId, apply, logger: silentLogger });
  await handle.started();
  return { handle, requestsPerTick, kind: () => kind };
}

/** A dependency of all replicas begins to fail abruptly, for some or all requests, and recovers as abruptly. */
async function keepServing(world: World, dice: Dice, fleet: readonly Server[], hasOutages: boolean): Promise<never> {
  for (let outageShare = 0; ; await world.sleep(TICK_MS)) {
    if (hasOutages && dice.chance(TICK_MS / 15_000)) outageShare = outageShare > 0 ? 0 : dice.pick([0.2, 0.5, 1]);
    for (const { handle, kind, requestsPerTick } of fleet) {
      for (let count = dice.between(0, 2 * requestsPerTick); count > 0; count -= 1)
        handle.countRequest(
          dice.chance(outageShare) || dice.chance(FAILURE_SHARES[kind()]!) || (dice.chance(REFUSED_SHARE) && 'refused'),
        );
    }
  }
}

/** Resolves with how the rollout has ended. */
async function release(world: World, { config }: Api, kind: string, isStaged: boolean): Promise<string> {
  const changes = [{ name: 'main', format: 'json', content: JSON.stringify({ kind, atMs: world.nowMs }) } as const];
  await config.publish({ ...SCOPE, changes, ...(isStaged && STAGING) });
  for (;;) {
    await world.sleep(3000);
    const { lastRollout, rollout } = await config.status(SCOPE);
    if (rollout !== undefined) continue;
    if (lastRollout?.outcome !== 'rolled-back') return 'completed';
    return /gate \w+ failed/.test(lastRollout.reason) ? 'failed the gate' : 'timed out';
  }
}

async function measure(seed: number, count: (what: string) => void): Promise<void> {
  const world = new World(seed, (plan) => ({ ...plan, applications: ['web'], replicas: [], members: 'apart' }));
  const servers = new Servers(world);
  const dice = world.dice.fork();
  const play = async (): Promise<void> => {
    await servers.start();
    const api = servers.newRemoteApi(dice);
    await release(world, api, 'good', false);
    const [size, load, hasOutages] = [dice.pick([2, 3, 5, 10]), dice.pick([4, 10, 50]), seed % 2 === 0];
    const fleet: Server[] = [];
    // A balancer is never quite fair.
    while (fleet.length < size)
      fleet.push(await startServer(servers, dice, `web-${fleet.length}`, dice.between(load / 2, load * 2)));
    world.spawn(keepServing(world, dice, fleet, hasOutages));
    for (const kind of RELEASES) {
      const outcome = await release(world, api, kind, true);
      count(`${kind} releases ${hasOutages ? 'with' : 'without'} outages ${outcome}`);
      if (kind === 'bad' && outcome === 'completed') await release(world, api, 'good', false);
    }
  };
  const leaveSandbox = enterSandbox(servers);
  try {
    await world.cluster.wait(Promise.race([play(), world.failed]), RELEASES.length * 700_000);
    await world.cluster.close();
  } finally {
    leaveSandbox();
    servers.tokens.remove();
  }
}

const [first = 1, fleetCount = 50] = process.argv.slice(2).map(Number);
const counts = new Map<string, number>();
for (let seed = first; seed < first + fleetCount; seed += 1)
  await measure(seed, (what) => counts.set(what, (counts.get(what) ?? 0) + 1));
for (const [what, count] of [...counts].sort()) console.log(`${count} ${what}`);
const totalOf = (pattern: RegExp): number =>
  [...counts].reduce((sum, [what, count]) => sum + (pattern.test(what) ? count : 0), 0);
const isMet =
  totalOf(/^bad.*completed/) <= totalOf(/^bad/) / 100 && totalOf(/^good.*(gate|out)$/) <= totalOf(/^good/) / 200;
process.exitCode = isMet ? 0 : 1;
