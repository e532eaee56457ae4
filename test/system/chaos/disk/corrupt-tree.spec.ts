/** A standalone server whose tree is corrupt, as "Handle a corrupt member" in docs/reference/ensembles.md describes it. */
import { cpSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { type RunningServer, startCorral } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { damageTree, treeFileOf } from './tree-file.js';

/** The tree has more znodes than the server verifies at its start. */
const COUNT = 1500;
const pathOf = (at: number): string => `/n${String(at).padStart(4, '0')}`;
const valueOf = (at: number): string => `value-${String(at)};`.padEnd(1000, '.');
const REMEDY = /tree\.lmdb .*Keep this data directory.*corral restore/;

describeWith('a standalone server with a corrupt tree', [needsCorral], () => {
  let server: RunningServer;
  let data: string;
  let intact: string;

  beforeAll(async () => {
    server = await startCorral({ configLines: ['corral.treeScrubIntervalMs=100'] });
    data = join(server.directory, 'data');
    intact = join(server.directory, 'intact');
    const client = await Client.connect(`127.0.0.1:${String(server.clientPort)}`);
    await Promise.all(Array.from({ length: COUNT }, (_, at) => client.create(pathOf(at), valueOf(at))));
    await client.close();
    await server.stop();
    cpSync(data, intact, { recursive: true });
  });

  afterAll(async () => {
    await server.stop('SIGKILL');
  });

  it('exits when the scrub finds damage, and does not serve again until an intact copy is in place', async () => {
    server = await server.restart();
    expect(damageTree(treeFileOf(data), `value-${String(COUNT - 1)};`)).toBeGreaterThan(0);
    expect(await server.untilEnded()).toMatchObject({ code: 1 });
    expect(server.log()).toMatch(REMEDY);
    const before = server.log().length;
    await expect(server.restart()).rejects.toThrow('"code":1');
    expect(server.log().slice(before)).not.toContain('serving ZooKeeper clients');

    cpSync(treeFileOf(intact), treeFileOf(data));
    server = await server.restart();
    const client = await Client.connect(`127.0.0.1:${String(server.clientPort)}`);
    expect((await client.get(pathOf(COUNT - 1))).data.toString()).toBe(valueOf(COUNT - 1));
    await client.close();
    await server.stop();
  });

  it('refuses a truncated file with the remedy instead of a signal, and leaves it as it is', async () => {
    truncateSync(treeFileOf(data), 1_000_000);
    const truncated = readFileSync(treeFileOf(data));
    const before = server.log().length;
    await expect(server.restart()).rejects.toThrow('"code":1');
    expect(server.log().slice(before)).toMatch(REMEDY);
    expect(readFileSync(treeFileOf(data)).equals(truncated)).toBe(true);
  });
});
