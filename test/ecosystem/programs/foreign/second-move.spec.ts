/** A standalone server that moves between Apache ZooKeeper and Corral more than once, in one data directory. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { RunningProgram, startApache, startCorral } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

describeWith('a second move to Corral', [needsApache, needsCorral], () => {
  let directory = '';
  const data = (...path: string[]): string => join(directory, 'data', ...path);

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'corral-second-move-'));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  /** Runs a server that creates these znodes, and returns all that it has then. */
  async function visit(start: typeof startApache, ...names: string[]): Promise<string[]> {
    const server = await start({ directory });
    try {
      const client = await Client.connect(`127.0.0.1:${server.clientPort}`);
      for (const name of names) await client.create(`/${name}`);
      const all = await client.children('/');
      await client.close();
      return all.filter((name) => name !== 'zookeeper').sort();
    } finally {
      await server.stop();
    }
  }

  it('serves what Apache has written since the export, and keeps the previous tree', async () => {
    await visit(startApache, 'a');
    await visit(startCorral, 'b');
    const command = new RunningProgram('apps/cli/bin/corral.js', ['export', data(), join(directory, 'out')]);
    await command.ended();
    rmSync(data('version-2'), { recursive: true });
    cpSync(join(directory, 'out/version-2'), data('version-2'), { recursive: true });
    await visit(startApache, 'c');

    expect(await visit(startCorral, 'd')).toEqual(['a', 'b', 'c', 'd']);
    expect(await visit(startCorral)).toEqual(['a', 'b', 'c', 'd']);
    const superseded = readdirSync(data('corral')).filter((name) => name.startsWith('superseded-'));
    expect(superseded.map((name) => readdirSync(data('corral', name)))).toEqual([
      expect.arrayContaining(['tree.lmdb', 'log']),
    ]);
  });

  it('refuses to choose if Apache began an empty tree beside the data of Corral', async () => {
    await visit(startCorral, 'a1', 'a2', 'a3');
    await visit(startApache, 'b');
    await expect(visit(startCorral)).rejects.toThrow('found two histories');
  });

  it('refuses to choose if Apache ran on its stale files, even with fewer writes than Corral', async () => {
    await visit(startApache, 'a');
    await visit(startCorral, 'b1', 'b2', 'b3', 'b4');
    await visit(startApache, 'c');

    await expect(visit(startCorral)).rejects.toThrow(/found two histories.*version-2/);
    rmSync(data('version-2'), { recursive: true });
    expect(await visit(startCorral)).toEqual(['a', 'b1', 'b2', 'b3', 'b4']);
  });
});
