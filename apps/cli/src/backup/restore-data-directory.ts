import { existsSync, readdirSync } from 'node:fs';
import { storageLayoutOf } from '@corral/coordinator';
import { formatZxid } from '@corral/primitives';
import { BackupTree, copyBackup, highestEpochOfBackup, type NewHistory, type PointInTime } from '@corral/storage';
import { CommandFailedError } from '../command.js';
import { type OutputOptions, show } from '../output/output-option.js';
import { DECISIONS } from '../recovery/decisions.js';
import { newHistoryLines, newHistoryOf } from '../recovery/new-history.js';
import { nextEpoch } from '../recovery/next-epoch.js';
import { RestoredEpoch } from './restored-epoch.js';

export interface DataDirectoryRestore extends OutputOptions {
  readonly from: string;
  readonly outDirectory: string;
  readonly until: PointInTime | undefined;
  /** The highest epoch that the operator knows of. */
  readonly afterEpoch: number;
}

/** Makes a data directory that continues from a backup in a new epoch. */
export async function restoreDataDirectory(restore: DataDirectoryRestore): Promise<void> {
  const { afterEpoch, from, outDirectory, until } = restore;
  checkUnused(outDirectory);
  const backupEpoch = highestEpochOfBackup(from);
  const record = new RestoredEpoch(from);
  const epoch = nextEpoch(Math.max(backupEpoch, record.read(), afterEpoch), Date.now());
  const tree = await BackupTree.open(from, until);
  const { zxid } = tree;
  let newHistory: NewHistory;
  try {
    newHistory = newHistoryOf(tree, epoch, Date.now());
  } finally {
    await tree.close();
  }
  const warning = record.write(epoch);
  // By zxid: the backup may have grown since the tree was read.
  const { lastTimeMs } = await copyBackup({ from, outDirectory, until: { zxid }, newHistory });
  const time = lastTimeMs === undefined ? '' : `, ${new Date(lastTimeMs).toISOString()}`;
  const undone = DECISIONS.map(({ text }) => text);
  await show(restore, { directory: outDirectory, zxid: formatZxid(zxid), lastTimeMs, epoch, undone }, () => [
    `${outDirectory}: restored as of ${formatZxid(zxid)}${time}`,
    ...newHistoryLines(epoch),
    'Key files, tokens, certificates and settings are not in a backup; see docs/operations/backup.md#files-to-save-separately.',
    'Give every member a copy of this directory and its own myid, then start the members.',
  ]);
  if (warning !== undefined) console.error(`corral: ${warning}`);
}

function checkUnused(directory: string): void {
  const { apacheSnapshotDirectory: files, treeFile } = storageLayoutOf({
    dataDirectory: directory,
    logDirectory: directory,
  });
  if (existsSync(treeFile) || (existsSync(files) && readdirSync(files).length > 0)) {
    throw new CommandFailedError(`${directory} holds the data of a server: move it aside, or name a new directory`);
  }
}
