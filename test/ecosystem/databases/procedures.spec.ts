/** The procedures of docs/operations/database-runbook.md, step by step. */
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { dataOf, pgCtl, query, runOn } from './harness/by-hand.js';
import { Cluster, CORRAL } from './harness/cluster.js';
import { type Database, postgres, POSTGRES_BIN, production18 } from './harness/databases.js';
import { awaitReadiness, survive } from './harness/faults.js';
import { type Host, makeOwnedDirectory } from './harness/host.js';
import { asDatabaseUser, Daemon, run, signalAll } from './harness/processes.js';
import { processesIn } from './incidents/server.js';

const SESSION_TIMEOUT_MS = 6000;

const BIN_18 = production18.installation!.bin;
const needsVersion18 = (): string | undefined => (existsSync(BIN_18) ? undefined : `${BIN_18} is missing`);

/** The manual of 0.3.0 recommended a sidecar with this template, and such setups must keep working. */
const SIDECAR_TEMPLATE = `{% for setting in config %}{% assign first = setting[1] | json | slice: 0 %}{% if first == '{' %}{% for part in setting[1] %}
{{ setting[0] }}.{{ part[0] }} = '{{ part[1] | replace: "'", "''" | raw }}'{% endfor %}{% else %}
{{ setting[0] }} = '{{ setting[1] | replace: "'", "''" | raw }}'{% endif %}{% endfor %}
`;

const archiving: Database = {
  ...postgres,
  prepare(directory, port) {
    const archive = makeOwnedDirectory(join(directory, '../archive'));
    const section = postgres.prepare(directory, port) as { readonly settings: object };
    const settings = {
      archive_mode: 'on',
      archive_command: `cp %p ${archive}/%f.$$ && mv ${archive}/%f.$$ ${archive}/%f`,
      restore_command: `cp ${archive}/%f %p`,
    };
    return { ...section, settings: { ...section.settings, ...settings } };
  },
};

describeWith('an administrator of PostgreSQL', [postgres.whyMissing], () => {
  let cluster: Cluster;
  let primary: Host;
  let standbys: [Host, Host];
  const sidecars: Daemon[] = [];

  beforeEach(async () => {
    cluster = await Cluster.start({
      database: archiving,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      hasPaths: true,
      settings: { failsafe: undefined },
    });
    primary = await cluster.healthy();
    standbys = cluster.hosts.filter((host) => host !== primary) as [Host, Host];
  });

  afterEach(async () => {
    await Promise.all(sidecars.splice(0).map((sidecar) => sidecar.stop('SIGKILL')));
    // Servers in other directories than `data` do not belong to a host.
    for (const host of cluster.hosts) await host.kill();
    signalAll(processesIn(cluster.home), 'SIGKILL');
    await cluster.stop();
  });

  const untilValue = (host: Pick<Host, 'port'>, sql: string, value: string): Promise<string> =>
    until(
      `${sql} gives ${value}`,
      () => query(host, sql),
      (seen) => seen === value,
    );

  /** Resolves with the plan, once the agents have reported what was done by hand. */
  const untilPlanHas = (part: string): Promise<string> =>
    until(
      `the plan says: ${part}`,
      () => cluster.command('maintenance end', '--dry-run', '--accept-data-loss'),
      (plan) => plan.includes(part),
    );

  async function archiveEverything(): Promise<void> {
    const segment = await query(primary, 'select pg_walfile_name(pg_switch_wal())');
    await until('it is archived', async () => existsSync(join(cluster.home, 'archive', segment)), Boolean);
  }

  const backUp = (name: string): Promise<string> =>
    runOn(primary, join(POSTGRES_BIN, 'pg_basebackup'), '-D', name, '-c', 'fast', '--no-sync');

  it('restarts the primary and switches over by hand in maintenance mode', async () => {
    const [next] = standbys;
    await cluster.command('maintenance start');
    await pgCtl(primary, 'restart');
    await cluster.writer.progress((port) => port === primary.port);
    await pgCtl(primary, 'stop');
    await delay(2000);
    expect(primary.databasePids).toEqual([]);
    await pgCtl(next, 'promote');
    expect(await untilPlanHas(`${next.id} stays the primary`)).not.toContain('risk');
    const [pid] = next.databasePids;
    await cluster.command('maintenance end');
    expect([await cluster.healthy(), next.databasePids[0]]).toEqual([next, pid]);
    expect((await survive(cluster, 'kill the host', () => 0)).lost).toEqual([]);
  });

  it('recovers to a point in time, which survives the next failover', async () => {
    await query(primary, 'create table orders as select generate_series(1, 100) id');
    await backUp('backup');
    await query(
      primary,
      'insert into orders select generate_series(101, 200)',
      "select pg_create_restore_point('before')",
      'delete from orders',
    );
    await archiveEverything();

    await cluster.command('maintenance start');
    for (const host of [primary, ...standbys]) await pgCtl(host, 'stop');
    rmSync(dataOf(primary), { recursive: true });
    renameSync(dataOf(primary, 'backup'), dataOf(primary));
    appendFileSync(
      join(dataOf(primary), 'postgresql.auto.conf'),
      "recovery_target_name = 'before'\nrecovery_target_action = 'promote'\n",
    );
    await runOn(primary, 'touch', 'data/recovery.signal');
    const check = run([
      ...CORRAL,
      'failover',
      'check',
      '--driver',
      'postgres',
      '--config',
      join(primary.directory, 'agent.yaml'),
    ]);
    await expect(check).rejects.toMatchObject({ stdout: expect.stringContaining("recovery_target_name = 'before'") });
    await pgCtl(primary, 'start');
    await untilPlanHas(`${primary.id} lacks writes from before the maintenance`);
    await expect(cluster.command('maintenance end')).rejects.toThrow('--accept-data-loss');
    await cluster.command('maintenance end', '--accept-data-loss');

    await cluster.healthy();
    expect((await awaitReadiness(cluster))?.state).toBe('ready');
    await primary.kill();
    const next = await cluster.writer.progress((port) => port !== primary.port);
    expect(await query(next, 'select count(*) from orders')).toBe('200');
  });

  describeWith('with two major versions', [needsVersion18], () => {
    it('upgrades the primary with pg_upgrade, and has the standbys copy it', async () => {
      const bin = BIN_18;
      await cluster.command('maintenance start');
      for (const host of [primary, ...standbys]) await pgCtl(host, 'stop');
      const count = cluster.writer.acknowledged.length;
      await runOn(
        primary,
        join(bin, 'initdb'),
        ...'-D new -U postgres -E UTF8 --auth=scram-sha-256 --pwfile=password --wal-segsize=1 --no-data-checksums -N'.split(
          ' ',
        ),
      );
      await runOn(
        primary,
        join(bin, 'pg_upgrade'),
        '-b',
        POSTGRES_BIN,
        '-B',
        bin,
        ...`-d data -D new --link -N -p ${await cluster.takePort()} -P ${await cluster.takePort()}`.split(' '),
        '-o',
        '-c archive_mode=off',
      );
      appendFileSync(
        join(dataOf(primary, 'new'), 'postgresql.conf'),
        `port = ${primary.port}\nlisten_addresses = '127.0.0.1'\nunix_socket_directories = ''\n`,
      );
      for (const host of cluster.hosts) {
        await host.agent.stop('SIGTERM');
        const file = join(host.directory, 'agent.yaml');
        const config = JSON.parse(readFileSync(file, 'utf8')) as { readonly postgres: object };
        // The new system needs an archive of its own, because its files have the same names.
        writeFileSync(
          file,
          JSON.stringify({
            ...config,
            postgres: { ...config.postgres, dataDirectory: 'new', binDirectory: bin, settings: {} },
          }),
        );
        host.start();
      }
      await pgCtl(primary, 'start', { bin, data: 'new' });
      expect(await untilPlanHas('as after a major upgrade')).toContain(`${primary.id} stays the primary`);
      await untilPlanHas(`${standbys[0].id} gets a new copy`);
      await cluster.command('maintenance end', '--accept-data-loss');

      expect(await cluster.healthy()).toBe(primary);
      await awaitReadiness(cluster);
      await cluster.switchover(primary, standbys[0]);
      expect(await query(standbys[0], 'show server_version')).toMatch(/^18/);
      expect(await cluster.writer.missingAt(standbys[0].port, count)).toEqual([]);
    });
  });

  it('runs the databases without Corral, and hands them back', async () => {
    const { ensemble, writer } = cluster;
    await Promise.all(ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')));
    for (const host of [primary, ...standbys]) await host.agent.stop('SIGTERM');
    rmSync(join(dataOf(primary), 'standby.signal'));
    for (const host of [primary, ...standbys]) await pgCtl(host, 'start');
    await query(primary, "alter system set synchronous_standby_names = 'ANY 1 (*)'", 'select pg_reload_conf()');
    await writer.progress((port) => port === primary.port);

    await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
    await until(
      'the old sessions have ended',
      () => cluster.status(),
      ({ candidates }) => candidates.length === 0,
    );
    const [failures, [pid]] = [writer.errors.get(primary.port), primary.databasePids];
    await cluster.command('maintenance start');
    for (const host of cluster.hosts) host.start();
    await until('the maintenance ends', () => cluster.command('maintenance end'), Boolean);
    expect([await cluster.healthy(), primary.databasePids[0], writer.errors.get(primary.port)]).toEqual([
      primary,
      pid,
      failures,
    ]);
    expect((await survive(cluster, 'kill the host', () => 0)).lost).toEqual([]);
  });

  it('reseeds a standby, but neither the primary nor the last standby', async () => {
    const [standby, other] = standbys;
    writeFileSync(join(dataOf(standby), 'damage'), '');
    await expect(cluster.command('reseed', primary.id)).rejects.toThrow('is active');
    await cluster.command('reseed', standby.id);
    expect((await cluster.status()).candidates.find(({ id }) => id === standby.id)?.reseed).toMatchObject({
      state: 'copied',
      percent: 100,
    });
    expect(existsSync(join(dataOf(standby), 'damage'))).toBe(false);
    await other.agent.stop('SIGTERM');
    await expect(cluster.command('reseed', standby.id)).rejects.toThrow('commits would wait');
    await expect(run([...CORRAL, 'may-stop', standby.id, '--server', cluster.servers])).rejects.toMatchObject({
      stdout: expect.stringContaining('synchronous standby'),
    });
    // A standby reports once a second, so its last report may still name a failed login to the member that has just stopped.
    await until(
      'the new copy is ready',
      () => cluster.status(),
      ({ candidates }) =>
        candidates.some(({ id, replication }) => id === standby.id && replication?.condition?.unready === undefined),
    );
    await cluster.switchover(primary, standby);
    expect(await cluster.writer.missingAt((await cluster.writer.progress()).port)).toEqual([]);
  });

  it('releases a setting through sidecars, rolls it back, and is told of one that differs', async () => {
    const corral = (...args: string[]): Promise<string> => run([...CORRAL, ...args, '--server', cluster.servers]);
    const template = join(cluster.home, 'settings.tpl');
    writeFileSync(template, SIDECAR_TEMPLATE);
    await corral('config', 'set', 'databases/orders-db', 'work_mem=8MB');
    for (const host of cluster.hosts) {
      const file = join(host.directory, 'group.conf');
      appendFileSync(join(dataOf(host), 'postgresql.conf'), `include_if_exists = '${file}'\n`);
      const reload = asDatabaseUser(join(POSTGRES_BIN, 'pg_ctl'), 'reload', '-D', dataOf(host)).join(' ');
      const validate = asDatabaseUser(
        join(POSTGRES_BIN, 'postgres'),
        '-D',
        dataOf(host),
        '-c config_file={} -C work_mem',
      );
      const command = [
        'run',
        '--config',
        'databases/orders-db',
        '--template',
        `${template}:${file}`,
        '--validate',
        validate.join(' '),
        '--reload',
        reload,
        '--file-mode',
        '644',
      ];
      sidecars.push(
        new Daemon([...CORRAL, ...command, '--server', cluster.servers], join(host.directory, 'sidecar.log')),
      );
      sidecars.at(-1)!.start();
    }
    await corral('config', 'set', 'databases/orders-db', 'work_mem=16MB', '--wait');
    for (const host of cluster.hosts) await untilValue(host, 'show work_mem', '16MB');
    await corral('config', 'rollback', 'databases/orders-db', '1', '--wait');
    for (const host of cluster.hosts) await untilValue(host, 'show work_mem', '8MB');
    await corral('config', 'set', 'databases/orders-db', "log_line_prefix=it's", '--wait');
    for (const host of cluster.hosts) await untilValue(host, 'show log_line_prefix', "it's");
    await corral('config', 'set', 'databases/orders-db', 'pg_stat_statements.max=10000', '--wait');
    for (const host of cluster.hosts) await untilValue(host, 'show pg_stat_statements.max', '10000');
    await expect(corral('config', 'set', 'databases/orders-db', 'work_men=16MB', '--wait')).rejects.toThrow();
    for (const { directory } of cluster.hosts)
      expect(readFileSync(join(directory, 'group.conf'), 'utf8')).not.toContain('work_men');

    const warnings = async (): Promise<string> => (await cluster.readiness())?.warnings.join() ?? '';
    await until('nothing differs', warnings, (text) => text === '');
    await query(primary, "alter system set statement_timeout = '30s'", 'select pg_reload_conf()');
    await until('the status names it', warnings, (text) => text.includes('would change them: statement_timeout;'));
  });

  it('restarts every server for a setting that needs it, and stops at one that does not come back', async () => {
    const setEverywhere = async (change: string): Promise<void> => {
      for (const host of cluster.hosts) await query(host, `alter system ${change}`, 'select pg_reload_conf()');
    };
    await awaitReadiness(cluster);
    await setEverywhere("set shared_preload_libraries = 'missing'");
    const pids = cluster.hosts.map((host) => host.databasePids[0]);
    await expect(cluster.command('restart')).rejects.toThrow(/PostgreSQL did not start: .*missing/);
    expect(cluster.hosts.filter((host, at) => host.databasePids[0] === pids[at])).toEqual(
      cluster.hosts.filter((host) => host !== standbys[0]),
    );
    await cluster.writer.progress();
    appendFileSync(join(dataOf(standbys[0]), 'postgresql.auto.conf'), "shared_preload_libraries = ''\n");
    await cluster.healthy();
    await setEverywhere('reset shared_preload_libraries');

    await setEverywhere('set max_connections = 120');
    await awaitReadiness(cluster);
    await cluster.command('restart');
    for (const host of cluster.hosts) expect(await query(host, 'show max_connections')).toBe('120');
    expect((await cluster.readiness())?.state).toBe('ready');

    // A standby keeps the higher limit for as long as its primary has it.
    await setEverywhere('set max_connections = 80');
    await cluster.command('restart');
    const { port } = await cluster.writer.progress();
    await cluster.command('restart', ...cluster.hosts.flatMap((host) => (host.port === port ? [] : host.id)));
    for (const host of cluster.hosts) expect(await query(host, 'show max_connections')).toBe('80');
    expect(await cluster.writer.missingAt(port)).toEqual([]);
  });

  it('keeps a delayed replica that follows the archive through a failover', async () => {
    await query(primary, 'create table orders as select 1 id');
    await backUp('delayed');
    const delayed = { port: await cluster.takePort() };
    const settings = [`port = ${delayed.port}`, "recovery_min_apply_delay = '1h'", 'archive_mode = off'];
    appendFileSync(join(dataOf(primary, 'delayed'), 'postgresql.auto.conf'), `${settings.join('\n')}\n`);
    await runOn(primary, 'touch', 'delayed/standby.signal');
    await pgCtl(primary, 'start', { data: 'delayed' });
    await cluster.switchover(primary, standbys[0]);
    const [first, next] = [primary, standbys[0]];
    primary = next;
    await query(next, 'insert into orders values (2)');
    await archiveEverything();
    expect(await query(delayed, 'select count(*) from orders')).toBe('1');
    await query(delayed, 'alter system set recovery_min_apply_delay = 0');
    await pgCtl(first, 'reload', { data: 'delayed' });
    await untilValue(delayed, 'select count(*) from orders', '2');
  });
});
