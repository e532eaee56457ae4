/** A PostgreSQL primary is replaced when it cannot commit, and only then. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { setTimeout as delay } from 'node:timers/promises';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { Cluster, FASTEST_SESSION_TIMEOUT_MS } from './harness/cluster.js';
import { ADMINISTRATOR, postgresClient, production15 } from './harness/databases.js';
import { sql } from './harness/debian-server.js';
import { type FaultName, HUNG_DISK, survive } from './harness/faults.js';
import { type FreezableDisk, whyNoFreezableDisk } from './harness/freezable-disk.js';

const SESSION_TIMEOUT_MS = FASTEST_SESSION_TIMEOUT_MS;

describeWith('the progress of PostgreSQL', [production15.whyMissing, whyNoFreezableDisk], () => {
  let cluster: Cluster;

  beforeAll(async () => {
    const disks = { hasSmallDisks: true, canFreezeDisks: true };
    cluster = await Cluster.start({
      database: production15,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      hasPaths: true,
      ...disks,
    });
  });

  afterAll(() => cluster?.stop());

  async function expectNoFailoverDuring(disturb: () => Promise<unknown>): Promise<void> {
    const { transitions } = await cluster.status();
    for (const endMs = performance.now() + 2 * SESSION_TIMEOUT_MS; performance.now() < endMs;) await disturb();
    const status = await cluster.status();
    expect([status.transitions, status.readiness?.commitsBlocked]).toEqual([transitions, undefined]);
  }

  it('is not doubted while a long transaction holds a lock that every writer waits for', async () => {
    const client = await postgresClient((await cluster.healthy()).port, ADMINISTRATOR);
    await client.query('begin; insert into reports values (1); lock table writes in exclusive mode');
    await expectNoFailoverDuring(() => delay(500)).finally(() => client.end());
    await cluster.writer.progress();
  });

  it('is not doubted during checkpoints on a disk that answers only now and then', async () => {
    const primary = await cluster.healthy();
    const disk = cluster.production!.walDisk(primary) as FreezableDisk;
    await expectNoFailoverDuring(async () => {
      await disk.freeze();
      await Promise.all([delay(1500).finally(() => disk.thaw()), sql(primary, 'checkpoint')]);
    });
  });

  it.each<FaultName>([HUNG_DISK, 'cut the replication links'])(
    'resumes within three session timeouts after: %s',
    async (name) => {
      const { lost, outageMs } = await survive(cluster, name, () => 0);
      expect(lost).toEqual([]);
      expect(outageMs).toBeLessThan(3 * SESSION_TIMEOUT_MS);
    },
  );

  it("is not doubted when the standbys' disks are full", async () => {
    const primary = await cluster.healthy();
    const [{ transitions }, [pid]] = [await cluster.status(), primary.databasePids];
    const disks = cluster.hosts.flatMap((host) => (host === primary ? [] : cluster.production!.walDisk(host)));
    for (const disk of disks) await disk.fill();
    try {
      const isBlocked = async (): Promise<boolean> => {
        await sql(
          primary,
          'set synchronous_commit = local',
          'insert into reports values (1)',
          'select pg_switch_wal()',
        );
        await delay(500);
        return (await cluster.readiness())?.commitsBlocked !== undefined;
      };
      await until('commits are blocked', isBlocked, Boolean);
      await delay(4 * SESSION_TIMEOUT_MS);
      expect([(await cluster.status()).transitions, primary.databasePids[0]]).toEqual([transitions, pid]);
    } finally {
      for (const disk of disks) await disk.free();
    }
    await cluster.writer.progress((port) => port === primary.port);
  });

  it('is missed on a standby whose disk hangs, so that the other one is needed', async () => {
    const primary = await cluster.healthy();
    const [hung, other] = cluster.hosts.filter((host) => host !== primary);
    const disk = cluster.production!.walDisk(hung!) as FreezableDisk;
    await disk.freeze();
    try {
      const reasons = async (): Promise<string> => (await cluster.readiness())?.reasons.join() ?? '';
      await until('the status names it', reasons, (text) => text.includes(`${hung!.id}: its disk does not finish`));
      expect(await cluster.health(hung!, '/replica')).toBe(503);
      await expect(cluster.command('reseed', other!.id)).rejects.toThrow('commits would wait');
    } finally {
      disk.thaw();
    }
    await cluster.healthy();
  });

  it('is missed on a standby whose replay is stuck', async () => {
    const primary = await cluster.healthy();
    const standby = cluster.hosts.find((host) => host !== primary)!;
    const [replayer] = await sql(standby, "select pid from pg_stat_activity where backend_type = 'startup'");
    standby.freeze([Number(replayer)]);
    const isNamed = (reasons: readonly string[]): boolean =>
      reasons.join().includes(`${standby.id}: its replay is stuck`);
    await until('the status names it', async () => (await cluster.readiness())?.reasons ?? [], isNamed);
    expect(await cluster.health(standby, '/replica')).toBe(503);
    standby.thaw();
    await cluster.healthy();
  });

  it('shows as blocked commits, with exit code 1, if no standby could do better', async () => {
    const primary = await cluster.healthy();
    for (const host of cluster.hosts) if (host !== primary) host.freeze(host.databasePids);
    await delay(2 * SESSION_TIMEOUT_MS);
    await expect(cluster.command('status')).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringContaining('commits are blocked'),
    });
    for (const host of cluster.hosts) host.thaw();
    expect(await cluster.healthy()).toBe(primary);
  });
});
