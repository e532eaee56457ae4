import { formatZxid, type Zxid } from '@corral/primitives';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { listSegments, type Segment } from '../log/segments.js';
import { listSnapshots, type SnapshotFile } from '../zookeeper/apache-files.js';
import { checkBlocks } from './block-checksums.js';
import { BackupDamagedError, BackupIncompleteError } from './errors.js';

/** The files of a backup. */
export interface BackupFiles {
  /** Newest first. */
  readonly snapshots: readonly SnapshotFile[];
  /** Oldest first. */
  readonly logs: readonly Segment[];
}

/** Where the files may lie inside a directory: a backup, or a data directory of Apache ZooKeeper. */
const PLACES = ['.', 'version-2'];

/**
 * Finds the files of a backup: a single snapshot, or those of a directory.
 * @throws BackupIncompleteError if there is no snapshot, BackupDamagedError if a single file is damaged.
 */
export function locateBackup(fileOrDirectory: string): BackupFiles {
  if (!existsSync(fileOrDirectory)) throw new BackupIncompleteError(`there is no backup ${fileOrDirectory}`);
  if (!statSync(fileOrDirectory).isDirectory()) return singleFile(fileOrDirectory);
  for (const place of PLACES) {
    const directory = join(fileOrDirectory, place);
    const snapshots = listSnapshots(directory);
    if (snapshots.length > 0) return { snapshots, logs: listSegments(directory) };
  }
  throw new BackupIncompleteError(`there is no snapshot (snapshot.*) in ${fileOrDirectory}, nor in version-2 below it`);
}

function singleFile(path: string): BackupFiles {
  const zxid = checkBlocks(path);
  if (zxid !== undefined) return { snapshots: [{ path, zxid, compression: 'none' }], logs: [] };
  const size = statSync(path).size;
  throw new BackupDamagedError(
    path,
    size,
    'the checksums of "corral backup" are missing at its end, so it is incomplete',
  );
}

/** The newest snapshot that is not newer than `through`. @throws BackupIncompleteError if there is none */
export function snapshotFor({ snapshots }: BackupFiles, through: Zxid): SnapshotFile {
  const found = snapshots.find(({ zxid }) => zxid <= through);
  if (found !== undefined) return found;
  const oldest = formatZxid(snapshots.at(-1)!.zxid);
  throw new BackupIncompleteError(`the backup begins at ${oldest}, and cannot restore ${formatZxid(through)}`);
}
