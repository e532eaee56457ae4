/** Three PostgreSQL and three Redis servers with their agents. Both groups go through each fault at the same time, because most of it is waiting. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { until } from '../../harness/until.js';
import { describeWith } from '../../harness/requirements.js';
import { Prng } from '../../harness/prng.js';
import { Cluster, CORRAL } from './harness/cluster.js';
import { PASSWORD, production15, redis, redisConnection } from './harness/databases.js';
import { clearDivergedCopies, MACHINE_FAULT_NAMES, survive } from './harness/faults.js';
import { GROUP } from './harness/group.js';
import type { Host } from './harness/host.js';
import { Daemon, isRefused } from './harness/processes.js';
import { WAIT_MS_MAX } from './harness/writer.js';

/** The shortest session can expire without a fault when other suites share the cores. */
const SESSION_TIMEOUT_MS = 8000;
const HAPROXY = '/usr/sbin/haproxy';
const needsHaproxy = (): string | undefined => (existsSync(HAPROXY) ? undefined : `${HAPROXY} is missing`);

describeWith('failover agents', [production15.whyMissing, redis.whyMissing, needsHaproxy], () => {
  const clusters: Cluster[] = [];
  const daemons: Daemon[] = [];
  const start = (command: string[], { home }: Cluster): Daemon => {
    const daemon = new Daemon(command, join(home, `daemon-${daemons.length}.log`));
    daemons.push(daemon);
    daemon.start();
    return daemon;
  };
  const standbyOf = ({ hosts }: Cluster, primary: Host): Host => hosts.find((host) => host !== primary)!;
  /** Runs a test on both groups, and lets both finish, so that the next test does not start in the middle of a fault. */
  const onBoth = async (test: (cluster: Cluster) => Promise<void>): Promise<void> => {
    const outcomes = await Promise.allSettled(clusters.map(test));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  };

  beforeAll(async () => {
    const starts = await Promise.allSettled(
      [production15, redis].map((database) =>
        Cluster.start({ database, sessionTimeoutMs: SESSION_TIMEOUT_MS, hasPaths: true }),
      ),
    );
    clusters.push(...starts.flatMap((each) => (each.status === 'fulfilled' ? each.value : [])));
    for (const each of starts) if (each.status === 'rejected') throw each.reason;
  });

  afterAll(async () => {
    await Promise.all(daemons.map((daemon) => daemon.stop('SIGKILL')));
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  });

  it.each(MACHINE_FAULT_NAMES)('lose no acknowledged write, and rejoin by themselves: %s', (name) =>
    onBoth(async (cluster) => {
      const prng = new Prng(MACHINE_FAULT_NAMES.indexOf(name));
      expect((await survive(cluster, name, () => prng.next())).lost).toEqual([]);
    }),
  );

  it('keep a copy of a write that only the old primary has, and fail over to a standby whose replay is paused', () =>
    onBoth(async (cluster) => {
      const primary = await cluster.healthy();
      clearDivergedCopies(cluster);
      const paths = cluster.paths.get(primary)!;
      const connection = await primary.database.connect(primary.port);
      for (const standby of cluster.hosts) if (standby !== primary) await standby.database.pauseReplay?.(standby.port);
      paths[0]!.cut();
      await connection.writeLocally(-1);
      expect(await connection.readAll()).toContain(-1);
      await primary.kill();
      connection.close();
      paths[0]!.mend();
      await cluster.writer.progress();
      primary.start();
      await cluster.healthy();
      expect(readdirSync(primary.directory).filter((name) => name.includes('.diverged-'))).not.toEqual([]);
      const metrics = await fetch(`http://127.0.0.1:${cluster.healthPorts.get(primary)}/metrics`);
      expect(await metrics.text()).toMatch(/^corral_failover_diverged_copies\{.*\} [1-9]/m);
      const rejoined = await primary.database.connect(primary.port);
      expect(await rejoined.readAll().finally(rejoined.close)).not.toContain(-1);
    }));

  it('do not let a Redis primary that restarts empty wipe its replicas', async () => {
    const cluster = clusters[1]!;
    const primary = await cluster.healthy();
    const empty = join(cluster.home, 'empty');
    mkdirSync(empty);
    await primary.kill();
    await until('its port is free', () => isRefused(primary.port), Boolean);
    const server = start(
      [
        'redis-server',
        '--bind',
        '127.0.0.1',
        '--port',
        String(primary.port),
        '--dir',
        empty,
        '--repl-diskless-sync-delay',
        '0',
        '--requirepass',
        PASSWORD,
      ],
      cluster,
    );
    const { port } = await cluster.writer.progress();
    const { call, close } = redisConnection(primary.port);
    await call(`AUTH ${JSON.stringify(PASSWORD)}`);
    expect(await call('ACL LOG')).toContainEqual(expect.stringMatching(/^corral-standby-/));
    close();
    expect(await cluster.writer.missingAt(port)).toEqual([]);
    await server.stop('SIGKILL');
    primary.start();
  });

  it('lead clients to the new primary through the proxy, without an error on a new connection', () =>
    onBoth(async (cluster) => {
      const { database } = cluster.options;
      const port = await cluster.takePort();
      const proxy = start(
        [
          ...CORRAL,
          'failover',
          'proxy',
          GROUP,
          '--listen',
          `127.0.0.1:${port}`,
          '--hold',
          String(WAIT_MS_MAX),
          '--server',
          cluster.servers,
        ],
        cluster,
      );
      const primary = await cluster.healthy();
      const before = await until(
        'the proxy listens',
        () => database.connect(port),
        () => true,
      );
      expect(await before.write(-2)).toBe(true);
      // Frozen standbys keep the group without a primary for as long as the test needs.
      const standbys = cluster.hosts.filter((host) => host !== primary);
      for (const standby of standbys) standby.freeze(standby.agentPids);
      await primary.agent.stop('SIGTERM');
      await until(
        'the proxy closes the old connection',
        () =>
          before.write(-3).then(
            () => false,
            () => true,
          ),
        Boolean,
      );
      const log = async (): Promise<string> => readFileSync(proxy.log, 'utf8');
      await until('the proxy has seen it', log, (text) => text.includes('holding new connections'));
      const held = database.connect(port);
      for (const standby of standbys) standby.thaw();
      primary.start();
      const after = await held;
      expect(await after.readAll()).toContain(-2);
      await cluster.healthy();
      expect(await after.write(-4).finally(after.close)).toBe(true);
    }));

  it('tell HAProxy which database is the primary', async () => {
    const cluster = clusters[0]!;
    const port = await cluster.takePort();
    const servers = cluster.hosts.map(
      (host) => `  server ${host.id} 127.0.0.1:${host.port} port ${cluster.healthPorts.get(host)}`,
    );
    const check = ['  option httpchk GET /primary', '  default-server check inter 500ms fall 1 rise 1'];
    const file = join(cluster.home, 'haproxy.cfg');
    writeFileSync(
      file,
      ['global', '  maxconn 50', 'listen db', `  bind 127.0.0.1:${port}`, ...check, ...servers, ''].join('\n'),
    );
    const haproxy = start([HAPROXY, '-f', file], cluster);
    const primary = await cluster.healthy();
    await cluster.switchover(primary, standbyOf(cluster, primary));
    let id = -100;
    const writeThrice = async (): Promise<boolean> => {
      // HAProxy takes turns among the servers that it considers up.
      for (let turn = 0; turn < 3; turn += 1) {
        const connection = await production15.connect(port);
        if (!(await connection.write(id--).finally(connection.close))) return false;
      }
      return true;
    };
    await cluster.healthy();
    expect(await until('HAProxy sends every connection to the primary', writeThrice, Boolean)).toBe(true);
    await haproxy.stop('SIGKILL');
  });

  it('report metrics, and show no password in arguments or logs', () =>
    onBoth(async (cluster) => {
      const primary = await cluster.healthy();
      const metrics = await (await fetch(`http://127.0.0.1:${cluster.healthPorts.get(primary)}/metrics`)).text();
      expect(metrics).toContain(`corral_failover_primary{group="${GROUP}",candidate="${primary.id}"} 1`);
      expect(await cluster.health(primary, '/replica')).toBe(503);
      const commandLines = cluster.hosts
        .flatMap(({ allPids }) => allPids)
        .map((pid) => {
          try {
            return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
          } catch {
            return '';
          }
        });
      const visible = [...commandLines, ...cluster.hosts.map(({ agent }) => readFileSync(agent.log, 'utf8'))].join(
        '\n',
      );
      expect(visible).toMatch(/psql|redis-cli/);
      expect(visible).not.toContain(PASSWORD.slice(-5));
    }));
});
