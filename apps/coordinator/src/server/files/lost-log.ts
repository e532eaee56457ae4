import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { replaceFile } from '@corral/storage';
import type { StorageLayout } from './storage-layout.js';

const MARK_FILE = 'separate-log';
const MARK = Buffer.from(
  'The data directory and the log directory each have this file. It reveals a replaced log disk.\n',
);

/**
 * Calls `lost` if `dataLogDir` is another directory than at the last start, and marks both directories. An empty log alone proves nothing: it is
 * also empty after a snapshot.
 */
export function checkLogDirectory({ homeDirectory, logDirectory }: StorageLayout, lost: () => void): void {
  const besideTree = join(homeDirectory, MARK_FILE);
  const besideLog = join(dirname(logDirectory), MARK_FILE);
  if (besideTree === besideLog) return;
  if (existsSync(besideTree) && !existsSync(besideLog)) lost();
  for (const file of [besideLog, besideTree]) if (!existsSync(file)) replaceFile(file, MARK);
}
