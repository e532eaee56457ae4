import { existsSync, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { BadArgumentsError, type Client, NoAuthError } from '@corral/client';
import { BackupDirectory, writeBackupFile } from '@corral/storage';
import { CommandFailedError, UsageError } from '../command.js';
import type { ConnectionOptions } from '../ensemble/connection-options.js';
import { withClient } from '../ensemble/with-client.js';
import { withDirectoryLock } from '../lock-directory.js';
import { type OutputOptions, show } from '../output/output-option.js';
import { backUpToDirectory } from './back-up-to-directory.js';
import { listDatedBackups } from './dated-backups.js';
import { generatedKeysInUse, keysNote } from './needed-keys.js';
import { RateLimit } from './rate-limit.js';
import { streamSnapshotFile } from './snapshot-stream.js';

/** The options of `corral backup`. */
export interface BackupOptions extends ConnectionOptions, OutputOptions {
  readonly full?: true | undefined;
  readonly keep?: number | undefined;
  readonly rate?: string | undefined;
}

/** Backs up to a file, a directory or, for `-`, standard output. */
export async function runBackup(target: string, options: BackupOptions): Promise<void> {
  const rate = RateLimit.parse(options.rate);
  const full = options.full === true;
  const { keep } = options;
  if (keep !== undefined && target === '-') throw new UsageError('--keep requires a directory');
  const isDirectory = target.endsWith('/') || (existsSync(target) && statSync(target).isDirectory());
  if (full && !isDirectory) throw new UsageError('--full is for directories; a file always gets a full copy');
  if (target === '-' && options.output !== 'table') throw new UsageError('--output requires a file or a directory');
  await withClient(options, async (client) => {
    try {
      const note = keysNote(await generatedKeysInUse(client));
      if (target === '-') return await toStandardOutput(client, rate, note);
      if (keep !== undefined) {
        const { backUpWithRetention } = await import('./back-up-with-retention.js');
        const steps = await backUpWithRetention(client, target, keep, rate);
        return await show(options, { target, steps: [...steps, ...note] }, () => [...steps, ...note]);
      }
      const steps = await (isDirectory ? toDirectory(target, client, full, rate) : toFile(target, client, rate));
      await show(options, { target, steps: [...steps, ...note] }, () => [...steps, ...note]);
    } catch (error) {
      throw explained(error);
    }
  });
}

async function toDirectory(target: string, client: Client, full: boolean, rate: RateLimit): Promise<string[]> {
  if (listDatedBackups(target).length > 0)
    throw new UsageError(`${target} holds backups of --keep; pass that option, or name another directory`);
  const directory = new BackupDirectory(target);
  const inUse = (): string => `another backup is writing to ${target}`;
  return withDirectoryLock(target, inUse, () => backUpToDirectory({ client, directory, full, rate }));
}

async function toStandardOutput(client: Client, rate: RateLimit, note: readonly string[]): Promise<void> {
  if (process.stdout.isTTY) throw new UsageError('a backup is binary: name a file, or redirect the output');
  const { chunks, summary } = await streamSnapshotFile(client, rate);
  await pipeline(chunks, process.stdout, { end: false });
  console.error([summary(), ...note].join('\n'));
}

async function toFile(target: string, client: Client, rate: RateLimit): Promise<string[]> {
  if (existsSync(target)) throw new CommandFailedError(`${target} exists already; name a new file`);
  const { chunks, summary } = await streamSnapshotFile(client, rate);
  await writeBackupFile(target, chunks);
  return [`${target}: ${summary()}`];
}

function explained(error: unknown): unknown {
  // Another member has no snapshot for this client.
  if (error instanceof BadArgumentsError) {
    return new CommandFailedError('the connection was lost during the copy; run the command again', { cause: error });
  }
  if (!(error instanceof NoAuthError)) return error;
  const message = 'the tree has znodes that this client may not read; --auth-file with the credentials of a superuser';
  return new CommandFailedError(message, { cause: error });
}
