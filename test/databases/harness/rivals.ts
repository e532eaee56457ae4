/** Patroni and Redis Sentinel, each with three databases and the same writer as Corral's agents. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../harness/until.js';
import { returnPorts, takeFreePorts } from '../../harness/free-ports.js';
import { type Deployment, serversAt } from './cluster.js';
import { PASSWORD, postgres, POSTGRES_BIN, redis, redisConnection } from './databases.js';
import { Host, makeHome, makeHostDirectory, PORTS, startEnsemble } from './host.js';
import { Daemon, databaseUser } from './processes.js';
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

export interface PatroniOptions {
  /** The `patroni` program. */
  readonly program: string;
  /** `quorum` requires Patroni 4. */
  readonly synchronousMode: 'quorum' | true;
  readonly parentDirectory?: string;
}

/** Patroni on a Corral ensemble, with the lowest `ttl`, `loop_wait` and `retry_timeout` that it accepts. */
export async function startPatroni({ parentDirectory, program, synchronousMode }: PatroniOptions): Promise<Deployment> {
  const ensemble = await startEnsemble();
  const home = makeHome(parentDirectory);
  const ports = await takeFreePorts(PORTS, 6);
  const apiOf = (at: number): string => `127.0.0.1:${ports[at + 3]}`;
  const hosts = IDS.map((id, at) => {
    const directory = makeHostDirectory(home, id);
    const address = `127.0.0.1:${ports[at]}`;
    const login = { username: 'postgres', password: PASSWORD };
    const parameters = { shared_buffers: '16MB', unix_socket_directories: directory };
    const timing = { ttl: 20, loop_wait: 1, retry_timeout: 3 };
    const config = {
      scope: 'orders-db',
      name: id,
      restapi: { listen: apiOf(at), connect_address: apiOf(at) },
      zookeeper: { hosts: serversAt(ensemble.clientPorts).split(',') },
      bootstrap: {
        dcs: {
          ...timing,
          synchronous_mode: synchronousMode,
          synchronous_mode_strict: true,
          postgresql: { use_pg_rewind: true, parameters },
        },
        initdb: [{ 'wal-segsize': '1' }, 'no-sync'],
      },
      postgresql: {
        listen: address,
        connect_address: address,
        data_dir: join(directory, 'data'),
        bin_dir: POSTGRES_BIN,
        pgpass: join(directory, 'pgpass'),
        authentication: { superuser: login, replication: { ...login, username: 'replicator' } },
        parameters,
        pg_hba: ['host all all all scram-sha-256', 'host replication all all scram-sha-256'],
      },
    };
    writeFileSync(join(directory, 'patroni.yaml'), JSON.stringify(config));
    const options = {
      ...databaseUser(),
      cwd: directory,
      env: { PATH: process.env['PATH'], HOME: directory, LANG: 'C.UTF-8' },
    };
    return new Host(id, postgres, directory, ports[at]!, [
      new Daemon([program, 'patroni.yaml'], join(directory, 'agent.log'), options),
    ]);
  });
  const ask = async (host: Host, path: string, body?: object): Promise<Response> => {
    const init = body && { method: 'POST', body: JSON.stringify(body) };
    return fetch(`http://${apiOf(hosts.indexOf(host))}${path}`, { ...init, signal: AbortSignal.timeout(WAIT_MS_MAX) });
  };
  const holds = async (host: Host, path: string): Promise<boolean> => {
    const response = await ask(host, path);
    return (await response.text(), response.ok);
  };
  const primary = async (): Promise<Host | undefined> => {
    const count = async (path: string): Promise<Host[]> => {
      const answers = await Promise.all(hosts.map((host) => holds(host, path)));
      return hosts.filter((_, at) => answers[at]);
    };
    const [[leader], replicas] = [await count('/primary'), await count('/replica')];
    const synchronous = await count(synchronousMode === 'quorum' ? '/quorum' : '/sync');
    return replicas.length === 2 && synchronous.length >= (synchronousMode === 'quorum' ? 2 : 1) ? leader : undefined;
  };
  const switchover = async (from: Host, to: Host): Promise<void> => {
    const response = await ask(from, '/switchover', { leader: from.id, candidate: to.id });
    if (!response.ok) throw new Error(`Patroni refused the switchover: ${await response.text()}`);
  };
  return deploy({ hosts, primary, switchover }, async () => {
    await ensemble.stop();
    returnPorts(ports);
    if (process.env['CORRAL_KEEP_DATABASES'] !== '1') rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  });
}

/** One Sentinel beside each Redis server, with a quorum of two. */
export async function startSentinel(downAfterMs: number, parentDirectory?: string): Promise<Deployment> {
  const home = makeHome(parentDirectory);
  const ports = await takeFreePorts(PORTS, 6);
  const password = JSON.stringify(PASSWORD);
  const hosts = IDS.map((id, at) => {
    const directory = makeHostDirectory(home, id);
    redis.prepare(directory, ports[at]!);
    const replication = `masterauth ${password}\n${at === 0 ? '' : `replicaof 127.0.0.1 ${ports[0]}\n`}`;
    // Sentinel rewrites its file without quoting the password, so it gets a user with a plain one.
    writeFileSync(join(directory, 'redis.conf'), `${replication}user sentinel on >plain ~* &* +@all\n`, { flag: 'a' });
    const lines = [
      ...['bind 127.0.0.1', `port ${ports[at + 3]}`, `dir ${directory}`],
      `sentinel monitor orders-db 127.0.0.1 ${ports[0]} 2`,
      'sentinel auth-user orders-db sentinel',
      'sentinel auth-pass orders-db plain',
      `sentinel down-after-milliseconds orders-db ${downAfterMs}`,
      // Twice this passes between two failovers, and after a split vote.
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
    return hosts.find(({ port }) => seen.every((each) => each === String(port)));
  };
  return deploy({ hosts, primary, switchover: () => ask(0, 'FAILOVER') }, () => {
    returnPorts(ports);
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  });
}
