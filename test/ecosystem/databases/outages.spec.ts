/** With default settings, neither an outage of the ensemble nor an upgrade of the agents disturbs PostgreSQL. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { Cluster, FASTEST_SESSION_TIMEOUT_MS } from './harness/cluster.js';
import { postgres, production15 } from './harness/databases.js';
import { sql } from './harness/debian-server.js';
import { awaitReadiness, survive } from './harness/faults.js';
import type { Host } from './harness/host.js';
import { untilDemoted } from './harness/scene.js';

const SESSION_TIMEOUT_MS = FASTEST_SESSION_TIMEOUT_MS;
/** Longer outages are worth a run by hand. */
const OUTAGE_MS = Number(process.env['CORRAL_OUTAGE_MS'] ?? 1.5 * SESSION_TIMEOUT_MS);

describeWith('PostgreSQL without failsafe mode', [postgres.whyMissing], () => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await Cluster.start({
      database: postgres,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      hasPaths: true,
      settings: { failsafe: undefined },
    });
  });

  afterAll(() => cluster?.stop());

  it(
    'fails no commit during an outage of the ensemble, even if it is idle at first',
    async () => {
      const { ensemble, hosts, writer } = cluster;
      const primary = await cluster.healthy();
      await awaitReadiness(cluster);
      const [failures, [pid]] = [writer.errors.get(primary.port), primary.databasePids];
      writer.avoided.add(primary.port);
      await Promise.all(ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')));
      await delay(1.2 * SESSION_TIMEOUT_MS);
      writer.avoided.clear();
      const { atMs } = await writer.progress();
      await delay(OUTAGE_MS - 1.2 * SESSION_TIMEOUT_MS);
      const answers = hosts.map((host) => cluster.health(host, host === primary ? '/primary' : '/replica'));
      expect(await Promise.all(answers)).toEqual([200, 200, 200]);
      await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
      await until(
        'it has a new grant',
        () => cluster.status(),
        ({ transitions }) => transitions.at(-1)?.cause === 'restart',
      );
      expect(await cluster.healthy()).toBe(primary);
      expect([writer.errors.get(primary.port), primary.databasePids[0]]).toEqual([failures, pid]);
      expect(writer.longestGapMs(atMs)).toBeLessThan(SESSION_TIMEOUT_MS / 2);
    },
    OUTAGE_MS + 120_000,
  );

  it('fails no commit during a restart of every agent', async () => {
    const pids = cluster.hosts.map((host) => host.databasePids[0]);
    await survive(cluster, 'restart every agent', () => 0);
    expect(cluster.hosts.map((host) => host.databasePids[0])).toEqual(pids);
  });

  it('is stopped and replaced if its restarted agent does not return', async () => {
    const primary = await cluster.healthy();
    await primary.agent.stop('SIGUSR2');
    await cluster.writer.progress((port) => port === primary.port);
    await untilDemoted(primary);
    const { port } = await cluster.writer.progress((other) => other !== primary.port);
    expect(await cluster.writer.missingAt(port)).toEqual([]);
    primary.start();
  });

  it('is stopped and replaced if only its own agent loses the ensemble', async () => {
    const primary = await cluster.healthy();
    for (const path of cluster.paths.get(primary)!.slice(2)) path.isolate();
    const { port } = await cluster.writer.progress((other) => other !== primary.port);
    await untilDemoted(primary);
    expect(await cluster.writer.missingAt(port)).toEqual([]);
  });
});

describeWith('a forced failover of PostgreSQL', [postgres.whyMissing], () => {
  it('acknowledges nothing beside the former primary, even if it is made asynchronous', async () => {
    const options = { database: postgres, sessionTimeoutMs: SESSION_TIMEOUT_MS, hasPaths: true };
    const cluster = await Cluster.start({ ...options, settings: { failsafe: undefined } });
    try {
      const { writer } = cluster;
      const former = await cluster.healthy();
      const [loyal, forced] = cluster.hosts.filter((host) => host !== former) as [Host, Host];
      await awaitReadiness(cluster);
      for (const host of [former, loyal]) for (const path of cluster.paths.get(host)!.slice(2)) path.isolate();
      await forced.agent.stop('SIGTERM');
      const file = join(forced.directory, 'agent.yaml');
      writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), synchronousCount: 0 }));
      await until(
        'the sessions have ended',
        () => cluster.status(),
        ({ candidates }) => candidates.length === 0,
      );
      forced.start();
      await until('it is forced', () => cluster.command('switch', '--force', '--accept-data-loss'), Boolean);
      await until('it runs as a primary', () => postgres.isWritable(forced.port), Boolean);
      await delay(SESSION_TIMEOUT_MS);
      await writer.progress((port) => port === former.port);
      expect(writer.acknowledged.filter(({ port }) => port === forced.port)).toEqual([]);
      await expect(cluster.command('status')).rejects.toMatchObject({
        stdout: expect.stringContaining(`${former.id} may still be committing with ${loyal.id}`),
      });
      await former.kill();
      await cluster.command('confirm');
      await writer.progress((port) => port === forced.port);
    } finally {
      await cluster.stop();
    }
  });
});

describeWith('two PostgreSQL servers', [postgres.whyMissing, production15.whyMissing], () => {
  it('continue alone, and promote the standby only after it has caught up again', async () => {
    const settings = { continueAloneAfterMs: 2000, dropAfterMs: 1000, failsafe: undefined };
    const cluster = await Cluster.start({
      database: postgres,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      hasPaths: false,
      settings,
    });
    try {
      const { writer } = cluster;
      const primary = await cluster.healthy();
      const [standby, third] = cluster.hosts.filter((host) => host !== primary);
      await third!.agent.stop('SIGTERM');
      await standby!.kill();
      await writer.progress();
      await until(
        'it says so',
        () => cluster.readiness(),
        (seen) => seen?.notSynchronous?.includes('unprotected') === true,
      );
      await primary.kill();
      standby!.start();
      const isRefused = (text: string): boolean => text.includes('the primary has continued without it');
      await until('the group waits', async () => (await cluster.status()).candidates[0]?.obstacle ?? '', isRefused);
      primary.start();
      await until(
        'it is ready',
        () => cluster.readiness(),
        (seen) => seen?.state === 'ready',
      );
      await primary.kill();
      await writer.progress((port) => port === standby!.port);
      expect(await writer.missingAt(standby!.port)).toEqual([]);
    } finally {
      await cluster.stop();
    }
  });

  it('count as protected again only when commits really wait, which a busy checkpointer delays', async () => {
    const settings = { continueAloneAfterMs: 2000, dropAfterMs: 1000, failsafe: undefined };
    const cluster = await Cluster.start({
      database: production15,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      hasPaths: false,
      settings,
    });
    const isUnprotected = async (): Promise<boolean> => (await cluster.readiness())?.notSynchronous !== undefined;
    try {
      const primary = await cluster.healthy();
      const [standby, third] = cluster.hosts.filter((host) => host !== primary);
      await third!.agent.stop('SIGTERM');
      await standby!.agent.stop('SIGTERM');
      await until('the primary is alone', isUnprotected, Boolean);
      await cluster.writer.progress();
      const [checkpointer] = await sql(primary, "select pid from pg_stat_activity where backend_type = 'checkpointer'");
      primary.freeze([Number(checkpointer)]);
      standby!.start();
      const namesOf = async () => (await sql(primary, 'show synchronous_standby_names')).join();
      await until('the setting names the standby', namesOf, (names) => names.includes(standby!.id));
      await delay(3000);
      expect((await cluster.status()).replication?.synchronousCount).toBe(0);
      primary.thaw();
      await until('the writes are protected', isUnprotected, (is) => !is);
    } finally {
      await cluster.stop();
    }
  });
});
