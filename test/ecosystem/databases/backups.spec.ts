/** Whatever happened to the group, PostgreSQL's own recovery from a base backup and the archive must reach every write. */
import { expect, it } from '@jest/globals';
import {
  appendFileSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { databaseUser } from './harness/processes.js';
import { Group, inTime, needsPostgres } from './incidents/group.js';
import { run, type Server } from './incidents/server.js';

describeWith('the WAL archive of a PostgreSQL group', [needsPostgres], () => {
  const group = new Group();
  const archive = (): string => join(group.home, 'archive');
  const setArchive = (isWorking: boolean): void =>
    isWorking ? rmSync(join(archive(), 'down')) : writeFileSync(join(archive(), 'down'), '');

  /** The command of PostgreSQL's manual, which refuses a file that exists. */
  function archiving(more: Record<string, string> = {}) {
    mkdirSync(archive());
    const user = databaseUser();
    if (user !== undefined) chownSync(archive(), user.uid, user.gid);
    const settings = {
      archive_mode: 'on',
      archive_command: `test ! -f ${archive()}/down && test ! -f ${archive()}/%f && cp %p ${archive()}/%f`,
      restore_command: `cp ${archive()}/%f %p`,
      wal_keep_size: '0',
      max_wal_size: '4MB',
    };
    return { settings: { ...settings, ...more } };
  }

  async function backUp(): Promise<Server> {
    const backup = await group.add('backup');
    await run(group.primary.tool('pg_basebackup', '-D', backup.data, '-c', 'fast', '-N'));
    return backup;
  }

  async function writeSegments(count: number): Promise<void> {
    for (let done = 0; done < count; done += 1) {
      await group.write();
      await group.primary.sql('select pg_switch_wal()');
    }
  }

  /** Has the servers remove all WAL that nothing keeps. */
  async function recycle(...standbys: Server[]): Promise<void> {
    for (let round = 0; round < 2; round += 1) {
      await group.primary.sql('checkpoint');
      await group.write();
      for (const standby of standbys) await group.writesOn(standby);
      for (const server of [group.primary, ...standbys]) await group.maintain(server);
      for (const standby of standbys) await standby.sql('checkpoint');
    }
  }

  /** Maintains the members until the archive has no gap, and restores the backup with PostgreSQL's defaults. */
  async function restored(backup: Server, ...members: Server[]): Promise<unknown[]> {
    await group.write();
    const [last] = (await group.primary.sql('select pg_walfile_name(pg_switch_wal())')) as [string];
    const numberOf = (name: string): number => Number.parseInt(name.slice(16), 16);
    const first = numberOf(/file (\w+)/.exec(readFileSync(join(backup.data, 'backup_label'), 'utf8'))![1]!);
    const missing = async (): Promise<string[]> => {
      for (const member of members) await group.maintain(member);
      // A reload ends the archiver's pause after failures.
      await group.primary.sql('select pg_reload_conf()');
      const names = readdirSync(archive());
      const segments = new Set(names.filter((name) => name.length === 24).map(numberOf));
      const upTo = (from: number, to: number): number[] =>
        Array.from({ length: to - from + 1 }, (_, index) => from + index);
      const histories = upTo(2, group.upstream.timeline!).map(
        (timeline) => `${String(timeline).padStart(8, '0')}.history`,
      );
      return [
        ...upTo(first, numberOf(last))
          .filter((each) => !segments.has(each))
          .map(String),
        ...[...histories, last].filter((name) => !names.includes(name)),
      ];
    };
    await until('the archive is complete', missing, (names) => names.length === 0, 30_000);
    writeFileSync(
      join(backup.data, 'postgresql.auto.conf'),
      `port = ${backup.port}\nrestore_command = 'cp ${archive()}/%f %p'\n`,
    );
    appendFileSync(join(backup.data, 'recovery.signal'), '');
    await run(backup.tool('pg_ctl', 'start', '-D', backup.data, '-l', `${backup.data}.log`));
    await until(
      'the restore has ended',
      () => backup.sql('select pg_is_in_recovery()'),
      ([isRecovering]) => isRecovering === false,
    );
    return backup.sql('select id from writes order by id');
  }

  it('gets what a dead primary had not archived, and tolerates what it had', async () => {
    const [, b] = await group.startPair(archiving());
    const backup = await backUp();
    // The standby does not hear that these were archived.
    await writeSegments(2);
    await group.primary.sql('select pg_sleep(0.5)');
    setArchive(false);
    await writeSegments(8);
    await recycle(b);
    await group.failOverTo(b);
    await group.untilCondition(b, 'it warns', ({ warnings = [] }) => warnings.join().includes('failed to archive'));
    await group.join(await group.add('c'));
    setArchive(true);
    expect(await restored(backup, b)).toEqual(group.written);
    await group.untilCondition(
      b,
      'the warning ends',
      ({ warnings = [] }) => !warnings.join().includes('failed to archive'),
    );
  });

  it('is not blocked by a segment that a new copy has no archive status for', async () => {
    const [a, b] = await group.startPair(archiving({ max_wal_size: '1GB' }));
    await group.write();
    const [segment] = (await a.sql('select pg_walfile_name(pg_switch_wal())')) as [string];
    await group.write();
    await group.writesOn(b);
    await until('the primary has archived it', async () => existsSync(join(archive(), segment)), Boolean);
    // pg_basebackup sometimes leaves its last segment without this mark.
    rmSync(join(b.data, 'pg_wal/archive_status', `${segment}.done`));
    for (const server of [a, b]) await group.maintain(server);
    await group.failOverTo(b);
    await group.follow(a);
    const isRemoved = async () => {
      await writeSegments(1);
      await recycle(a);
      expect(await b.sql('select last_failed_wal from pg_stat_archiver')).toEqual([null]);
      return !existsSync(join(b.data, 'pg_wal', segment));
    };
    await until('the new primary has removed it', isRemoved, Boolean, 30_000);
  });

  it('gets what was written while an empty archive_command had paused it', async () => {
    const { archive_command: command, ...settings } = archiving().settings;
    const [a, b] = await group.startPair({ settings });
    await b.alterSystem('archive_command', command);
    await group.maintain(b);
    const backup = await group.add('backup');
    await run(a.tool('pg_basebackup', '-D', backup.data, '-c', 'fast', '-N'));
    await writeSegments(4);
    await recycle(b);
    await group.failOverTo(b);
    await group.join(await group.add('c'));
    expect(await restored(backup, b)).toEqual(group.written);
  });

  it('gets from a standby what the new primary never had', async () => {
    const setup = archiving();
    const [, b] = await group.startPair(setup);
    const backup = await backUp();
    setArchive(false);
    await writeSegments(6);
    const c = await group.add('c', setup);
    await group.join(c);
    await recycle(b, c);
    await group.failOverTo(c);
    await group.follow(b);
    setArchive(true);
    expect(await restored(backup, c, b)).toEqual(group.written);
  });

  it('gets from a rewound primary what no other member has', async () => {
    const setup = archiving();
    const [a, b] = await group.startPair(setup);
    const backup = await backUp();
    setArchive(false);
    await writeSegments(6);
    const c = await group.add('c', setup);
    await group.join(c);
    await b.crash();
    await recycle(c);
    await c.driver.detach(inTime());
    await a.sql('set synchronous_commit = local', 'create table diverged ()');
    await group.failOverTo(c);
    await group.follow(a);
    expect(a.driver.divergedCopies()).toHaveLength(1);
    // A round in which the primary's notes are missing.
    await a.driver.maintain({ role: 'standby', peers: [] }, inTime());
    setArchive(true);
    expect(await restored(backup, c, a)).toEqual(group.written);
  });

  it('has a history file for a number that a failed promotion took, and nothing of a promotion by hand', async () => {
    const setup = archiving();
    const [a, b] = await group.startPair(setup);
    const c = await group.add('c', setup);
    await group.join(c);
    const backup = await backUp();
    await c.sql('select pg_promote()', 'checkpoint', 'select pg_switch_wal()', 'select pg_sleep(0.5)');
    expect(readdirSync(archive()).filter((name) => name.startsWith('00000003'))).toEqual([]);
    await a.crash();
    await b.driver.detach(inTime());
    // This imitates the timeline that a failed promotion has reserved.
    writeFileSync(
      `${b.data}.state`,
      JSON.stringify({ ...JSON.parse(readFileSync(`${b.data}.state`, 'utf8')), timelineMax: 4 }),
    );
    b.driver = b.newDriver();
    await group.promote(b);
    await group.follow(c);
    expect(group.upstream.timeline).toBe(5);
    expect(await restored(backup, b)).toEqual(group.written);
  });

  it('is complete after a switchover during an upload, also with an archive library', async () => {
    const { settings } = archiving({ archive_command: '', archive_library: 'basic_archive' });
    const [a, b] = await group.startPair({ settings: { ...settings, 'basic_archive.archive_directory': archive() } });
    const backup = await backUp();
    await a.driver.demote({ isGraceful: true }, inTime());
    await group.promote(b);
    await group.follow(a);
    expect(await restored(backup, b)).toEqual(group.written);
  });

  it('is replayed to its end by a restored backup that is all that is left', async () => {
    // With prefetching, recovery would read this small archive to its end before it is consistent.
    const { settings } = archiving({ recovery_prefetch: 'off' });
    const setup = { settings: { ...settings, restore_command: `sleep 0.3; ${settings.restore_command}` } };
    const [a, b] = await group.startPair(setup);
    const c = await group.add('c', setup);
    await run(a.tool('pg_basebackup', '-D', c.data, '-c', 'fast', '-N'));
    await writeSegments(6);
    const waiting = async () =>
      readdirSync(join(a.data, 'pg_wal/archive_status')).filter((name) => name.endsWith('.ready'));
    await until('everything is archived', waiting, (names) => names.length === 0);
    await b.crash();
    await group.failOverTo(c);
    expect(await c.sql('select id from writes order by id')).toEqual(group.written);
  });

  it('serves a standby whose slot was dropped, instead of a new copy', async () => {
    const setup = archiving();
    const [a, b] = await group.startPair(setup);
    const c = await group.add('c', setup);
    await group.join(c);
    await b.driver.close();
    await a.sql("select pg_drop_replication_slot('corral_b')");
    await writeSegments(10);
    const files = async () => (await recycle(c), readdirSync(join(a.data, 'pg_wal')).sort()[1]!);
    await until('the primary has removed its old WAL', files, (oldest) => Number.parseInt(oldest.slice(16), 16) > 8);
    writeFileSync(join(b.data, 'witness'), '');
    b.driver = b.newDriver();
    await group.follow(b);
    expect([await group.writesOn(b), existsSync(join(b.data, 'witness'))]).toEqual([group.written, true]);
    await group.untilCondition(b, 'it leaves the archive', async () => (await b.sql('show restore_command'))[0] === '');
  });
});
