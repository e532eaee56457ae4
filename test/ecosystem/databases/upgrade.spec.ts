/** Groups that the agents of the last release have created are taken over by today's agents, one at a time and under writes. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, it } from '@jest/globals';
import { buildRelease } from '../../system/compatibility/build-release.js';
import { LAST_RELEASE } from '../../system/compatibility/releases.js';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { Cluster, CORRAL } from './harness/cluster.js';
import { type Database, postgres, redis } from './harness/databases.js';
import { awaitReadiness, survive } from './harness/faults.js';
import type { Host } from './harness/host.js';
import { descendantsOf, nameOf, signalAll } from './harness/processes.js';

describeWith('agents of the last release', [postgres.whyMissing, redis.whyMissing], upgradeSuite);

function upgradeSuite(): void {
  let released: string[];
  let cluster: Cluster;

  beforeAll(async () => {
    released = [process.execPath, (await buildRelease(LAST_RELEASE, 'linked')).mainFile];
  });

  afterEach(() => cluster?.stop());

  async function start(database: Database): Promise<[primary: Host, ...standbys: [Host, Host]]> {
    cluster = await Cluster.start({ database, corral: released, sessionTimeoutMs: 8000, hasPaths: true });
    const primary = await cluster.healthy();
    return [primary, ...(cluster.hosts.filter((host) => host !== primary) as [Host, Host])];
  }

  async function replaceAgent(host: Host, signal: NodeJS.Signals): Promise<void> {
    await host.agent.stop(signal);
    host.agent.command = [...CORRAL, ...host.agent.command.slice(released.length)];
    host.start();
  }

  async function expectEveryWriteEverywhere(): Promise<void> {
    const { hosts, writer } = cluster;
    await cluster.healthy();
    const { port } = await writer.progress();
    const count = writer.acknowledged.length;
    expect(await writer.missingAt(port, count)).toEqual([]);
    for (const host of hosts)
      await until(
        `${host.id} has every write`,
        () => writer.missingAt(host.port, count),
        (missing) => missing.length === 0,
      );
  }

  it.each([
    { database: postgres, first: 'the standbys' },
    { database: postgres, first: 'the primary' },
    { database: redis, first: 'the standbys' },
  ])('hand over $database.name without a lost write, $first first', async ({ database, first }) => {
    await start(database);
    // The switchover makes the release's agents record more than one timeline.
    await survive(cluster, 'switch over', () => 0);
    const primary = await cluster.healthy();
    const standbys = cluster.hosts.filter((host) => host !== primary);
    for (const [at, host] of (first === 'the primary' ? [primary, ...standbys] : [...standbys, primary]).entries()) {
      await replaceAgent(host, 'SIGTERM');
      await expectEveryWriteEverywhere();
      // A failover in a group of both versions.
      if (at === 1) await survive(cluster, 'kill the host', () => 0);
    }
    expect(await awaitReadiness(cluster)).toMatchObject({ state: 'ready' });
    expect((await survive(cluster, 'kill the host', () => 0)).lost).toEqual([]);
  });

  it.each(['SIGTERM', 'SIGKILL'] as const)('are replaced after %s in the middle of a copy', async (signal) => {
    const [primary, standby] = await start(postgres);
    const data = join(standby.directory, 'data');
    await standby.kill();
    rmSync(data, { recursive: true });
    standby.start();
    const copiers = (): number[] =>
      standby.agentPids.flatMap(descendantsOf).filter((pid) => nameOf(pid) === 'pg_basebackup');
    await until('the copy has begun', async () => existsSync(join(data, 'backup_label')), Boolean);
    const slowed = copiers();
    signalAll(slowed, 'SIGSTOP');
    try {
      // pg_basebackup writes this file last.
      expect(existsSync(join(data, 'global/pg_control'))).toBe(false);
      const logged = readFileSync(standby.agent.log, 'utf8').length;
      // A stopped process handles no SIGTERM, so the copy goes on once the agent has been told to end.
      const replacing = replaceAgent(standby, signal);
      if (signal === 'SIGKILL') {
        await replacing;
        const hasJoined = async (): Promise<boolean> =>
          readFileSync(standby.agent.log, 'utf8').slice(logged).includes('still writing');
        await until("the new agent has met the old one's copy", hasJoined, Boolean);
      }
      signalAll(slowed, 'SIGCONT');
      await replacing;
    } finally {
      signalAll(slowed, 'SIGCONT');
    }
    await expectEveryWriteEverywhere();
    await cluster.switchover(primary, standby);
    await cluster.writer.progress((port) => port === standby.port);
    await expectEveryWriteEverywhere();
  });
}
