/** Damages the tree file of a server. */
import { closeSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { LmdbTreeStore } from '@corral/storage';
import { withData } from '@corral/znode';

export const treeFileOf = (dataDirectory: string): string => join(dataDirectory, 'corral/tree.lmdb');

/** The directories that a member has moved its files to. */
export const movedAsideIn = (dataDirectory: string): string[] =>
  readdirSync(join(dataDirectory, 'corral')).filter((name) => name.startsWith('damaged-'));

/** Flips a bit of every copy of `text` in place, so that a running server sees it too. Returns the number of copies. */
export function damageTree(file: string, text: string): number {
  const bytes = readFileSync(file);
  const fd = openSync(file, 'r+');
  let count = 0;
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1), count += 1) {
    writeSync(fd, Uint8Array.of(bytes[at]! ^ 8), 0, 1, at);
  }
  closeSync(fd);
  return count;
}

/** Changes a value of a stopped server and gives it a valid checksum, as damage from before the migration has. */
export async function forgeValue(dataDirectory: string, path: string, value: string): Promise<void> {
  const store = LmdbTreeStore.open({ file: treeFileOf(dataDirectory) });
  store.put(
    path,
    withData(store.get(path)!, Buffer.from(value), (sizeBytes) => new Uint8Array(sizeBytes)),
  );
  await store.close();
}
