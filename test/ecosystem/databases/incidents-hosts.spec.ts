/** Incidents of the kind that Patroni and CloudNativePG have recorded, in which a host differs from the usual one. */
import { afterEach, expect, it } from '@jest/globals';
import { appendFileSync, lstatSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describeWith } from '../../harness/requirements.js';
import { PASSWORD } from './harness/databases.js';
import { Group, inTime, needsPostgres } from './incidents/group.js';
import { run, type Server } from './incidents/server.js';

describeWith('PostgreSQL on unusual hosts', [needsPostgres], () => {
  const group = new Group();
  const environment = process.env;

  afterEach(() => void (process.env = environment));

  /** A failover after which the former primary has a write that must be undone. */
  async function failOverAndRewind(a: Server, b: Server): Promise<void> {
    await b.driver.detach(inTime());
    await a.sql('set synchronous_commit = local', 'insert into writes values (100)');
    await group.failOverTo(b);
    await group.follow(a);
    await group.write();
    expect(await group.writesOn(a)).toEqual(group.written);
  }

  it("keeps a member's own settings and access rules through a rewind", async () => {
    const [a, b] = await group.startPair();
    await a.alterSystem('work_mem', '5MB');
    appendFileSync(join(a.data, 'postgresql.conf'), "cluster_name = 'host a'\n");
    appendFileSync(join(a.data, 'pg_hba.conf'), 'host all reporter 127.0.0.1/32 reject\n');
    await failOverAndRewind(a, b);
    expect([await a.sql('show work_mem'), await a.sql('show cluster_name')]).toEqual([['5MB'], ['host a']]);
    expect(readFileSync(join(a.data, 'pg_hba.conf'), 'utf8')).toContain('reporter');
  });

  it("ignores libpq's variables in the agent's environment, and gives the server no password", async () => {
    const variables = { PGSERVICE: 'missing', PGTARGETSESSIONATTRS: 'read-write', PGDATA: group.home };
    process.env = { ...environment, ...variables };
    const [a, b] = await group.startPair();
    await failOverAndRewind(a, b);
    for (const { postmaster } of [a, b])
      expect(readFileSync(`/proc/${postmaster}/environ`, 'utf8')).not.toContain(PASSWORD);
  });

  it("calls the catalog's functions whatever the database's search path is", async () => {
    const [a] = await group.startPair();
    await a.sql(
      "create function public.pg_is_in_recovery() returns boolean language sql as 'select true'",
      'alter database postgres set search_path = public, pg_catalog',
    );
    await a.driver.demote({ isGraceful: true }, inTime());
    await group.promote(a);
    expect(await a.sql('select pg_catalog.pg_is_in_recovery()')).toEqual([false]);
  });

  it('keeps every file readable for the group that takes backups', async () => {
    const [a, b] = await group.startPair({ initdbArguments: ['--allow-group-access'] });
    await failOverAndRewind(a, b);
    for (const { data } of [a, b]) {
      const isClosed = (name: string): boolean =>
        ((statSync(join(data, name), { throwIfNoEntry: false })?.mode ?? 0o040) & 0o040) === 0;
      expect(['.', ...readdirSync(data, { recursive: true, encoding: 'utf8' })].filter(isClosed)).toEqual([]);
    }
  });

  it('works in a directory with a space, a quote and a trailing slash', async () => {
    const [a, b] = await group.startPair({ dataDirectory: "the team's data/" });
    await failOverAndRewind(a, b);
    expect(a.driver.divergedCopies()).toHaveLength(1);
  });

  it('keeps a data directory that is a link', async () => {
    const [a, b] = [await group.add('a'), await group.add('b')];
    for (const server of [a, b]) {
      await run({ ...server.tool(''), program: 'mkdir', args: ['-m', '700', 'volume'] });
      symlinkSync('volume', server.data);
    }
    await group.found(a);
    await group.join(b);
    await failOverAndRewind(a, b);
    expect([a, b].map(({ data }) => lstatSync(data).isSymbolicLink())).toEqual([true, true]);
  });
});
