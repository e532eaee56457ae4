import { Perms, type Zxid } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { BackupTree, SnapshotFileEncoder, writeBackupFile } from '@corral/storage';
import { expect, it } from '@jest/globals';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readWholeTree } from './snapshot-stream.js';

async function* snapshotFile(pieces: AsyncIterable<Buffer>, zxid: Zxid): AsyncIterable<Buffer> {
  const file = new SnapshotFileEncoder();
  yield file.begin();
  for await (const piece of pieces) yield file.add(piece);
  yield file.end(zxid);
}

it('reads the tree of a server that sends no snapshots znode by znode, into the same file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-read-'));
  const ensemble = new TestEnsemble();
  const client = await ensemble.connect();
  ensemble.automatic();
  const readable = [{ scheme: 'world', id: 'anyone', perms: Perms.read }];
  await client.create('/a', 'one');
  await client.create('/a/b', 'two', { acl: readable });
  await client.create('/a/gone-soon', 'x', { mode: 'ephemeral' });

  const { pieces, zxid } = await readWholeTree(client);
  ensemble.stopAutomatic();
  await writeBackupFile(join(directory, 'file'), snapshotFile(pieces, zxid));
  const tree = await BackupTree.open(join(directory, 'file'));
  expect(Array.from(tree.znodes('/a'), ({ acl, data, path }) => [path, data?.toString(), acl.length])).toEqual([
    ['/a', 'one', 1],
    ['/a/b', 'two', 1],
  ]);
  expect([...tree.znodes('/a/b')][0]?.acl).toEqual(readable);
  await tree.close();
  rmSync(directory, { recursive: true });
});
