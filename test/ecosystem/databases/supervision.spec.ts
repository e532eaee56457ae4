/** What the PostgreSQL driver does to a server that it did not create, or that an administrator changes. */
import { expect, it } from '@jest/globals';
import {
  appendFileSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { databaseUser, signalAll } from './harness/processes.js';
import { Group, inTime, needsPostgres } from './incidents/group.js';
import { run, type Server } from './incidents/server.js';

const NONE = { synchronousCount: 1, acknowledging: [] };

describeWith('the supervision of PostgreSQL', [needsPostgres], () => {
  const group = new Group();

  async function startByHand(server: Server, autoConf = ''): Promise<void> {
    await run(
      server.tool('initdb', '-D', server.data, '--auth=scram-sha-256', '--pwfile=password', '--wal-segsize=1', '-N'),
    );
    appendFileSync(
      join(server.data, 'postgresql.conf'),
      `port = ${server.port}\nlisten_addresses = '127.0.0.1,127.0.0.2'\nunix_socket_directories = '${server.directory}'\n`,
    );
    appendFileSync(join(server.data, 'postgresql.auto.conf'), autoConf);
    await run(server.tool('pg_ctl', 'start', '-D', server.data, '-l', 'by-hand.log'));
  }

  function reconfigure(server: Server, change: object): void {
    const file = JSON.parse(readFileSync(server.agentFile, 'utf8'));
    writeFileSync(server.agentFile, JSON.stringify({ ...file, postgres: { ...file.postgres, ...change } }));
    server.driver = server.newDriver();
  }

  it('adopts a primary in place, keeps its unlogged rows over a restart, and ignores an old recovery target', async () => {
    const a = await group.add('a');
    await startByHand(a, "recovery_target_time = '2020-01-01 00:00:00+00'\nrecovery_target_action = 'promote'\n");
    await a.sql('create unlogged table sessions as select 1');
    expect(await a.driver.examine()).toEqual(
      expect.arrayContaining([
        { kind: 'warning', text: expect.stringMatching(/unlogged .* postgres.public.sessions/) },
        { kind: 'change', text: expect.stringContaining('recovery_target_time') },
        { kind: 'restart', text: expect.stringContaining('shared_buffers') },
      ]),
    );
    const { postmaster } = a;
    const adoption = { timeline: 1, standbys: NONE, isResumed: true };
    expect(await a.driver.adopt(inTime())).toMatchObject({ timeline: 1 });
    await a.driver.promote(adoption, inTime());
    await a.sql('create table unblocked ()');
    expect(a.postmaster).toBe(postmaster);

    await a.driver.demote({ isGraceful: true }, inTime());
    expect(await a.driver.detach(inTime())).toMatchObject({ canResume: true });
    await a.driver.promote(adoption, inTime());
    expect(await a.sql('select * from sessions')).toEqual([1]);

    await a.crash();
    await group.promote(a);
    expect(await a.sql("select pg_is_in_recovery() || current_setting('listen_addresses')")).toEqual([
      'false127.0.0.1,127.0.0.2',
    ]);
  });

  it("refuses another cluster's configuration, which would start that cluster's data", async () => {
    const a = await group.add('a');
    writeFileSync(join(a.directory, 'other.conf'), `data_directory = '${a.directory}/other'\n`);
    reconfigure(a, { configFile: 'other.conf' });
    await expect(a.driver.check()).rejects.toThrow(/other.conf sets data_directory to .*other, not to .*data/);
  });

  it.each([true, false])(
    'joins a standby that has missed a new password and a higher limit; with a socket: %s',
    async (hasSocket) => {
      const [a, b] = [await group.add('a'), await group.add('b')];
      await group.found(a);
      await run(a.tool('pg_basebackup', '-D', b.data, '-N', '-c', 'fast'));
      writeFileSync(join(b.data, 'recovery.signal'), '');
      if (hasSocket) {
        writeFileSync(
          join(b.data, 'pg_hba.conf'),
          `local all all trust\n${readFileSync(join(a.data, 'pg_hba.conf'), 'utf8')}`,
        );
        appendFileSync(join(b.data, 'postgresql.auto.conf'), `unix_socket_directories = '${b.directory}'\n`);
      }
      await a.alterSystem('max_connections', '120');
      await a.driver.demote({ isGraceful: true }, inTime());
      await group.promote(a);
      const session = await a.session('-c synchronous_commit=local');
      await session.query("alter role postgres password 'next'");
      for (const { directory } of [a, b]) writeFileSync(join(directory, 'password'), 'next\n');
      b.driver = b.newDriver();
      await b.driver.check();
      // The test starts again after each failure, as an agent does.
      await until('it follows', () => group.follow(b).then(() => true), Boolean, 60_000);
      expect((await session.query('select application_name from pg_stat_replication')).rows).toEqual([
        { application_name: 'b' },
      ]);
      await group.failOverTo(b);
      expect(existsSync(join(b.data, 'recovery.signal'))).toBe(false);
    },
  );

  it('does not take a restored backup for the remains of its own interrupted copy', async () => {
    const [a, b] = [await group.add('a'), await group.add('b')];
    await group.found(a);
    await b.driver.check();
    const stopping = new AbortController();
    const copying = b.driver.rejoin(group.upstream, stopping.signal);
    await until('the copy has begun', async () => existsSync(join(b.data, 'backup_label')), Boolean);
    stopping.abort();
    await copying.catch(() => undefined);
    rmSync(b.data, { recursive: true });
    await a.sql('select pg_terminate_backend(pid) from pg_stat_replication');
    await run(a.tool('pg_basebackup', '-D', b.data, '-N', '-c', 'fast'));
    writeFileSync(join(b.data, 'witness'), '');
    b.driver = b.newDriver();
    await group.join(b);
    await group.write();
    expect([await group.writesOn(b), existsSync(join(b.data, 'witness'))]).toEqual([group.written, true]);
  });

  it("repairs synchronous_commit although the agent's own role sets another value", async () => {
    const [a] = await group.startPair();
    await a.sql('alter role postgres set synchronous_commit = on', 'create role shop');
    await a.sql("select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'corral agent'");
    appendFileSync(join(a.data, 'postgresql.conf'), 'synchronous_commit = off\n');
    await a.sql('select pg_reload_conf()');
    const inForce = "select setting from pg_file_settings where name = 'synchronous_commit' and applied";
    await group.untilCondition(a, 'it is on again', async () => (await a.sql(inForce))[0] === 'on');
  });

  it('keeps one copy of diverged data, however often the new copy fails to begin', async () => {
    const [a, b] = await group.startPair();
    await run(b.tool('pg_ctl', 'stop', '-D', b.data));
    rmSync(join(b.data, 'standby.signal'));
    await run(b.tool('pg_ctl', 'start', '-D', b.data, '-l', 'by-hand.log'));
    writeFileSync(join(a.data, 'pg_hba.conf'), 'host all all all scram-sha-256\n');
    await a.sql('select pg_reload_conf()');
    await b.driver.demote({ isGraceful: false }, inTime());
    for (let attempt = 0; attempt < 3; attempt += 1)
      await expect(b.driver.rejoin(group.upstream, inTime())).rejects.toThrow('pg_hba.conf');
    expect(b.driver.divergedCopies()).toHaveLength(1);
  });

  it('keeps a primary that turns only the agent away', async () => {
    const [a] = await group.startPair();
    await a.driver.inspect('primary', inTime());
    const closing = [
      'alter database postgres allow_connections false',
      "select pg_terminate_backend(pid) from pg_stat_activity where datname = 'postgres'",
    ];
    await run(a.tool('psql', '-d', 'template1', ...closing.flatMap((sql) => ['-c', sql])));
    expect(await a.driver.inspect('primary', inTime())).toEqual({});
    expect((await group.maintain(a)).unready).toContain('not currently accepting connections');
  });

  it('lets a standby with archive_mode = always remove its WAL', async () => {
    const [a, b] = await group.startPair({ settings: { archive_mode: 'always', archive_command: '/bin/true' } });
    await a.sql('select pg_switch_wal()');
    await group.write();
    const waiting = () => readdirSync(join(b.data, 'pg_wal/archive_status')).filter((name) => name.endsWith('.ready'));
    expect(waiting()).not.toEqual([]);
    await group.maintain(b);
    expect(waiting()).toEqual([]);
  });

  it('applies a lower max_connections at a planned promotion, and follows a primary with a higher one', async () => {
    const [a, b] = await group.startPair({ settings: { max_connections: '100' } });
    await b.driver.close();
    reconfigure(b, { settings: { max_connections: '50' } });
    await group.follow(b);
    expect((await group.maintain(b)).warnings).toEqual([expect.stringContaining('max_connections = 100')]);
    await a.driver.demote({ isGraceful: true }, inTime());
    await b.driver.promote({ timeline: 3, standbys: NONE, isPlanned: true }, inTime());
    expect(await b.sql('show max_connections')).toEqual(['50']);

    const c = await group.add('c', { settings: { max_connections: '50' } });
    await group.promote(b);
    for (const server of [a, c]) await group.join(server);
    await b.driver.demote({ isGraceful: true }, inTime());
    await group.promote(a);
    await group.follow(c);
    await group.write();
    await group.untilCondition(c, 'it has restarted', async () => (await c.sql('show max_connections'))[0] === '100');
    expect(await group.writesOn(c)).toEqual(group.written);
  });

  it('notices a postmaster that hangs, although its own session still works', async () => {
    const [a, b] = await group.startPair();
    for (const [server, role] of [
      [b, 'standby'],
      [a, 'primary'],
    ] as const) {
      const { postmaster } = server;
      signalAll([postmaster], 'SIGSTOP');
      const isSilent = () =>
        server.driver.inspect(role, AbortSignal.timeout(1000)).then(
          () => false,
          () => true,
        );
      await until('an inspection gets no answer', isSilent, Boolean);
      await server.driver.demote({ isGraceful: false }, inTime());
      expect(server.processes).not.toContain(postmaster);
    }
    await group.promote(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('follows a change of the password, also one that a standby has missed', async () => {
    const [a, b] = await group.startPair();
    await b.driver.close();
    const session = await a.session('-c synchronous_commit=local');
    await session.query("alter role postgres password 'next'");
    const inspected = (condition: { unready?: string }) =>
      a.driver.inspect('primary', inTime()).then(() => condition.unready);
    await group.untilCondition(
      a,
      'it is not ready',
      async (condition) => (await inspected(condition))?.includes('cannot log in') === true,
    );
    for (const { directory } of [a, b]) writeFileSync(join(directory, 'password'), 'next\n');
    await group.untilCondition(a, 'it is ready', async (condition) => (await inspected(condition)) === undefined);
    b.driver = b.newDriver();
    await group.join(b);
    writeFileSync(join(a.directory, 'password'), 'wrong\n');
    expect(await a.newDriver().examine()).toContainEqual({
      kind: 'unready',
      text: expect.stringContaining('denies the password'),
    });
    expect((await session.query('select application_name from pg_stat_replication')).rows).toEqual([
      { application_name: 'b' },
    ]);
  });

  it.each([
    [{ slotSizeMaxMb: 3 }, 'too much WAL'],
    [{ slotRetentionMs: 1 }, 'WAL for too long'],
  ])('drops the slot of an absent standby with %j, which keeps %s', async (bound, _keeps) => {
    const [a, b] = [await group.add('a'), await group.add('b')];
    reconfigure(a, bound);
    await group.found(a);
    await group.join(b);
    const slots = () => a.sql('select slot_name::text from pg_replication_slots order by 1');
    await group.maintain(a);
    expect(await slots()).toEqual(['corral__keep', 'corral_b']);
    await b.crash();
    for (let done = 0; done < 5; done += 1)
      await a.sql('set synchronous_commit = local', `insert into writes values (${-done})`, 'select pg_switch_wal()');
    await group.untilCondition(a, 'the slot is gone', async () => (await slots()).length === 1);
  });

  it("keeps a standby's WAL directory, tablespace and files over a new copy", async () => {
    const [a, b] = [await group.add('a'), await group.add('b')];
    const [spaceOfA, spaceOfB, wal] = [
      join(a.directory, 'space'),
      join(b.directory, 'space'),
      join(b.directory, 'wal'),
    ];
    await group.found(a);
    mkdirSync(spaceOfA);
    const user = databaseUser();
    if (user !== undefined) chownSync(spaceOfA, user.uid, user.gid);
    await a.sql(
      'set synchronous_commit = local',
      `create tablespace space location '${spaceOfA}'`,
      'alter table writes set tablespace space',
    );
    await run(
      a.tool(
        'pg_basebackup',
        '-D',
        b.data,
        '-R',
        '-N',
        '-c',
        'fast',
        `--waldir=${wal}`,
        '-T',
        `${spaceOfA}=${spaceOfB}`,
      ),
    );
    appendFileSync(join(b.data, 'postgresql.conf'), "work_mem = '7MB'\n");
    await group.join(b);
    // The standby becomes a primary without a new timeline, so that no rewind is possible.
    await run(b.tool('pg_ctl', 'stop', '-D', b.data));
    await run({ program: 'rm', args: [join(b.data, 'standby.signal')] });
    await run(b.tool('pg_ctl', 'start', '-D', b.data, '-l', 'by-hand.log'));
    await b.sql('set synchronous_commit = local', 'insert into writes values (-1)');
    await a.sql('set synchronous_commit = local', 'create table ahead as select generate_series(1, 10000)');
    await group.follow(b);
    await group.write();
    expect(readFileSync(join(b.directory, 'agent.log'), 'utf8')).toContain('copying the database');
    expect([await group.writesOn(b), await b.sql('show work_mem')]).toEqual([group.written, ['7MB']]);
    expect(realpathSync(join(b.data, 'pg_wal'))).toBe(wal);
    expect(await b.sql("select pg_tablespace_location(oid) from pg_tablespace where spcname = 'space'")).toEqual([
      spaceOfB,
    ]);
  });
});
