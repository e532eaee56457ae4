/** Small disks, the server's own limits on slots, and what a reboot removes. */
import { expect, it } from '@jest/globals';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describeWith } from '../../harness/requirements.js';
import { FreezableDisk, whyNoFreezableDisk } from './harness/freezable-disk.js';
import { makeHostDirectory, makeOwnedDirectory } from './harness/host.js';
import { Group, needsPostgres } from './incidents/group.js';
import { run, type Server, type Setup } from './incidents/server.js';

describeWith('PostgreSQL within limits', [needsPostgres], () => {
  const group = new Group();

  describeWith('on a disk of its own', [whyNoFreezableDisk], () => {
    it('rejoins with less free space than the database takes, and keeps the WAL of its diverged commit', async () => {
      const [a, b] = [await group.add('a', { dataDirectory: 'disk/data' }), await group.add('b')];
      const home = makeOwnedDirectory(join(a.directory, 'disk'));
      const disk = new FreezableDisk(home);
      try {
        makeOwnedDirectory(home);
        await group.found(a);
        await group.join(b);
        await group.write();
        await b.driver.detach(AbortSignal.timeout(30_000));
        const [xid] = await a.sql('set synchronous_commit = local', 'insert into writes values (-1) returning xmin');
        await disk.fill(15 * 2 ** 20);
        await group.failOverTo(b);
        await group.follow(a);
        expect(await group.writesOn(a)).toEqual(group.written);
        const copy = join(home, a.driver.divergedCopies()[0]!);
        const [segment = ''] = readdirSync(copy).filter((name) => !name.endsWith('.history'));
        // pg_waldump fails at the end of the WAL.
        const dump = await run(a.tool('pg_waldump', '-x', String(xid), join(copy, segment))).catch(
          (error: { stdout: string }) => error.stdout,
        );
        expect(dump).toContain('COMMIT');
      } finally {
        await a.crash();
        disk.remove();
      }
    });
  });

  /** Lets a primary rejoin after a commit that only it has, and returns the copy that its agent has kept. */
  async function diverge(setup: Setup): Promise<{ readonly a: Server; readonly copy: string }> {
    const [a, b] = await group.startPair(setup);
    await b.driver.detach(AbortSignal.timeout(30_000));
    await a.sql('set synchronous_commit = local', 'insert into writes values (-1)');
    await group.failOverTo(b);
    await group.follow(a);
    expect(await group.writesOn(a)).toEqual(group.written);
    const copy = join(a.directory, a.driver.divergedCopies()[0]!);
    expect(readdirSync(copy)).toContainEqual(expect.stringMatching(/^[\dA-F]{24}$/));
    return { a, copy };
  }

  it('keeps a database in which a diverged commit can be queried, with the diverged WAL at its top', async () => {
    const { a, copy } = await diverge({});
    rmSync(join(copy, 'standby.signal'), { force: true });
    const postgres = a.tool('postgres');
    const script = 'echo "select min(id) from writes" | "$0" --single -D "$1" postgres';
    expect(await run({ ...postgres, program: 'sh', args: ['-c', script, postgres.program, copy] })).toContain(
      'min = "-1"',
    );
  });

  it('keeps only the diverged WAL if it is told to', async () => {
    const { copy } = await diverge({ divergedCopy: 'wal' });
    expect(existsSync(join(copy, 'base'))).toBe(false);
  });

  it('is not ready while max_slot_wal_keep_size has cost a standby WAL that is not archived', async () => {
    const down = join(makeHostDirectory(group.home, 'archive'), 'down');
    const settings = {
      archive_mode: 'on',
      archive_command: `test ! -e ${down}`,
      max_slot_wal_keep_size: '4MB',
      wal_keep_size: '0',
    };
    const [a, b] = await group.startPair({ settings });
    await group.untilCondition(b, 'it is ready', ({ unready }) => unready === undefined);
    writeFileSync(down, '');
    for (let count = 0; count < 8; count += 1) {
      await group.write();
      await a.sql('select pg_switch_wal()');
    }
    await group.untilCondition(
      b,
      'it names the limit',
      ({ unready }) => unready?.includes('max_slot_wal_keep_size') === true,
    );
    rmSync(down);
    await group.untilCondition(b, 'it is ready again', ({ unready }) => unready === undefined);
  });

  it('keeps its own slot from expiring while nothing streams from it', async () => {
    const a = await group.add('a');
    await group.found(a);
    // Earlier versions have no such setting, and never expire a slot.
    const [timeout] = await a.sql("select current_setting('idle_replication_slot_timeout', true)");
    if (timeout !== null) await a.alterSystem('idle_replication_slot_timeout', '2s');
    for (const endMs = performance.now() + 4000; performance.now() < endMs; await delay(300)) await group.maintain(a);
    const states = await a.sql(
      'checkpoint',
      "select wal_status from pg_replication_slots where slot_name = 'corral__keep'",
    );
    expect(states).toEqual(['reserved']);
  });

  it('creates the directories of its pid file and its statistics after a reboot', async () => {
    const runtime = makeHostDirectory(makeHostDirectory(group.home, 'run'), 'postgresql');
    const a = await group.add('a', { settings: { external_pid_file: join(runtime, 'main.pid') } });
    await group.found(a);
    // Later versions have no such setting.
    const hasStatistics = (await a.sql("select current_setting('stats_temp_directory', true)"))[0] !== null;
    if (hasStatistics) await a.alterSystem('stats_temp_directory', makeOwnedDirectory(join(runtime, 'statistics')));
    await a.crash();
    rmSync(runtime, { recursive: true });
    a.driver = a.newDriver();
    await group.promote(a);
    expect([existsSync(join(runtime, 'main.pid')), existsSync(join(runtime, 'statistics'))]).toEqual([
      true,
      hasStatistics,
    ]);
  });
});
