/** Redis Sentinel, with three databases and the same writer as Corral's agents. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import { returnPorts, takeFreePorts } from '../../../harness/free-ports.js';
import { type Database, PASSWORD, redis, redisConnection } from './databases.js';
import type { Deployment } from './group.js';
import { Host, makeHome, makeHostDirectory, PORTS } from './host.js';
import { Daemon } from './processes.js';
import { ReplicationPath } from './replication-path.js';
import { WAIT_MS_MAX, Writer } from './writer.js';

const IDS = ['db-1', 'db-2', 'db-3'];

type Parts = Pick<Deployment, 'hosts' | 'switchover'> & { readonly primary: () => Promise<Host | undefined> };

async function deploy({ hosts, primary, switchover }: Parts, cleanUp: () => Promise<void> | void): Promise<Deployment> {
  const writer = new Writer(
    hosts[0]!.database,
    hosts.map(({ port }) => port),
  );
  const healthy = async (): Promise<Host> =>
    (await until(
      'a primary and two standbys',
      () => delay(200).then(primary),
      (host) => host !== undefined,
      2 * WAIT_MS_MAX,
    ))!;
  const stop = async (): Promise<void> => {
    writer.stop();
    await Promise.all(hosts.map((host) => host.kill()));
    await cleanUp();
  };
  try {
    for (const host of hosts) host.start();
    await healthy();
    await writer.progress();
  } catch (error) {
    await stop();
    throw error;
  }
  return { hosts, writer, healthy, switchover, stop };
}

interface SentinelOptions {
  readonly parentDirectory?: string | undefined;
  readonly database?: Database;
  /** Whether the replicas reach each server over a path that can be cut. */
  readonly hasPaths?: boolean;
}

/** One Sentinel beside each Redis server, with a quorum of two. */
export async function startSentinel(
  downAfterMs: number,
  { database = redis, hasPaths = false, parentDirectory }: SentinelOptions = {},
): Promise<Deployment & { readonly paths: readonly ReplicationPath[] }> {
  const home = makeHome(parentDirectory);
  const ports = await takeFreePorts(PORTS, 6);
  const paths = hasPaths ? await Promise.all(IDS.map((_, at) => ReplicationPath.to(ports[at]!))) : [];
  const outerPorts = IDS.map((_, at) => paths[at]?.port ?? ports[at]!);
  const password = JSON.stringify(PASSWORD);
  const hosts = IDS.map((id, at) => {
    const directory = makeHostDirectory(home, id);
    database.prepare(directory, ports[at]!);
    const role = at === 0 ? '' : `replicaof 127.0.0.1 ${outerPorts[0]}\n`;
    const replication = `masterauth ${password}\nreplica-announce-port ${outerPorts[at]}\n${role}`;
    // Sentinel rewrites its file without quoting the password, so it gets a user with a plain one.
    writeFileSync(join(directory, 'redis.conf'), `${replication}user sentinel on >plain ~* &* +@all\n`, { flag: 'a' });
    const lines = [
      ...['bind 127.0.0.1', `port ${ports[at + 3]}`, `dir ${directory}`],
      `sentinel monitor orders-db 127.0.0.1 ${outerPorts[0]} 2`,
      'sentinel auth-user orders-db sentinel',
      'sentinel auth-pass orders-db plain',
      `sentinel down-after-milliseconds orders-db ${downAfterMs}`,
      // Sentinel waits twice this timeout between two failovers, and after a split vote.
      `sentinel failover-timeout orders-db ${downAfterMs}`,
      'sentinel parallel-syncs orders-db 2',
    ];
    writeFileSync(join(directory, 'sentinel.conf'), `${lines.join('\n')}\n`);
    const daemon = (file: string, ...args: string[]): Daemon =>
      new Daemon(['redis-server', join(directory, file), ...args], join(directory, `${file}.log`));
    return new Host(id, redis, directory, ports[at]!, [daemon('sentinel.conf', '--sentinel'), daemon('redis.conf')]);
  });
  const ask = async (at: number, command: string): Promise<Map<string, string>[]> => {
    const { call, close } = redisConnection(ports[at + 3]!);
    const words = await call(`SENTINEL ${command} orders-db`).finally(close);
    const entries: Map<string, string>[] = [];
    for (let index = 0; index < words.length; index += 2) {
      if (words[index] === 'name') entries.push(new Map());
      entries.at(-1)?.set(words[index]!, words[index + 1]!);
    }
    return entries;
  };
  const primaryAt = async (at: number): Promise<string | undefined> => {
    const [[master], replicas] = [await ask(at, 'MASTER'), await ask(at, 'REPLICAS')];
    const linked = replicas.filter(
      (each) =>
        each.get('flags') === 'slave' &&
        each.get('master-link-status') === 'ok' &&
        each.get('master-port') === master?.get('port'),
    );
    return master?.get('flags') === 'master' && master.get('num-other-sentinels') === '2' && linked.length === 2
      ? master.get('port')
      : undefined;
  };
  const primary = async (): Promise<Host | undefined> => {
    const seen = await Promise.all(hosts.map((_, at) => primaryAt(at)));
    return hosts.find((_, at) => seen.every((each) => each === String(outerPorts[at])));
  };
  const deployment = await deploy({ hosts, primary, switchover: () => ask(0, 'FAILOVER') }, () => {
    for (const path of paths) path.close();
    returnPorts(ports);
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  });
  return { ...deployment, paths };
}
