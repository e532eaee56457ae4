/** `corral failover check` beside a server that is in use. */
import { expect, it } from '@jest/globals';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { TestProcess } from '../../harness/test-process.js';
import { Group, needsPostgres } from './incidents/group.js';
import type { Server } from './incidents/server.js';

describeWith('corral failover check', [needsPostgres, needsCorral], () => {
  const group = new Group();

  async function check({ agentFile }: Server): Promise<{ code: number | null; stdout: string }> {
    const corral = join(repositoryRoot(), 'apps/cli/bin/corral.js');
    const command = new TestProcess(process.execPath, [
      corral,
      'failover',
      'check',
      '--driver',
      'postgres',
      '--config',
      agentFile,
    ]);
    const { code } = await command.ended();
    return { code, stdout: command.stdout };
  }

  it('examines a running primary, and leaves it as it is, also if it cannot log in', async () => {
    const [a] = await group.startPair();
    await a.sql("select pg_create_physical_replication_slot('barman')");
    const stateOf = () => [
      a.postmaster,
      readdirSync(a.directory),
      readdirSync(a.data),
      readFileSync(join(a.data, 'postgresql.auto.conf'), 'utf8'),
    ];
    const before = stateOf();
    expect(await check(a)).toEqual({
      code: 0,
      stdout: expect.stringMatching(/^Warnings:\n.*barman[^]*Found no obstacle/m),
    });
    expect(stateOf()).toEqual(before);
    await a.sql("alter role postgres password 'another'");
    writeFileSync(join(a.directory, 'password'), 'wrong\n');
    expect(await check(a)).toEqual({
      code: 1,
      stdout: expect.stringMatching(/^ {2}- failed to log in .*passwordFile/m),
    });
    expect(stateOf()).toEqual(before);
  });

  it('does not create a missing data directory', async () => {
    const a = await group.add('a');
    expect(await check(a)).toEqual({ code: 0, stdout: expect.stringContaining('The agent would change:') });
    expect(existsSync(a.data)).toBe(false);
  });
});
