/** Agents that meet databases which are already in use, in the wrong order. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Failover } from '@corral/failover';
import { until } from '../../harness/until.js';
import { type RunningServer, startCorral, takeFreePorts } from '../../harness/index.js';
import { describeWith } from '../../harness/requirements.js';
import { CORRAL } from './harness/cluster.js';
import { type Database, PASSWORD, postgres, POSTGRES_BIN, readAll, redis } from './harness/databases.js';
import { Host, makeHome, makeHostDirectory, PORTS } from './harness/host.js';
import { Daemon, databaseUser } from './harness/processes.js';
import { WAIT_MS_MAX } from './harness/writer.js';

/** Starts a database without an agent, as a standby if `primary` is given. */
function startByHand({ database, directory, port }: Host, primary?: Host): void {
  if (database === redis) {
    if (primary)
      appendFileSync(
        join(directory, 'redis.conf'),
        `replicaof 127.0.0.1 ${primary.port}\nmasterauth ${JSON.stringify(PASSWORD)}\n`,
      );
    execFileSync('redis-server', [join(directory, 'redis.conf'), '--daemonize', 'yes']);
    return;
  }
  const run = (tool: string, ...args: string[]): unknown =>
    execFileSync(join(POSTGRES_BIN, tool), ['-D', 'data', ...args], {
      ...databaseUser(),
      cwd: directory,
      env: { PGPASSWORD: PASSWORD },
    });
  if (primary)
    run('pg_basebackup', '-h', '127.0.0.1', '-p', String(primary.port), '-U', 'postgres', '-R', '-N', '-c', 'fast');
  else run('initdb', '-U', 'postgres', '--auth=scram-sha-256', '--pwfile=password', '--wal-segsize=1', '-N');
  appendFileSync(join(directory, 'data/postgresql.conf'), `port = ${port}\nunix_socket_directories = ''\n`);
  run('pg_ctl', 'start', '-l', 'data.log');
}

describeWith('agents for existing databases', [postgres.whyMissing, redis.whyMissing], () => {
  const home = makeHome();
  const hosts: Host[] = [];
  let server: RunningServer;
  let client: Client;

  beforeAll(async () => {
    server = await startCorral();
    client = await Client.connect(`127.0.0.1:${server.clientPort}`);
  });

  afterAll(async () => {
    await Promise.all(hosts.map((host) => host.kill()));
    await client?.close();
    await server?.stop();
    rmSync(home, { recursive: true, maxRetries: 5 });
  });

  async function hostOf(database: Database, id: string): Promise<Host> {
    const [port = 0] = await takeFreePorts(PORTS, 1);
    const directory = makeHostDirectory(home, `${database.name}-${id}`);
    const file = join(directory, 'agent.yaml');
    const config = { id, address: `127.0.0.1:${port}`, sessionTimeoutMs: 30_000, onDiverged: 'discard' };
    writeFileSync(file, JSON.stringify({ ...config, [database.name]: database.prepare(directory, port) }));
    const command = [
      ...CORRAL,
      'failover',
      'run',
      database.name,
      '--driver',
      database.name,
      '--config',
      file,
      '--server',
      `127.0.0.1:${server.clientPort}`,
    ];
    hosts.push(new Host(id, database, directory, port, [new Daemon(command, join(directory, 'agent.log'))]));
    return hosts.at(-1)!;
  }

  it.each([postgres, redis])(
    'promote no standby of another $name, and leave an unrelated one alone',
    async (database) => {
      const shows = (part: string) =>
        until(
          part,
          () => new Failover(client).status(database.name),
          (status) => JSON.stringify(status).includes(part),
          WAIT_MS_MAX,
        );
      const write = async ({ port }: Host, id: number): Promise<void> => {
        const connection = await until('it is up', () => database.connect(port), Boolean);
        await connection.write(id).finally(connection.close);
      };
      const has = ({ port }: Host, ids: number[]) =>
        until(
          `it has ${ids.join()}`,
          () => readAll(database, port),
          (found) => found.sort().join() === ids.join(),
          WAIT_MS_MAX,
        );
      const [primary, standby, other] = [
        await hostOf(database, 'b'),
        await hostOf(database, 'a'),
        await hostOf(database, 'other'),
      ];
      startByHand(primary);
      await write(primary, 1);
      startByHand(standby, primary);
      await has(standby, [1]);

      standby.start();
      expect(await shows('a standby of a primary outside the group')).toMatchObject({ active: undefined });
      await write(primary, 2);
      await has(standby, [1, 2]);
      primary.start();
      expect(await shows('"members":["a","b"]')).toMatchObject({ active: { id: 'b' } });
      await shows('"role":"standby"');
      await write(primary, 3);
      await has(standby, [1, 2, 3]);

      startByHand(other);
      await write(other, 8);
      other.start();
      await shows('has never been a member of this group');
      await write(other, 9);
      await has(other, [8, 9]);

      // The group is lost while its agents are stopped.
      await Promise.all([other.kill(), standby.agent.stop('SIGTERM')]);
      await primary.agent.stop('SIGTERM');
      await client.deleteRecursive(`/failover/${database.name}`);
      standby.start();
      await shows('a standby of a primary outside the group');
      await expect(new Failover(client).failover(database.name)).rejects.toThrow('promoting a may lose data');
      expect(await new Failover(client).failover(database.name, { acceptDataLoss: true })).toMatchObject({ to: 'a' });
      await has(standby, [1, 2, 3]);
      await Promise.all([primary.kill(), standby.kill()]);
    },
  );
});
