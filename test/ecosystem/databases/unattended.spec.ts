/** What keeps PostgreSQL serving when its agent, Corral or a release of its settings fails. */
import { afterEach, expect, it } from '@jest/globals';
import { setTimeout as delay } from 'node:timers/promises';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { pgCtl, query } from './harness/by-hand.js';
import { Cluster, type ClusterOptions, DEFAULT_SESSION_TIMEOUT_MS, GROUP_SETTINGS } from './harness/cluster.js';
import { postgres } from './harness/databases.js';
import { awaitReadiness } from './harness/faults.js';
import type { Host } from './harness/host.js';
import { untilDemoted } from './harness/scene.js';

describeWith('PostgreSQL with default timeouts', [postgres.whyMissing], () => {
  let cluster: Cluster;
  afterEach(() => cluster?.stop());

  /** Resolves with the hosts, the primary first. */
  async function start(options: Partial<ClusterOptions> = {}): Promise<[Host, Host, Host]> {
    const settings = { failsafe: undefined, ...options.settings };
    cluster = await Cluster.start({
      database: postgres,
      sessionTimeoutMs: DEFAULT_SESSION_TIMEOUT_MS,
      hasPaths: false,
      ...options,
      settings,
    });
    await awaitReadiness(cluster);
    const primary = await cluster.healthy();
    return [primary, ...cluster.hosts.filter((host) => host !== primary)] as [Host, Host, Host];
  }

  async function untilEverywhere(name: string, value: string): Promise<void> {
    for (const host of cluster.hosts)
      await until(
        `${name} is ${value}`,
        () => query(host, `show ${name}`),
        (seen) => seen === value,
      );
  }

  it('outlives its agent for as long as no standby may take over', async () => {
    const [primary] = await start();
    const { writer } = cluster;
    const failures = writer.errors.get(primary.port);
    await cluster.command('pause');
    for (const absenceMs of [1000, 2 * DEFAULT_SESSION_TIMEOUT_MS]) {
      await primary.agent.stop('SIGKILL');
      await delay(absenceMs);
      let output = '';
      primary.agent.onOutput = (text) => void (output += text);
      primary.start();
      // The group looks healthy throughout, and an agent that dies during its adoption stops the database.
      await until(
        'the next agent has adopted the primary',
        async () => output,
        (text) => text.includes('became active'),
      );
      expect([await cluster.healthy(), writer.errors.get(primary.port)]).toEqual([primary, failures]);
    }
    await primary.agent.stop('SIGKILL');
    await cluster.command('resume');
    const { port } = await writer.progress((other) => other !== primary.port);
    await untilDemoted(primary);
    expect(await writer.missingAt(port)).toEqual([]);
  });

  it("takes the group's settings, and returns to the last ones that started", async () => {
    const [primary, standby] = await start({ driverSettings: { groupSettings: GROUP_SETTINGS } });
    const warnings = async (): Promise<string> => (await cluster.readiness())?.warnings.join() ?? '';
    await cluster.configure('set', "log_line_prefix=it's\\n", 'pg_stat_statements.max=2000', 'max_connections=120');
    await untilEverywhere('log_line_prefix', "it's\\n");
    await untilEverywhere('pg_stat_statements.max', '2000');
    for (const [change, problem] of [
      ['work_men=1MB', 'unrecognized configuration parameter'],
      ['fsync=off', 'unsafe'],
      ['session_preload_libraries=auto_explan', 'could not access file'],
    ] as const) {
      await expect(cluster.configure('set', change)).rejects.toMatchObject({
        stdout: '',
        stderr: expect.stringContaining(problem),
      });
    }
    await cluster.command('restart', standby.id);
    await cluster.configure(
      'set',
      'shared_preload_libraries=missing',
      'work_mem=9MB',
      'session_preload_libraries=auto_explain',
    );
    await expect(cluster.command('restart')).rejects.toThrow(/returned to the settings of its last start.*missing/);
    expect([await cluster.healthy(), await query(standby, 'show max_connections')]).toEqual([primary, '120']);
    await untilEverywhere('work_mem', '9MB');
    await until('the status says so', warnings, (text) => text.includes(`roll back ${GROUP_SETTINGS}`));
    await cluster.configure('rollback', '1');
    await untilEverywhere('work_mem', '4MB');
    await cluster.command('restart');
    await untilEverywhere('max_connections', '120');
    await until('no warning is left', warnings, (text) => text === '');
  });

  it('runs on the last of two servers without Corral, and takes the lost host back as a standby', async () => {
    const [lost, standby, third] = await start({ settings: { continueAloneAfterMs: 2000, dropAfterMs: 1000 } });
    const { ensemble, writer } = cluster;
    await third.agent.stop('SIGTERM');
    await until(
      'two are left',
      () => cluster.status(),
      ({ replication }) => replication?.members.length === 2,
    );
    await Promise.all(ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')));
    await lost.kill();

    await standby.agent.stop('SIGTERM');
    await pgCtl(standby, 'start');
    await pgCtl(standby, 'promote');
    await query(standby, "alter system set synchronous_standby_names = ''", 'select pg_reload_conf()');
    const { atMs } = await writer.progress((port) => port === standby.port);

    await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
    await until(
      'the maintenance begins',
      () => cluster.command('maintenance start'),
      () => true,
    );
    lost.start();
    await delay(DEFAULT_SESSION_TIMEOUT_MS);
    expect(lost.databasePids).toEqual([]);
    standby.start();
    await until(
      'the plan keeps the new primary',
      () => cluster.command('maintenance end', '--dry-run', '--accept-data-loss'),
      (plan) => plan.includes(`${standby.id} stays the primary`),
    );
    await cluster.command('maintenance end', '--accept-data-loss');
    await until(
      'it is ready',
      () => cluster.readiness(),
      (seen) => seen?.state === 'ready',
    );
    expect(writer.acknowledged.filter((each) => each.atMs > atMs && each.port !== standby.port)).toEqual([]);
    expect(await writer.missingAt(standby.port)).toEqual([]);
  });
});
