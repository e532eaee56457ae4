/** Redis under Corral's agents in failsafe mode, and under Sentinel, with the default timeouts of each. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import { Cluster, DEFAULT_SESSION_TIMEOUT_MS } from './cluster.js';
import { PASSWORD, readAll, redis, redisConnection } from './databases.js';
import type { Deployment } from './group.js';
import { crashManager, type Disturbance, measureOutage, UNDISTURBED_GAP_MS_MAX } from './needless-outages.js';
import { signalAll } from './processes.js';
import { startSentinel } from './sentinel.js';
import { compare, type Comparison, mustBeZero, type Progress, type Reading } from './situation.js';
import { Writer } from './writer.js';

export const DEFAULT_DOWN_AFTER_MS = 30_000;

/** The Sentinels are their own ensemble. */
const stopEnsemble: Disturbance<Deployment> = async (group) => {
  const ensemble = group instanceof Cluster ? group.ensemble : undefined;
  await Promise.all(
    ensemble?.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')) ??
      group.hosts.map(({ agent }) => agent.stop('SIGKILL')),
  );
  await delay(20_000);
  await Promise.all(ensemble?.ids.map((id) => ensemble.startMember(id)) ?? []);
  for (const host of group.hosts) host.start();
  await delay(3 * DEFAULT_SESSION_TIMEOUT_MS);
};

/** Both managers have replaced a failed primary by then. */
const FAILOVER_MS_MAX = DEFAULT_DOWN_AFTER_MS + 15_000;

/** A snapshot fails, as on a full disk, and Redis then refuses every write. With `appendfsync always`, a full disk would end it instead. */
async function measureRefusal(group: Deployment): Promise<Reading[]> {
  const { writer } = group;
  const primary = await group.healthy();
  const { atMs } = await writer.progress();
  const snapshot = join(primary.directory, 'dump.rdb');
  rmSync(snapshot, { force: true });
  mkdirSync(snapshot);
  const { call, close } = redisConnection(primary.port);
  await call(`AUTH ${JSON.stringify(PASSWORD)}`);
  await until(
    'a snapshot begins',
    () => call('BGSAVE'),
    ([reply]) => reply!.startsWith('+'),
  ).finally(close);
  const { port } = await writer.progress((each) => each !== primary.port);
  return [
    { title: 'longest gap in commits', unit: 'ms', value: writer.longestGapMs(atMs), slack: 1000 },
    mustBeZero('acknowledged writes lost', (await writer.missingAt(port)).length),
  ];
}

/** Everything on the primary's host dies except Redis, to which a further client writes directly and without `WAIT`. */
async function measureOrphan(group: Deployment): Promise<Reading[]> {
  const { hosts, writer } = group;
  const primary = await group.healthy();
  const connect: typeof redis.connect = async (port) => {
    const connection = await redis.connect(port);
    return { ...connection, write: async (id) => String(await connection.writeLocally(-id)) === ':1' };
  };
  const direct = new Writer({ ...redis, connect }, [primary.port]);
  try {
    await direct.progress();
    const { allPids, databasePids } = primary;
    primary.freeze([primary.agent.pid!]);
    signalAll(
      allPids.filter((pid) => !databasePids.includes(pid)),
      'SIGKILL',
    );
    await delay(FAILOVER_MS_MAX);
  } finally {
    direct.stop();
  }
  const { port } = await writer.progress();
  const writable = await Promise.all(hosts.map((host) => redis.isWritable(host.port)));
  const lost = direct.missingIn(
    (await readAll(redis, port)).map((id) => -id),
    Infinity,
  );
  return [
    mustBeZero('further primaries', writable.filter(Boolean).length - 1),
    mustBeZero('acknowledged writes lost', (await writer.missingAt(port)).length),
    { title: 'writes without WAIT lost', unit: '', value: lost.length },
  ];
}

const SITUATIONS: Readonly<Record<string, (group: Deployment) => Promise<Reading[]>>> = {
  'Redis, default timeouts, a crash of the agent': (group) =>
    measureOutage(group, crashManager, UNDISTURBED_GAP_MS_MAX),
  'Redis, default timeouts, 20 s without Corral': (group) => measureOutage(group, stopEnsemble, UNDISTURBED_GAP_MS_MAX),
  'Redis, a primary that cannot write to its disk': measureRefusal,
  'Redis, a primary without its agent and its watchdog': measureOrphan,
};

export async function compareWithSentinel(pattern: RegExp, progress: Progress): Promise<Comparison[]> {
  const comparisons: Comparison[] = [];
  for (const [title, measure] of Object.entries(SITUATIONS).filter(([each]) => pattern.test(each))) {
    progress(title);
    const groups: Deployment[] = [];
    try {
      groups.push(
        await Cluster.start({ database: redis, hasPaths: false, sessionTimeoutMs: DEFAULT_SESSION_TIMEOUT_MS }),
      );
      groups.push(await startSentinel(DEFAULT_DOWN_AFTER_MS));
      const [ours, theirs] = await Promise.all(groups.map(measure));
      comparisons.push(...compare(title, ours!, theirs));
    } finally {
      for (const group of groups) await group.stop();
    }
  }
  return comparisons;
}
