/** The procedures of docs/operations/database-runbook.md for Redis, under writes. */
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { Cluster } from './harness/cluster.js';
import { PASSWORD, redis, redisConnection } from './harness/databases.js';
import { awaitReadiness, clearDivergedCopies, survive } from './harness/faults.js';
import { GROUP } from './harness/group.js';
import type { Host } from './harness/host.js';
import { isRefused } from './harness/processes.js';

/** Resolves with the reply to the last command. */
async function call({ port }: Host, ...commands: string[]): Promise<string> {
  const connection = redisConnection(port);
  let reply: string[] = [];
  try {
    for (const command of [`AUTH ${JSON.stringify(PASSWORD)}`, ...commands]) reply = await connection.call(command);
  } finally {
    connection.close();
  }
  return reply.join(' ');
}

async function stopByHand(host: Host): Promise<void> {
  await call(host, 'SHUTDOWN').catch(() => undefined);
  await until('it refuses connections', () => isRefused(host.port), Boolean);
}

async function startByHand(host: Host): Promise<void> {
  const { gid, uid } = statSync(host.directory);
  execFileSync('redis-server', [join(host.directory, 'redis.conf'), '--daemonize', 'yes'], { gid, uid });
  await until(
    'it answers',
    () => call(host, 'PING'),
    (reply) => reply === '+PONG',
  );
}

describeWith('an administrator of Redis', [redis.whyMissing], () => {
  let cluster: Cluster;
  let primary: Host;
  let standbys: [Host, Host];

  beforeEach(async () => {
    cluster = await Cluster.start({ database: redis, sessionTimeoutMs: 6000, hasPaths: true });
    primary = await cluster.healthy();
    standbys = cluster.hosts.filter((host) => host !== primary) as [Host, Host];
  });

  afterEach(() => cluster.stop());

  const untilPlanHas = (part: string): Promise<string> =>
    until(
      `the plan says: ${part}`,
      () => cluster.command('maintenance end', '--dry-run', '--accept-data-loss'),
      (plan) => plan.includes(part),
    );

  async function expectHandedBack(next: Host, ...flags: string[]): Promise<void> {
    const [pid] = next.databasePids;
    await cluster.command('maintenance end', ...flags);
    expect([await cluster.healthy(), next.databasePids[0]]).toEqual([next, pid]);
    expect((await awaitReadiness(cluster))?.state).toBe('ready');
    expect((await survive(cluster, 'kill the host', () => 0)).lost).toEqual([]);
  }

  it('stops a replica in maintenance mode, which stays stopped until the group is handed back', async () => {
    const failures = cluster.writer.errors.get(primary.port);
    await cluster.command('maintenance start');
    await stopByHand(standbys[0]);
    await delay(3000);
    expect([standbys[0].databasePids, cluster.writer.errors.get(primary.port)]).toEqual([[], failures]);
    await expectHandedBack(primary);
  });

  it('switches over by hand, and the group verifies that the new primary has every write', async () => {
    const [next] = standbys;
    await cluster.command('maintenance start');
    await call(primary, 'CLIENT PAUSE 60000 WRITE');
    const offsetOf = async (host: Host): Promise<string | undefined> =>
      /master_repl_offset:(\d+)/.exec(
        execFileSync('redis-cli', ['-p', `${host.port}`, 'INFO'], {
          encoding: 'utf8',
          env: { ...process.env, REDISCLI_AUTH: PASSWORD },
        }),
      )?.[1];
    await until(
      'the replicas have everything',
      async () => new Set(await Promise.all(cluster.hosts.map(offsetOf))).size,
      (size) => size === 1,
    );
    await call(primary, 'REPLICAOF 127.0.0.1 0', 'CLIENT UNPAUSE');
    await call(next, 'REPLICAOF NO ONE');
    await until(
      'the plan has no risk',
      () => cluster.command('maintenance end', '--dry-run'),
      (plan) => plan.includes(`${next.id} stays the primary`),
    );
    await expectHandedBack(next);
  });

  it('keeps the clients with the primary when a restarted replica comes up as a primary too', async () => {
    const [restarted] = standbys;
    await cluster.command('maintenance start');
    cluster.writer.avoided.add(restarted.port);
    await stopByHand(restarted);
    await startByHand(restarted);
    const primaries = async (): Promise<number> =>
      (await cluster.status()).candidates.filter(({ replication }) => replication?.role === 'primary').length;
    await until('both are seen', primaries, (count) => count === 2);
    await delay(2000);
    const answers = [await cluster.health(primary, '/primary'), await cluster.health(restarted, '/primary')];
    expect([(await cluster.status()).active?.id, answers]).toEqual([primary.id, [200, 503]]);
  });

  it('is refused while two servers are primaries', async () => {
    await cluster.command('maintenance start');
    cluster.writer.avoided.add(standbys[0].port);
    await call(standbys[0], 'REPLICAOF NO ONE');
    const refusal = (): Promise<string> =>
      cluster.command('maintenance end', '--dry-run').catch((error: { stdout: string }) => error.stdout);
    await until('the plan names both', refusal, (text) => text.includes('are running as primaries'));
    await call(standbys[0], 'REPLICAOF 127.0.0.1 0');
    cluster.writer.avoided.clear();
    await untilPlanHas(`${primary.id} stays the primary`);
    await expectHandedBack(primary);
  });

  it('restarts the primary from its files, which the group adopts only if the risk is accepted', async () => {
    await cluster.command('maintenance start');
    await stopByHand(primary);
    await startByHand(primary);
    await call(primary, 'SET restored yes');
    await untilPlanHas(`risk: ${primary.id} lacks writes`);
    await expect(cluster.command('maintenance end')).rejects.toThrow('--accept-data-loss');
    await expectHandedBack(primary, '--accept-data-loss');
    expect(await Promise.all(cluster.hosts.map((host) => call(host, 'GET restored')))).toEqual(['yes', 'yes', 'yes']);
  });

  it('restarts all servers in turn without a lost write or a diverged copy, but none whose file is invalid', async () => {
    const pidsOf = (): (number | undefined)[] => cluster.hosts.map(({ databasePids }) => databasePids[0]);
    const before = pidsOf();
    const file = join(standbys[0].directory, 'redis.conf');
    const text = readFileSync(file, 'utf8');
    writeFileSync(file, `${text}maxmemory plenty\n`);
    await expect(cluster.failover.restartStandby(GROUP, standbys[0].id)).rejects.toThrow(/would not start.*maxmemory/);
    expect(pidsOf()).toEqual(before);
    writeFileSync(file, text);
    await awaitReadiness(cluster);
    await cluster.command('restart');
    const { port } = await cluster.healthy();
    expect(pidsOf().filter((pid) => before.includes(pid))).toEqual([]);
    expect([await cluster.writer.missingAt(port), clearDivergedCopies(cluster)]).toEqual([[], 0]);
  });

  it('reseeds a replica whose data differs from that of the primary', async () => {
    const [standby] = standbys;
    const writable = [
      'MULTI',
      'CONFIG SET replica-read-only no',
      'SET damage 1',
      'CONFIG SET replica-read-only yes',
      'EXEC',
    ];
    await call(standby, 'CONFIG SET replica-read-only no', ...writable);
    expect(await call(standby, 'EXISTS damage')).toBe(':1');
    await cluster.command('reseed', standby.id);
    expect(await call(standby, 'EXISTS damage')).toBe(':0');
    await awaitReadiness(cluster);
    await cluster.switchover(primary, standby);
    expect(await cluster.writer.missingAt(standby.port)).toEqual([]);
  });
});
