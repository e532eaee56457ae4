import { storageLayoutOf } from '@corral/coordinator';
import { describeError, errorCodeOf, formatZxid } from '@corral/primitives';
import {
  BackupTree,
  copyBackup,
  highestEpochOfBackup,
  type NewHistory,
  type PointInTime,
  replaceFile,
  type ZnodeRewrite,
} from '@corral/storage';
import { accessSync, constants, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CommandFailedError } from '../command.js';
import { generatedKeysOf, writeKeyFile } from '../keys/generated-key.js';
import { type OutputOptions, show } from '../output/output-option.js';
import { DECISIONS } from '../recovery/decisions.js';
import { newHistoryLines, newHistoryOf, nextEpoch } from '../recovery/new-history.js';
import { type KeyOptions, requireKeys } from './needed-keys.js';
import { type RevokedTokens, withoutRevokedTokens } from './revoked-tokens.js';
import { withdrawInstances } from './withdraw-instances.js';

const MEMBERS_PATH = '/zookeeper/config';
const WITHDRAWN_LINE = 'Instances get calls once they have registered again, or have passed their checks again.';

export interface DataDirectoryRestore extends KeyOptions {
  readonly revoked: RevokedTokens;
  readonly from: string;
  readonly outDirectory: string;
  readonly until: PointInTime | undefined;
  /** The highest epoch that the operator knows of. */
  readonly afterEpoch: number;
  /** Whether to forget the members in the backup, so that those of the configuration files count. */
  readonly hasNewMembers: boolean;
  /** The backups and directories that remember the epoch for the next restore. The default is `from`. */
  readonly recordedWith?: readonly string[];
}

interface RestoredDirectory {
  readonly facts: { readonly zxid: string; readonly lastTimeMs: number | undefined; readonly epoch: number };
  readonly lines: readonly [string, ...string[]];
}

/** Makes a data directory, and tells the operator what to do with it. */
export async function restoreDataDirectory(restore: DataDirectoryRestore & OutputOptions): Promise<void> {
  const { facts, lines } = await writeDataDirectory(restore);
  if (restore.keyFile !== undefined) writeKeyFile(restore.outDirectory, readFileSync(restore.keyFile, 'utf8'));
  const undone = DECISIONS.map(({ text }) => text);
  await show(restore, { directory: restore.outDirectory, ...facts, undone }, () => [
    `${restore.outDirectory}: ${lines[0]}`,
    ...lines.slice(1),
    'Key files, token files, certificates and settings are not in a backup; see docs/reference/backups.md#files-to-save-separately.',
    'Give every member a copy of this directory and its own myid, then start the members.',
  ]);
}

/** Makes a data directory that continues from a backup in a new epoch, with the further changes that `rewritesOf` returns. */
export async function writeDataDirectory(
  {
    afterEpoch,
    from,
    hasNewMembers,
    outDirectory,
    recordedWith = [from],
    revoked,
    until,
    ...keys
  }: DataDirectoryRestore,
  rewritesOf: (tree: BackupTree) => ZnodeRewrite[] = () => [],
): Promise<RestoredDirectory> {
  checkUnused(outDirectory);
  const backupEpoch = highestEpochOfBackup(from);
  const records = recordedWith.map((path) => new RestoredEpoch(path));
  const epoch = nextEpoch(Math.max(backupEpoch, ...records.map((record) => record.read()), afterEpoch), Date.now());
  const tree = await BackupTree.open(from, until);
  const { zxid } = tree;
  let newHistory: NewHistory;
  try {
    await requireKeys(generatedKeysOf(tree.znodes('/')), keys);
    const history = newHistoryOf(tree, epoch, Date.now());
    const withdrawn = withdrawInstances(tree.znodes('/'));
    const rewrites = [
      ...history.rewrites,
      ...withdrawn.rewrites,
      ...rewritesOf(tree),
      ...withoutRevokedTokens(tree.znodes('/'), revoked),
    ];
    const members = hasNewMembers ? tree.get(MEMBERS_PATH) : undefined;
    if (members !== undefined) rewrites.push({ path: MEMBERS_PATH, data: Buffer.alloc(0), version: members.version });
    newHistory = { ...history, rewrites, removals: withdrawn.removals };
  } finally {
    await tree.close();
  }
  const warnings = records.flatMap((record) => record.write(epoch) ?? []);
  // By zxid: the backup may have grown since the tree was read.
  const { lastTimeMs } = await copyBackup({ from, outDirectory, until: { zxid }, newHistory });
  for (const warning of warnings) console.error(`corral: ${warning}`);
  const time = lastTimeMs === undefined ? '' : `, ${new Date(lastTimeMs).toISOString()}`;
  return {
    facts: { zxid: formatZxid(zxid), lastTimeMs, epoch },
    lines: [`restored as of ${formatZxid(zxid)}${time}`, ...newHistoryLines(epoch), WITHDRAWN_LINE],
  };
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

const NAME = 'restored-epoch';

/** The epoch of the last restore from a backup, kept with the backup so that the next restore chooses a higher one. */
export class RestoredEpoch {
  readonly #path: string;

  constructor(backup: string) {
    this.#path = statSync(backup).isDirectory() ? join(backup, NAME) : `${backup}.${NAME}`;
  }

  /**
   * 0 before the first restore. The other backups of the directory count too, because an operator may try one after another.
   * @throws CommandFailedError if a file is invalid
   */
  read(): number {
    return Math.max(...[this.#path, ...this.#neighbours()].map((path) => this.#readOne(path)));
  }

  #neighbours(): string[] {
    const directory = dirname(this.#path);
    try {
      const paths = readdirSync(directory).flatMap((name) => (name.endsWith(`.${NAME}`) ? join(directory, name) : []));
      for (const path of paths) accessSync(path, constants.R_OK);
      return paths;
    } catch {
      // A directory that is shared with other users must not stop a restore.
      return [];
    }
  }

  #readOne(path: string): number {
    let text: string;
    try {
      text = readFileSync(path, 'utf8').trim();
    } catch (error) {
      if (errorCodeOf(error) === 'ENOENT') return 0;
      throw error;
    }
    if (/^\d{1,7}$/.test(text)) return Number(text);
    throw new CommandFailedError(
      `${path} holds no epoch; delete it, and pass the highest zxid that you know of with --after`,
    );
  }

  /** A read-only backup can still be restored. @returns a warning if the epoch could not be recorded */
  write(epoch: number): string | undefined {
    try {
      replaceFile(this.#path, Buffer.from(`${epoch}\n`));
      return undefined;
    } catch (error) {
      return `failed to write ${this.#path}: ${describeError(error)}. If you restore this backup again, pass the ensemble's last zxid with --after`;
    }
  }
}
