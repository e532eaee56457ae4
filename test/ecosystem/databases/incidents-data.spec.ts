/** Incidents of the kind that Patroni and CloudNativePG have recorded, in which a supervisor could lose acknowledged writes. */
import { expect, it } from '@jest/globals';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';
import { TestProcess } from '../../harness/test-process.js';
import { until } from '../../harness/until.js';
import { makeHostDirectory } from './harness/host.js';
import { isRefused, signalAll } from './harness/processes.js';
import { Group, inTime, needsPostgres } from './incidents/group.js';
import { run, type Server } from './incidents/server.js';

describeWith('PostgreSQL keeps its writes', [needsPostgres], () => {
  const group = new Group();

  async function startPrimary(): Promise<Server> {
    const a = await group.add('a');
    await group.found(a);
    return a;
  }

  it.each([
    ['pid file is deleted', ({ data }: Server) => rmSync(join(data, 'postmaster.pid'))],
    ['data directory is moved', ({ data }: Server) => renameSync(data, `${data}-moved`)],
  ])('stops a primary whose %s', async (_, harm) => {
    const a = await startPrimary();
    harm(a);
    await a.driver.demote({ isGraceful: false }, inTime());
    expect(await isRefused(a.port)).toBe(true);
  });

  it('ends a busy backend that has outlived its postmaster', async () => {
    const a = await startPrimary();
    const session = await a.session();
    session.query('do $$ begin loop end loop; end $$').catch(() => undefined);
    const find = () => a.sql("select pid from pg_stat_activity where state = 'active' and query like 'do %'");
    const [backend] = await until('the backend is busy', find, (pids) => pids.length === 1);
    const { postmaster } = a;
    signalAll([postmaster], 'SIGKILL');
    await until('the postmaster has ended', () => isRefused(a.port), Boolean);
    await a.driver.demote({ isGraceful: false }, inTime());
    expect(a.processes).not.toContain(backend);
    expect(await a.driver.detach(inTime())).toMatchObject({ timeline: group.upstream.timeline });
  });

  it("notices another client that acknowledges under a standby's name", async () => {
    const [a] = await group.startPair();
    const target = ['-D', makeHostDirectory(group.home, 'wal'), '-d', 'application_name=b'];
    const { args, env, program, ...options } = a.tool('pg_receivewal', '--synchronous', '--no-loop', ...target);
    const receiver = new TestProcess(program, args, { ...options, environment: env });
    const senders = () =>
      a.sql("select pid from pg_stat_replication where application_name = 'b' and sync_priority > 0");
    await until('both acknowledge', senders, (pids) => pids.length === 2);
    const { notSynchronous } = await group.untilCondition(
      a,
      'it is shown',
      (seen) => seen.notSynchronous !== undefined,
    );
    expect(notSynchronous).toMatch(/\bb\b/);
    await receiver.stop();
    await group.untilCondition(a, 'it is no longer shown', (seen) => seen.notSynchronous === undefined);
  });

  it.each([
    ['synchronous_commit', 'alter system set synchronous_commit = local'],
    ['synchronous_commit', 'alter database postgres set synchronous_commit = off'],
    ['synchronous_commit', 'alter role postgres set synchronous_commit = local'],
    ['fsync', 'alter system set fsync = off'],
  ])('repairs or shows %s after "%s"', async (name, statement) => {
    const [a] = await group.startPair();
    await a.sql(statement, 'select pg_reload_conf()');
    const isOn = async (): Promise<boolean> => (await a.sql(`show ${name}`))[0] === 'on';
    await until('it is in force', isOn, (on) => !on);
    const isShown = (condition: object): boolean => JSON.stringify(condition).includes(name);
    const condition = await group.untilCondition(a, 'it is handled', async (seen) => isShown(seen) || isOn());
    expect(isShown(condition) || (await isOn())).toBe(true);
  });

  it('repairs or shows fsync = off on a standby, whose acknowledgements would mean nothing', async () => {
    const [, b] = await group.startPair();
    await b.alterSystem('fsync', 'off');
    const isOn = async (): Promise<boolean> => (await b.sql('show fsync'))[0] === 'on';
    await until('it is in force', isOn, (on) => !on);
    const { unready } = await group.untilCondition(
      b,
      'it is handled',
      async (seen) => seen.unready !== undefined || isOn(),
    );
    expect(unready?.includes('fsync') ?? (await isOn())).toBe(true);
  });

  it('does not report a change of the standbys that a syntax error has kept from taking effect', async () => {
    const [a] = await group.startPair();
    appendFileSync(join(a.data, 'postgresql.conf'), 'work_mem = 4 MB please\n');
    const change = a.driver.setStandbys({ synchronousCount: 2, acknowledging: ['b', 'c'] }, AbortSignal.timeout(3000));
    const isReported = await change.then(
      () => true,
      () => false,
    );
    expect(String(await a.sql('show synchronous_standby_names')).includes('ANY 2')).toBe(isReported);
  });

  it('reports a standby with a syntax error in its configuration, which could neither detach nor restart', async () => {
    const [, b] = await group.startPair();
    appendFileSync(join(b.data, 'postgresql.conf'), 'work_mem = 4 MB please\n');
    const { unready } = await group.untilCondition(b, 'it is shown', (seen) => seen.unready !== undefined);
    expect(unready).toContain('postgresql.conf');
  });

  it("finds a replication setting on the server's command line, which overrides every file", async () => {
    const a = await startPrimary();
    const options = ['-l', join(a.directory, 'by-hand.log'), '-o', '-c synchronous_standby_names='];
    await run(a.tool('pg_ctl', 'restart', '-D', a.data, ...options));
    const findings = (await a.newDriver().examine()).filter(({ kind }) => kind !== 'change' && kind !== 'warning');
    expect(JSON.stringify(findings)).toContain('synchronous_standby_names');
  });

  it('neither follows nor reuses a timeline that a test restore has left in the archive', async () => {
    const archive = makeHostDirectory(group.home, 'archive');
    const settings = {
      archive_mode: 'on',
      archive_command: `cp %p ${archive}/%f`,
      restore_command: `cp ${archive}/%f %p`,
    };
    const [a, b] = [await group.add('a', { settings }), await group.add('b', { settings })];
    await group.found(a);
    const { timeline = 0 } = group.upstream;
    const historyOf = (each: number): string => `${each.toString(16).toUpperCase().padStart(8, '0')}.history`;
    const own = join(a.data, 'pg_wal', historyOf(timeline));
    const [fork] = await a.sql('select pg_current_wal_lsn()');
    const foreign = `${existsSync(own) ? readFileSync(own, 'utf8') : ''}${timeline}\t${String(fork)}\ta test restore\n`;
    writeFileSync(join(archive, historyOf(timeline + 1)), foreign);
    await group.join(b);
    await group.write();
    await b.crash();
    await group.follow(b);
    await group.write();
    await group.untilCondition(b, 'it knows of that timeline', ({ timelineMax = 0 }) => timelineMax > timeline);
    await group.failOverTo(b);
    expect(await group.writesOn(b)).toEqual(group.written);
    expect(group.upstream.timeline).toBeGreaterThan(timeline + 1);
    await group.follow(a);
    expect(await group.writesOn(a)).toEqual(group.written);
  });

  it('leaves the data of another system alone that has replaced its own while the agent ran', async () => {
    const [, b] = await group.startPair();
    await b.crash();
    renameSync(b.data, `${b.data}-old`);
    await run(b.tool('initdb', '--no-sync', '--wal-segsize=1', '-D', b.data));
    appendFileSync(join(b.data, 'postgresql.conf'), "unix_socket_directories = ''\n");
    const systemOf = async () => /identifier: +(\d+)/.exec(await run(b.tool('pg_controldata', '-D', b.data)))![1];
    const system = await systemOf();
    await expect(b.driver.rejoin(group.upstream, inTime())).rejects.toThrow(/another database system/);
    expect(await systemOf()).toBe(system);
  });

  it('copies the primary after its data directory was moved away while the agent ran', async () => {
    const [, b] = await group.startPair();
    await b.crash();
    renameSync(b.data, `${b.data}-old`);
    await group.follow(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('reports no position for an interrupted copy, and completes it after a restart of the agent', async () => {
    await startPrimary();
    const b = await group.add('b');
    await b.driver.check();
    await group.maintain(group.primary);
    const stopping = new AbortController();
    const copying = b.driver.rejoin(group.upstream, stopping.signal).catch(() => undefined);
    await until('the copy has begun', async () => existsSync(join(b.data, 'base')), Boolean);
    stopping.abort();
    await copying;
    b.driver = b.newDriver();
    await b.driver.check();
    expect(await b.driver.detach(inTime())).toBe('unknown');
    await group.follow(b);
    await group.write();
    expect(await group.writesOn(b)).toEqual([1]);
  });

  it('keeps the writes of a standby whose replay an administrator has delayed', async () => {
    const [, b] = await group.startPair();
    await b.alterSystem('recovery_min_apply_delay', '1h');
    await until(
      'it is in force',
      () => b.sql('show recovery_min_apply_delay'),
      ([delay]) => delay === '1h',
    );
    await group.write();
    await group.failOverTo(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('rewinds a standby that is ahead of the new primary', async () => {
    const [, b] = await group.startPair();
    const c = await group.add('c');
    await group.join(c);
    await group.writesOn(c);
    await c.driver.detach(inTime());
    await group.primary.sql('insert into writes values (100)');
    await group.failOverTo(c);
    await b.driver.detach(inTime());
    await group.follow(b);
    await group.write();
    await until(
      'b has the new write',
      () => b.sql('select 1 from writes where id = 2'),
      (rows) => rows.length > 0,
    );
    expect(await group.writesOn(b)).toEqual([1, 2]);
  });

  it('follows a primary that was promoted again at the same address', async () => {
    const [a, b] = await group.startPair();
    await group.failOverTo(a);
    await group.follow(b);
    await group.write();
    await group.failOverTo(b);
    expect(await group.writesOn(b)).toEqual(group.written);
  });

  it('switches over without diverged data although archiving adds a record to the shutdown', async () => {
    const [a, b] = await group.startPair({ settings: { archive_mode: 'on', archive_command: '/bin/true' } });
    await a.driver.demote({ isGraceful: true }, inTime());
    await group.promote(b);
    await group.follow(a);
    await group.write();
    expect([await group.writesOn(a), a.driver.divergedCopies()]).toEqual([group.written, []]);
  });

  it('refuses a mount point with lost+found as a data directory, and names the remedy', async () => {
    const a = await group.add('a');
    mkdirSync(join(a.data, 'lost+found'), { recursive: true });
    await expect(a.driver.check()).rejects.toThrow('name a directory inside that mount point');
    expect(readdirSync(a.data)).toEqual(['lost+found']);
  });

  it('warns of a standby that would not archive WAL after its promotion', async () => {
    const a = await group.add('a', { settings: { archive_mode: 'on', archive_command: '/bin/true' } });
    const b = await group.add('b', { settings: { archive_mode: 'off' } });
    await group.found(a);
    await group.join(b);
    const { warnings } = await group.untilCondition(b, 'it is shown', (seen) => seen.warnings !== undefined);
    expect(warnings).toEqual([expect.stringContaining('archive_mode')]);
  });
});
