import type { Client } from '@corral/client';
import { recordBackup } from '@corral/platform/internal';
import { BackupTree, renameDurably, writeBackupFile } from '@corral/storage';
import { existsSync, mkdirSync, rmSync, statfsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CommandFailedError } from '../command.js';
import { withDirectoryLock } from '../lock-directory.js';
import { datedName, expiredBackups, listDatedBackups } from './dated-backups.js';
import type { RateLimit } from './rate-limit.js';
import { streamSnapshotFile } from './snapshot-stream.js';

/** A member may share the disk, and must not run out of space because of its backups. The check alone needs room for about three copies. */
const FREE_COPIES_MIN = 6;

/** Adds a full copy and checks it by restoring it. Only then does it delete expired copies, so failing backups never displace good ones. */
export async function backUpWithRetention(
  client: Client,
  directory: string,
  keepMs: number,
  rate: RateLimit,
): Promise<string[]> {
  if (existsSync(join(directory, 'version-2'))) {
    throw new CommandFailedError(`${directory} holds incremental backups; give --keep a directory of its own`);
  }
  const startedAtMs = Date.now();
  await recordBackup(client, { startedAtMs });
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  return withDirectoryLock(
    directory,
    () => `another backup is writing to ${directory}`,
    async () => {
      const path = join(directory, datedName(startedAtMs));
      const summary = await writeCheckedCopy(client, path, rate);
      const expired = expiredBackups(listDatedBackups(directory), startedAtMs, keepMs);
      for (const each of expired) rmSync(each.path);
      await recordBackup(client, { startedAtMs, checkedAtMs: Date.now() });
      return [`${path}: ${summary}; checked`, ...expired.map((each) => `deleted ${each.path}`)];
    },
  );
}

/**
 * Writes a copy under a temporary name, restores it as a check, and only then gives it its name. All of that happens beside `path`, because
 * a container's temporary directory may be read-only, or too small for the tree.
 */
async function writeCheckedCopy(client: Client, path: string, rate: RateLimit): Promise<string> {
  const directory = dirname(path);
  const scratch = join(directory, 'unchecked');
  // The caller holds the directory's lock, so anything here was left by a backup that was killed.
  rmSync(scratch, { recursive: true, force: true });
  checkSpace(directory);
  mkdirSync(scratch, { mode: 0o700 });
  try {
    const copy = join(scratch, 'copy');
    const { chunks, summary } = await streamSnapshotFile(client, rate, scratch);
    await writeBackupFile(copy, chunks);
    await (await BackupTree.open(copy, undefined, scratch)).close();
    renameDurably(copy, path);
    return summary();
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

function checkSpace(directory: string): void {
  const [newest] = listDatedBackups(directory);
  const { bavail, blocks, bsize } = statfsSync(directory);
  // Some mounts of object storage report no size at all.
  if (newest === undefined || blocks === 0 || bavail * bsize >= FREE_COPIES_MIN * statSync(newest.path).size) return;
  throw new CommandFailedError(
    `the disk of ${directory} has room for fewer than ${FREE_COPIES_MIN} backups; delete some, or enlarge it`,
  );
}
