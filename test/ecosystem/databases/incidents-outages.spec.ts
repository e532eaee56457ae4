/** Incidents of the kind that Patroni and CloudNativePG have recorded, in which a supervisor causes an outage or cannot end one. */
import { expect, it } from '@jest/globals';
import { appendFileSync, linkSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';
import { TestProcess } from '../../harness/test-process.js';
import { until } from '../../harness/until.js';
import { makeHostDirectory } from './harness/host.js';
import { databaseUser } from './harness/processes.js';
import { Group, inTime, needsPostgres } from './incidents/group.js';
import { run, type Server } from './incidents/server.js';

const ACTIVE_SLOTS = 'select slot_name from pg_replication_slots where active and not temporary';

describeWith('PostgreSQL stays available', [needsPostgres], () => {
  const group = new Group();

  async function takeAllConnections(server: Server): Promise<void> {
    const connectForever = async (): Promise<never> => {
      for (;;) await server.session();
    };
    await expect(connectForever()).rejects.toThrow('too many clients');
  }

  it('keeps a primary, and promotes a standby, whose connections are all taken', async () => {
    const [a, b] = await group.startPair({ settings: { max_connections: '10' } });
    for (const server of [a, b]) await takeAllConnections(server);
    await group.maintain(a);
    expect((await a.driver.inspect('primary', inTime())).position).toBeDefined();
    await group.failOverTo(b);
    b.closeSessions();
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('finds no fault with a standby whose primary has no free connection', async () => {
    const [a, b] = await group.startPair({ settings: { max_connections: '10' } });
    await group.maintain(a);
    await takeAllConnections(a);
    // A round without peers makes the standby forget its last probe of the primary.
    await b.driver.maintain({ role: 'standby', peers: [] }, inTime());
    await group.untilCondition(b, 'it is ready', ({ unready }) => unready === undefined);
  });

  it.each([
    ['default_transaction_read_only', 'on'],
    ['default_transaction_isolation', 'serializable'],
    ['idle_session_timeout', '200ms'],
    ['statement_timeout', '1ms'],
  ])('fails over and rewinds although applications have %s = %s', async (name, value) => {
    const [a, b] = await group.startPair();
    await a.sql(`alter database postgres set ${name} = '${value}'`);
    await a.crash();
    for (const server of [a, b]) server.driver = server.newDriver();
    await b.driver.check();
    await group.promote(b);
    await group.join(a);
    const session = await b.session('-c default_transaction_read_only=off -c statement_timeout=0');
    await session.query('alter database postgres reset all');
    await group.write();
    expect(await group.writesOn(a)).toEqual(group.written);
  });

  it('keeps a primary after an administrator has terminated all sessions', async () => {
    const [a] = await group.startPair();
    const others = "from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()";
    expect(await a.sql(`select pg_terminate_backend(pid) ${others}`)).toContain(true);
    await until(
      'they have ended',
      () => a.sql(`select pid ${others}`),
      (pids) => pids.length === 0,
    );
    expect((await a.driver.inspect('primary', inTime())).position).toBeDefined();
  });

  it.each([
    ['restore_command', 'sleep 3600'],
    ['restore_command', 'no-such-program %f %p'],
    ['recovery_end_command', 'sleep 3600'],
  ])('fails over, or has said that it would not, with %s = %s', async (name, command) => {
    const [, b] = await group.startPair();
    await b.alterSystem(name, command);
    await until(
      'it is in force',
      () => b.sql(`show ${name}`),
      ([value]) => value === command,
    );
    const { unready } = await group.maintain(b);
    if (unready === undefined) await group.failOverTo(b);
    expect([await group.writesOn(b), unready ?? name]).toEqual([group.written, expect.stringContaining(name)]);
  });

  it('stops a primary whose archive_command hangs, and that command too', async () => {
    const [a, b] = await group.startPair({ settings: { archive_mode: 'on', archive_command: 'sleep 3600' } });
    // The agent gives a graceful demotion a time limit, and then stops the server at once.
    await a.driver.demote({ isGraceful: true }, AbortSignal.timeout(5000)).catch(() => undefined);
    await a.driver.demote({ isGraceful: false }, inTime());
    await until(
      'no process is left',
      async () => a.processes,
      (pids) => pids.length === 0,
      10_000,
    );
    await group.promote(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it.each([
    "alter system set primary_conninfo = ''",
    "alter system set primary_slot_name = 'missing'",
    'alter system reset all',
  ])('replicates again after "%s" on a standby, and keeps other changes', async (statement) => {
    const [a, b] = await group.startPair();
    const senders = () => a.sql("select pid from pg_stat_replication where state = 'streaming'");
    const [before] = await senders();
    await b.sql(statement);
    await b.alterSystem('work_mem', '5MB');
    await until('it is in force', senders, ([pid]) => pid !== before);
    await group.untilCondition(b, 'it streams again', async () => (await senders()).length === 1);
    await group.write();
    await b.crash();
    await group.follow(b);
    expect([await group.writesOn(b), await b.sql('show work_mem')]).toEqual([group.written, ['5MB']]);
  });

  it('reports a standby whose pg_hba.conf would let no other member replicate from it', async () => {
    const [, b] = await group.startPair();
    writeFileSync(join(b.data, 'pg_hba.conf'), 'host all all all scram-sha-256\n');
    await b.sql('select pg_reload_conf()');
    const c = await group.add('c');
    await group.join(c);
    const { unready } = await group.untilCondition(c, 'it is shown', (seen) => seen.unready !== undefined);
    expect(unready).toMatch(/from b: .*pg_hba\.conf/);
  });

  it("warns of a standby whose client rules differ from the primary's", async () => {
    const [a, b] = await group.startPair();
    appendFileSync(join(a.data, 'pg_hba.conf'), 'host all app 127.0.0.1/32 trust\n');
    const { unready, warnings } = await group.untilCondition(b, 'it warns', (seen) => seen.warnings !== undefined);
    expect([unready, warnings]).toEqual([undefined, [expect.stringContaining('pg_hba.conf')]]);
    const ofMembers = 'host replication all 127.0.0.2/32 reject\nhost all postgres 127.0.0.2/32 reject\n';
    appendFileSync(join(b.data, 'pg_hba.conf'), `${ofMembers}# Copied.\nhost  all  app  127.0.0.1/32  trust\n`);
    await group.untilCondition(b, 'the warning ends', (seen) => (seen.warnings ?? seen.unready) === undefined);
  });

  it('starts after a reboot has removed the socket directory', async () => {
    // Outside /run, the agent creates the socket directory only where the server's user may do so.
    const sockets = makeHostDirectory(makeHostDirectory(group.home, 'run'), 'postgresql');
    const [a, b] = await group.startPair({ settings: { unix_socket_directories: sockets } });
    for (const server of [a, b]) await server.crash();
    rmSync(sockets, { recursive: true });
    b.driver = b.newDriver();
    await b.driver.check();
    await group.promote(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('starts with an empty pid file', async () => {
    const [, b] = await group.startPair();
    await b.crash();
    writeFileSync(join(b.data, 'postmaster.pid'), '');
    await group.failOverTo(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('starts with a pid file that names another process of its user, and leaves that running', async () => {
    const [, b] = await group.startPair();
    await b.crash();
    const other = new TestProcess('sleep', ['3600'], { cwd: '/', ...databaseUser() });
    const file = join(b.data, 'postmaster.pid');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^\d+/, String(other.child.pid)));
    await group.failOverTo(b);
    expect([await group.writesOn(b), other.child.signalCode]).toEqual([group.written, null]);
    await other.stop();
  });

  it('joins a standby from a backup that lacks the WAL to become consistent', async () => {
    const [a] = await group.startPair();
    const c = await group.add('c');
    await run(a.tool('pg_basebackup', '-D', c.data, '-X', 'none', '-c', 'fast'));
    await group.join(c);
    await group.write();
    expect(await group.writesOn(c)).toEqual(group.written);
  });

  it("restores a standby's slot that was dropped by hand", async () => {
    const [a, b] = await group.startPair();
    await b.crash();
    await until(
      'the slot is unused',
      () => a.sql(ACTIVE_SLOTS),
      (slots) => slots.length === 0,
    );
    expect(await a.sql('select pg_drop_replication_slot(slot_name) from pg_replication_slots')).not.toEqual([]);
    await group.follow(b);
    await group.untilCondition(b, 'it uses a slot', async () => (await a.sql(ACTIVE_SLOTS)).length === 1);
    await group.write();
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('replicates again after its slot has lost WAL', async () => {
    const [a, b] = await group.startPair({ settings: { max_slot_wal_keep_size: '2MB', wal_keep_size: '2MB' } });
    await b.crash();
    const advance = ['select txid_current()', 'select pg_switch_wal()', 'checkpoint'];
    const states = () =>
      a.sql('set synchronous_commit = local', ...advance, 'select wal_status from pg_replication_slots');
    await until('the slot is lost', states, (seen) => seen.includes('lost'));
    await group.follow(b);
    await group.write();
    expect(await group.writesOn(b)).toEqual(group.written);
    await group.untilCondition(b, 'it uses a slot', async () => (await a.sql(ACTIVE_SLOTS)).length === 1);
  });

  it('replicates although other programs have taken all slots, and leaves theirs alone', async () => {
    const setup = { settings: { max_replication_slots: '2' } };
    const a = await group.add('a', setup);
    await group.found(a);
    await a.sql("select pg_create_physical_replication_slot(name) from unnest(array['barman', 'reports']) name");
    await group.join(await group.add('b', setup));
    await group.write();
    await group.maintain(a);
    expect(await a.sql('select slot_name from pg_replication_slots order by 1')).toEqual(['barman', 'reports']);
  });

  it('gives members with similar ids their own slots', async () => {
    const a = await group.add('a');
    await group.found(a);
    const ids = ['db-1', 'db.1', `${'x'.repeat(62)}1`, `${'x'.repeat(62)}2`];
    for (const id of ids) {
      const standby = await group.add(id);
      await group.join(standby);
      const count = ids.indexOf(id) + 1;
      await group.untilCondition(standby, 'it uses a slot', async () => (await a.sql(ACTIVE_SLOTS)).length === count);
    }
    expect(await a.sql(ACTIVE_SLOTS)).toHaveLength(ids.length);
  });

  it.each([
    ['max_locks_per_transaction', '100'],
    ['max_prepared_transactions', '5'],
    ['max_worker_processes', '12'],
  ])('fails over to a standby whose %s is lower than the primary has just set', async (name, value) => {
    const [a, b] = await group.startPair();
    await a.alterSystem(name, value);
    await group.failOverTo(a);
    await b.driver.rejoin(group.upstream, inTime());
    await b.driver.follow(group.upstream, inTime());
    await a.driver.setStandbys({ synchronousCount: 1, acknowledging: ['b'] }, inTime());
    await group.write();
    await group.failOverTo(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('joins a running standby that has hot_standby = off, or names that setting', async () => {
    const [a] = await group.startPair();
    const c = await group.add('c');
    await run(a.tool('pg_basebackup', '-D', c.data, '-R', '-c', 'fast'));
    appendFileSync(join(c.data, 'postgresql.auto.conf'), `hot_standby = off\nport = ${c.port}\n`);
    await run(c.tool('pg_ctl', 'start', '-D', c.data, '-l', join(c.directory, 'by-hand.log')));
    const refusal = await c.driver.check().then(() => undefined, String);
    if (refusal === undefined) await group.follow(c);
    expect(refusal?.includes('hot_standby') ?? (await group.writesOn(c)).length === 1).toBe(true);
  });

  it('keeps the WAL that an absent standby needs through a failover, so that it is not copied again', async () => {
    const setup = { settings: { wal_keep_size: '1MB', max_wal_size: '2MB' } };
    const [a, b] = await group.startPair(setup);
    const c = await group.add('c', setup);
    await group.join(c);
    const inodeOf = (): number => statSync(join(c.data, 'PG_VERSION')).ino;
    // The link keeps the inode from being reused by a new copy.
    linkSync(join(c.data, 'PG_VERSION'), join(c.directory, 'version'));
    const inode = inodeOf();
    await c.crash();
    for (let round = 0; round < 6; round += 1) {
      for (const server of [a, b]) await group.maintain(server);
      await group.write();
      await a.sql('select pg_switch_wal()', 'checkpoint');
      await group.writesOn(b);
      await b.sql('checkpoint');
    }
    await group.failOverTo(b);
    await group.maintain(b);
    await b.sql('checkpoint');
    await group.follow(c);
    expect([await group.writesOn(c), inodeOf()]).toEqual([group.written, inode]);
  });
});
