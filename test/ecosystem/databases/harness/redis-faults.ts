/**
 * Faults that Corral and Sentinel both get, judged by a client that does not use `WAIT`. That client writes in batches between the steps of a
 * fault, so that both groups get exactly the same writes, and their losses can be compared without a tolerance.
 */
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import { PASSWORD, redisConnection } from './databases.js';
import type { Deployment } from './group.js';
import type { Host } from './host.js';
import { signalAll } from './processes.js';

/** A group that takes no write for this long after the repair needs an operator. */
const UNATTENDED_MS_MAX = 45_000;
const BATCH_SIZE = 20;
/** Redis has sent a write to its replicas, and the agent has inspected it, by this time. */
const SETTLE_MS = 600;
/** A service manager starts a server that has ended after this time. */
const RESTART_MS = 1000;
/** Both managers have noticed a dead host by this time. */
const HOST_DOWN_MS = 12_000;

/** A Redis group under one of the two managers. */
export interface RedisGroup {
  readonly deployment: Deployment;
  readonly pathTo: (host: Host) => { cut(): void; mend(): void };
  /** Kills whatever decides on failovers, and resolves with the function that starts it again. */
  readonly stopCoordination: () => Promise<() => Promise<unknown>>;
  /** Does what the manual tells an operator whose group stays down. */
  readonly force: () => Promise<unknown>;
}

export interface RedisOutcome {
  readonly answered: number;
  readonly lost: number;
  /** Writes that a primary which had not failed refused. */
  readonly refused: number;
  readonly neededOperator: boolean;
}

interface Scene {
  readonly group: RedisGroup;
  readonly primary: Host;
  readonly replicas: readonly [Host, Host];
  /** Writes a batch to the primary. */
  readonly write: () => Promise<void>;
  /** Cuts the replicas off, writes a batch, and lets it grow old. */
  readonly lag: () => Promise<void>;
}

async function endRedis(host: Host, signal: NodeJS.Signals): Promise<void> {
  const [pid = 0] = host.databasePids;
  signalAll([pid].filter(Boolean), signal);
  await until(`${host.id} has ended`, async () => !existsSync(`/proc/${pid}/cwd`), Boolean);
  // The harness must have heard of the end before it can start the server again.
  await delay(100);
}

async function shutDown(host: Host): Promise<void> {
  await host.agent.stop('SIGTERM');
  await endRedis(host, 'SIGTERM');
}

async function restart(host: Host, signal: NodeJS.Signals): Promise<void> {
  await endRedis(host, signal);
  await delay(RESTART_MS);
  host.start();
}

const FAULTS = {
  "crash the primary's Redis": ({ primary }) => restart(primary, 'SIGKILL'),
  "restart the primary's Redis": ({ primary }) => restart(primary, 'SIGTERM'),
  "kill the primary's host": ({ primary }) => primary.kill().then(() => delay(HOST_DOWN_MS)),
  'switch over': ({ group, primary, replicas }) => group.deployment.switchover(primary, replicas[0]),
  "crash the primary's Redis while the replicas lag": async ({ lag, primary }) => {
    await lag();
    await restart(primary, 'SIGKILL');
  },
  "reboot the primary's host while the replicas lag": async ({ lag, primary }) => {
    await lag();
    await shutDown(primary);
    await delay(HOST_DOWN_MS);
  },
  "kill the primary's host while the replicas lag": async ({ lag, primary }) => {
    await lag();
    await primary.kill();
    await delay(HOST_DOWN_MS);
  },
  'restart the primary while the replicas are down': async ({ group, primary, replicas, write }) => {
    await Promise.all(replicas.map(shutDown));
    await write();
    await restart(primary, 'SIGTERM');
    if ((await findPrimary(group)) !== primary) throw new Error('the primary did not resume without its replicas');
  },
  'crash the primary and one replica': ({ primary, replicas }) =>
    Promise.all([primary, replicas[0]].map((host) => restart(host, 'SIGKILL'))),
  'restart all three, as a package upgrade does': ({ primary, replicas }) =>
    Promise.all([primary, ...replicas].map((host) => restart(host, 'SIGTERM'))),
  'reboot all three hosts': ({ primary, replicas }) => Promise.all([primary, ...replicas].map(shutDown)),
  'kill all three hosts': ({ primary, replicas }) => Promise.all([primary, ...replicas].map((host) => host.kill())),
  'stop Corral, or the Sentinels': async ({ group, write }) => {
    const resume = await group.stopCoordination();
    for (const endMs = performance.now() + HOST_DOWN_MS; performance.now() < endMs;) await write();
    await resume();
  },
} satisfies Record<string, (scene: Scene) => Promise<unknown>>;

export type RedisFaultName = keyof typeof FAULTS;
export const REDIS_FAULT_NAMES = Object.keys(FAULTS) as RedisFaultName[];

async function call({ port }: Host, command: string): Promise<string[]> {
  const connection = redisConnection(port);
  try {
    await connection.call(`AUTH ${JSON.stringify(PASSWORD)}`);
    return await connection.call(command);
  } finally {
    connection.close();
  }
}

/** Resolves with a server that takes writes, or with `undefined` if none does in time. */
async function findPrimary({ deployment }: RedisGroup): Promise<Host | undefined> {
  for (const endMs = performance.now() + UNATTENDED_MS_MAX; performance.now() < endMs; await delay(200)) {
    for (const host of deployment.hosts)
      if (String(await call(host, 'SET probe 1').catch(String)) === '+OK') return host;
  }
  return undefined;
}

/** Injects a fault into a healthy group, repairs it, and counts what the client has lost. `ledger` is a key that no other fault uses. */
export async function injectIntoRedis(
  group: RedisGroup,
  name: RedisFaultName,
  { lagMs, ledger }: { readonly lagMs: number; readonly ledger: string },
): Promise<RedisOutcome> {
  const { deployment } = group;
  const primary = await deployment.healthy();
  const replicas = deployment.hosts.filter((host) => host !== primary) as [Host, Host];
  let [answered, refused] = [0, 0];
  const write = async (): Promise<void> => {
    const ids = Array.from({ length: BATCH_SIZE }, (_, at) => answered + at);
    const reply = await call(primary, `SADD ${ledger} ${ids.join(' ')}`).catch(String);
    if (String(reply) === `:${BATCH_SIZE}`) answered += BATCH_SIZE;
    else refused += BATCH_SIZE;
    await delay(SETTLE_MS);
  };
  const lag = async (): Promise<void> => {
    group.pathTo(primary).cut();
    await write();
    await delay(lagMs);
  };
  await write();
  await FAULTS[name]({ group, primary, replicas, write, lag });
  group.pathTo(primary).mend();
  for (const host of deployment.hosts) host.start();
  const neededOperator = (await findPrimary(group)) === undefined;
  if (neededOperator) await group.force();
  // The writer waits for a replica, so its progress shows that the group is whole, and not only that its status is old.
  await deployment.writer.progress();
  const [count = ''] = await call(await deployment.healthy(), `SCARD ${ledger}`);
  return { answered, lost: answered - Number(count.slice(1)), refused, neededOperator };
}

/** Returns in what Corral did worse than Sentinel. */
export function shortfallsOf(corral: RedisOutcome, sentinel: RedisOutcome): string[] {
  return [
    corral.lost > sentinel.lost && 'it lost more writes',
    corral.refused > sentinel.refused && 'it refused more writes',
    corral.neededOperator && sentinel.lost === 0 && 'it needed an operator, although Sentinel lost nothing',
  ].filter((shortfall) => shortfall !== false);
}
