/** Situations in which a manager could itself cause or prolong an outage. Both managers have their default timeouts. */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import { dataOf } from './by-hand.js';
import { Cluster, CORRAL, GROUP_SETTINGS } from './cluster.js';
import { ADMINISTRATOR, postgresClient } from './databases.js';
import { awaitReadiness } from './faults.js';
import type { FreezableDisk } from './freezable-disk.js';
import { type Deployment, GROUP, type Group } from './group.js';
import type { Host } from './host.js';
import type { Patroni } from './patroni.js';
import { Daemon } from './processes.js';
import { LOGICAL_SLOT } from './production.js';
import { mustBeZero, type Reading, type Situation } from './situation.js';

/** This exceeds the default session timeout of both managers. */
const EXPIRY_MS = 40_000;
export const UNDISTURBED_GAP_MS_MAX = 3000;

/** Causes a fault and repairs it. It may return figures of its own. */
export type Disturbance<G = Group> = (group: G, primary: Host, standbys: readonly Host[]) => Promise<Reading[] | void>;

export async function measureOutage<G extends Deployment>(
  group: G,
  disturb: Disturbance<G>,
  gapMsMax?: number,
): Promise<Reading[]> {
  const { hosts, writer } = group;
  const primary = await group.healthy();
  const { atMs } = await writer.progress();
  const own = await disturb(
    group,
    primary,
    hosts.filter((host) => host !== primary),
  );
  await group.healthy();
  const { port } = await writer.progress();
  return [
    { title: 'longest gap in commits', unit: 'ms', value: writer.longestGapMs(atMs), bound: gapMsMax, slack: 1000 },
    mustBeZero('acknowledged writes lost', (await writer.missingAt(port)).length),
    mustBeZero('needless failovers', Number(port !== primary.port)),
    ...(own ?? []),
  ];
}

export const crashManager: Disturbance<Deployment> = async (_group, primary) => {
  await primary.agent.stop('SIGKILL');
  await delay(1000);
  primary.start();
  await delay(EXPIRY_MS);
};

/** Patroni's pause stands for both Corral's pause and its maintenance mode. */
const suspend = (group: Group, host: Host, command: string, pause: boolean): Promise<unknown> =>
  group instanceof Cluster
    ? until(
        command,
        () => group.command(command),
        () => true,
      )
    : (group as Patroni).configure(host, { pause });

/** Runs a step, and then tries a new connection through Corral's proxy. Patroni has no proxy, so its primary is asked directly. */
async function connectAfter(group: Group, primary: Host, step: () => Promise<unknown>): Promise<Reading[]> {
  const port = group instanceof Cluster ? await group.takePort() : primary.port;
  const flags = ['--listen', `127.0.0.1:${port}`, '--hold', '3s', '--server', group.servers];
  const proxy = new Daemon([...CORRAL, 'failover', 'proxy', GROUP, ...flags], join(group.home, 'proxy.log'));
  try {
    if (group instanceof Cluster) proxy.start();
    await until('the primary is reached', () => primary.database.isWritable(port), Boolean);
    await step();
    return [mustBeZero('new connections that found no primary', Number(!(await primary.database.isWritable(port))))];
  } finally {
    await proxy.stop('SIGKILL');
  }
}

async function cutFromEnsemble(group: Group, primary: Host): Promise<Reading[]> {
  const paths = group.paths.get(primary)!.slice(2);
  const readings = await connectAfter(group, primary, () => {
    for (const path of paths) path.isolate();
    return delay(EXPIRY_MS);
  });
  for (const path of paths) {
    path.cut();
    path.mend();
  }
  await delay(group.sessionTimeoutMs);
  return readings;
}

const cutInPause: Disturbance = async (group, primary) => {
  await suspend(group, primary, 'pause', true);
  return cutFromEnsemble(group, primary).finally(() => suspend(group, primary, 'resume', false));
};

const cutWithoutStandby: Disturbance = async (group, primary, [standby]) => {
  await standby!.agent.stop('SIGTERM');
  return cutFromEnsemble(group, primary).finally(() => standby!.start());
};

const pauseStorage: Disturbance = async (group, primary, standbys) => {
  const disks = [primary, ...standbys].map((host) => group.production!.walDisk(host) as FreezableDisk);
  try {
    for (const disk of disks) await disk.freeze();
    await delay(14_000);
  } finally {
    for (const disk of disks.reverse()) disk.thaw();
  }
  await delay(15_000);
};

const stopInMaintenance: Disturbance = async (group, primary, [standby]) => {
  await suspend(group, primary, 'maintenance start', true);
  const readings = await connectAfter(group, primary, () => primary.agent.stop('SIGTERM').then(() => delay(3000)));
  primary.start();
  await suspend(group, standby!, 'maintenance end', false);
  return readings;
};

const rollBackSetting: Disturbance = async (group, primary, [standby]) => {
  if (group instanceof Cluster) {
    await group.configure('set', 'work_mem=8MB');
    await group.configure('set', 'shared_preload_libraries=missing');
    await group.command('restart', standby!.id).catch(() => undefined);
    await group.configure('rollback', '1');
    return;
  }
  const patroni = group as Patroni;
  await patroni.configure(primary, { postgresql: { parameters: { shared_preload_libraries: 'missing' } } });
  await patroni.call(standby!, 'POST', '/restart', {});
  await patroni.configure(primary, { postgresql: { parameters: { shared_preload_libraries: null } } });
};

const fillConnections: Disturbance = async (group, primary, standbys) => {
  // Without standbys, Patroni lets any replication connection acknowledge commits, so with the subscriber they would not wait.
  await group.production!.subscriber.psql(`alter subscription ${LOGICAL_SLOT} disable`);
  const absence = delay(15_000);
  await Promise.all(standbys.map((host) => host.kill()));
  let isFilling = true;
  const fill = async (): Promise<void> => {
    for (let id = -1; isFilling; id -= 1) {
      const client = await postgresClient(primary.port, ADMINISTRATOR).catch(() => delay(100, undefined));
      void client
        ?.query(`insert into writes values (${id})`)
        .catch(() => undefined)
        .then(() => client.end());
    }
  };
  void fill();
  await absence;
  for (const host of standbys) host.start();
  await group.writer.progress().finally(() => (isFilling = false));
};

const startWithoutData: Disturbance = async (group, primary, standbys) => {
  for (const host of standbys) await host.agent.stop('SIGTERM');
  // Patroni is in strict mode, so only Corral's primary continues alone.
  if (group instanceof Cluster) await group.writer.progress();
  await primary.agent.stop('SIGTERM');
  renameSync(dataOf(primary), dataOf(primary, 'unmounted'));
  primary.start();
  await delay(20_000);
  const isServing = primary.databasePids.length > 0;
  await primary.agent.stop('SIGTERM');
  rmSync(dataOf(primary), { recursive: true, force: true });
  renameSync(dataOf(primary, 'unmounted'), dataOf(primary));
  for (const host of group.hosts) host.start();
  return [mustBeZero('empty databases served', Number(isServing))];
};

const situationOf = (
  title: string,
  disturb: Disturbance,
  gapMsMax?: number,
  options: Partial<Situation> = {},
): Situation => ({
  title: `default timeouts, ${title}`,
  hasDefaultTimeouts: true,
  measure: (group) => awaitReadiness(group).then(() => measureOutage(group, disturb, gapMsMax)),
  ...options,
});

const WITH_PATHS = { groupOptions: { hasPaths: true } };

export const NEEDLESS_OUTAGES: readonly Situation[] = [
  situationOf('a crash of the agent', crashManager, UNDISTURBED_GAP_MS_MAX),
  situationOf('the primary loses Corral in a pause', cutInPause, UNDISTURBED_GAP_MS_MAX, WITH_PATHS),
  situationOf(
    'the primary loses Corral while a standby is down',
    cutWithoutStandby,
    UNDISTURBED_GAP_MS_MAX,
    WITH_PATHS,
  ),
  situationOf('shared storage pauses for 14 s', pauseStorage, undefined, {
    groupOptions: { hasSmallDisks: true, canFreezeDisks: true },
  }),
  situationOf('the agent stops in maintenance mode', stopInMaintenance, UNDISTURBED_GAP_MS_MAX),
  situationOf('a bad setting is rolled back', rollBackSetting, UNDISTURBED_GAP_MS_MAX, {
    agentOptions: { driverSettings: { groupSettings: GROUP_SETTINGS } },
  }),
  situationOf('waiting commits take every connection', fillConnections),
  situationOf('a lone primary starts without its data', startWithoutData, undefined, {
    agentOptions: { settings: { continueAloneAfterMs: 2000 } },
  }),
];
