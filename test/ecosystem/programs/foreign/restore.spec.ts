/** Backups of Apache ZooKeeper, restored to Apache ZooKeeper. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { publish } from '@corral/live-config';
import { RunningProgram, type RunningServer, startApache } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

describeWith('a restore to Apache ZooKeeper', [needsApache, needsCorral], () => {
  let directory = '';
  let server: RunningServer;
  let client: Client;
  const addressOf = ({ clientPort }: RunningServer): string => `127.0.0.1:${clientPort}`;

  async function corral(...args: string[]): Promise<void> {
    const program = new RunningProgram('apps/cli/bin/corral.js', args, { CORRAL_SERVER: addressOf(server) });
    await program.ended();
    expect([program.exitCode, program.output]).toEqual([0, program.output]);
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'corral-restore-'));
    server = await startApache();
    client = await Client.connect(addressOf(server));
    await client.create('/jobs');
    for (let count = 0; count < 5; count += 1) await client.create('/jobs/n-', '', { mode: 'persistent-sequential' });
    for (const number of [0, 1, 2, 4]) await client.delete(`/jobs/n-000000000${number}`);
    await publish(client, 'shop/cart', { value: 1 });
    await corral('backup', join(directory, 'backup'));
  });

  afterAll(async () => {
    await client?.close();
    await server?.stop();
    rmSync(directory, { recursive: true });
  });

  it('advances the counter of sequential znodes', async () => {
    await corral('restore', join(directory, 'backup'), '--path', '/jobs', '--to', '/jobs-back');
    await client.create('/jobs-back/n-', '', { mode: 'persistent-sequential' });
    expect((await client.children('/jobs-back')).sort()).toEqual(['n-0000000003', 'n-0000000005']);
  });

  it("continues from a copy of its data directory in a new epoch, without the old sessions' ephemerals", async () => {
    await client.create('/presence', '', { mode: 'ephemeral' });
    const archive = join(directory, 'archive/');
    await corral('backup', archive);
    const home = join(directory, 'restored');
    mkdirSync(home);
    await corral('restore', join(server.directory, 'data'), '--data-dir', join(home, 'data'));
    const restored = await startApache({ directory: home });
    const other = await Client.connect(addressOf(restored));
    try {
      expect(await other.exists('/presence')).toBeUndefined();
      expect((await publish(other, 'shop/cart', { value: 2 })).release.release).toBeGreaterThan(100_000);
      expect(other.lastZxid).toBeGreaterThan(1000 * 2 ** 32);
      const mixing = new RunningProgram('apps/cli/bin/corral.js', ['backup', archive, '--server', addressOf(restored)]);
      await mixing.ended();
      expect([mixing.exitCode, mixing.output]).toEqual([1, expect.stringContaining('before this one was restored')]);
    } finally {
      await other.close();
      await restored.stop();
    }
  });
});
