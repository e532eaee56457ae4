/** The processes of a watched service, which subscribe through the platforms or with a session, and count their requests. */
import type { TestHost } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import type { Dice } from '../world/dice.js';
import type { WatchedReplica, WatchedService } from '../world/watched-service.js';
import { NAMESPACE, type Servers } from './servers.js';

export const WATCHED_SCOPE = { namespace: NAMESPACE, application: 'web' };
const TICK_MS = 1000;
const REQUESTS_PER_TICK = 10;

function connect(servers: Servers, host: TestHost, dice: Dice) {
  return dice.chance(0.7) ? servers.remoteApi(host, servers.drawUrls(dice)) : servers.directApi(host);
}

/** Starts a replica, and returns how to cut its power. */
export function startReplica(servers: Servers, service: WatchedService, dice: Dice, name: string): () => void {
  const { world } = servers;
  const host = world.newHost(dice);
  const api = connect(servers, host, dice);
  const replica: WatchedReplica = { name, values: {}, isAlive: true };
  const apply = async ({ values }: Pick<WatchedReplica, 'values'>): Promise<void> => {
    const { counter: _counter, ...shown } = values;
    if (Object.entries(shown).some(([key, value]) => replica.values[key] !== value))
      world.log(`${name} runs ${JSON.stringify(shown)}`);
    replica.values = values;
  };
  const serve = async (): Promise<void> => {
    const options = { instanceId: name, labels: { 'corral.program': 'main.js' }, apply, logger: silentLogger };
    const handle = await api.config.subscribe(WATCHED_SCOPE, options);
    await handle.started();
    service.replicas.push(replica);
    await api.registry.register({ service: 'shop-web', id: name, address: '127.0.0.1', port: 80 });
    // The ticks are on a grid, so that the replicas share the steps of the simulation.
    for (; replica.isAlive; await world.sleep(TICK_MS - (world.nowMs % TICK_MS))) {
      handle.countRequest('served', REQUESTS_PER_TICK, 'GET /items');
      handle.countRequest(service.checkOut(replica) ? 'served' : 'failed', REQUESTS_PER_TICK, 'POST /checkout');
    }
  };
  world.spawn(serve());
  return () => {
    replica.isAlive = false;
    world.cluster.crash(host);
  };
}

/** Starts a script that reads the configuration of an application, and returns how to let it exit without closing Corral. */
export async function startScript(
  servers: Servers,
  dice: Dice,
  application: string,
  name: string,
): Promise<() => void> {
  const { world } = servers;
  const host = world.newHost(dice);
  const options = { instanceId: name, labels: { 'corral.program': 'report.js' }, logger: silentLogger };
  const subscribing = connect(servers, host, dice).config.subscribe(
    { namespace: NAMESPACE, application },
    { ...options, apply: async () => undefined },
  );
  await (await subscribing).started();
  return () => {
    world.log(`the script ${name} of ${application} exits without closing Corral`);
    world.cluster.crash(host);
  };
}
