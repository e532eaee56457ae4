import { BadArgumentsError, type Client, NoAuthError, UnimplementedError, type Zxid } from '@corral/client';
import { readTransactions } from '@corral/client/internal';
import { ELECTIONS_UNSEEN_MAX, epochOf, formatZxid } from '@corral/primitives';
import { BackupDirectory, type LoggedTransaction, writeBackupFile, zxidOfTransaction } from '@corral/storage';
import { existsSync, statSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { CommandFailedError, UsageError } from '../command.js';
import type { ConnectionOptions } from '../ensemble/connection-options.js';
import { withClient } from '../ensemble/with-client.js';
import { withDirectoryLock } from '../lock-directory.js';
import { type OutputOptions, show } from '../output/output-option.js';
import { listDatedBackups } from './dated-backups.js';
import { generatedKeysInUse, keysNote } from './needed-keys.js';
import { RateLimit } from './rate-limit.js';
import { sizeText, streamSnapshotFile } from './snapshot-stream.js';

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

/** Larger parts are files of their own. */
const FILE_BYTES = 8 * 1024 * 1024;
/** Session, cxid, zxid, time and type: the same at every member. */
const HEADER_BYTES = 32;

/** How to back up. */
interface DirectoryBackup {
  readonly client: Client;
  readonly directory: BackupDirectory;
  /** Whether to add a full copy in any case. */
  readonly full: boolean;
  readonly rate: RateLimit;
}

/** Adds the transactions since the last backup, or a full copy where there is none to go on from. Returns lines for the operator. */
async function backUpToDirectory(backup: DirectoryBackup): Promise<string[]> {
  const { client, directory, full, rate } = backup;
  await client.sync();
  const lastZxid = directory.lastZxid;
  const lines: string[] = [];
  if (lastZxid !== undefined) {
    const added = await addTransactions(backup, lastZxid);
    lines.push(added.line);
    if (added.isComplete && !full) return lines;
  }
  const { chunks, summary, zxid } = await streamSnapshotFile(client, rate);
  const path = await directory.addSnapshot(chunks, zxid);
  return [...lines, `${path}: ${summary()}`];
}

interface Added {
  readonly line: string;
  /** Whether every transaction since the last backup is in the directory. */
  readonly isComplete: boolean;
}

async function addTransactions({ client, directory, rate }: DirectoryBackup, lastZxid: Zxid): Promise<Added> {
  const known = directory.lastTransaction;
  // The last known transaction comes again, to see that it is the same.
  let after = (known?.zxid === lastZxid ? lastZxid - 1 : lastZxid) as Zxid;
  let waiting: LoggedTransaction[] = [];
  let waitingBytes = 0;
  let count = 0;
  let sizeBytes = 0;
  if (client.lastZxid < lastZxid) throw otherEnsemble(lastZxid);
  for (;;) {
    const found = await readTransactionsAfter(client, after);
    if (typeof found === 'string') {
      // Without the log, only the jump of the epoch shows that the ensemble was restored.
      if (epochOf(client.lastZxid) - epochOf(after) >= ELECTIONS_UNSEEN_MAX) throw otherEnsemble(lastZxid);
      return { line: found, isComplete: false };
    }
    const isEnd = found.length === 0;
    if (after < lastZxid && !isSame(found.shift(), known)) throw otherEnsemble(lastZxid);
    for (const bytes of found) {
      waiting.push({ zxid: zxidOfTransaction(bytes), bytes });
      waitingBytes += bytes.length;
    }
    count += found.length;
    after = waiting.at(-1)?.zxid ?? (Math.max(after, lastZxid) as Zxid);
    if (waitingBytes >= FILE_BYTES || isEnd) {
      await directory.addTransactions(waiting);
      sizeBytes += waitingBytes;
      waiting = [];
      waitingBytes = 0;
    }
    if (isEnd) break;
    await rate.take(found.reduce((sum, { length }) => sum + length, 0));
  }
  return {
    line: `${String(count)} transactions through ${formatZxid(after)}, ${sizeText(sizeBytes)}`,
    isComplete: true,
  };
}

/** The transactions, or why a full copy is needed. */
async function readTransactionsAfter(client: Client, after: Zxid): Promise<Buffer[] | string> {
  try {
    const found = await readTransactions(client, after);
    return found ?? `the servers no longer have the transactions after ${formatZxid(after)}: taking a full copy`;
  } catch (error) {
    if (error instanceof UnimplementedError) return 'the servers do not send their log: taking a full copy';
    if (!(error instanceof NoAuthError)) throw error;
    return 'only a superuser may read the log: taking a full copy';
  }
}

function isSame(found: Buffer | undefined, known: LoggedTransaction | undefined): boolean {
  if (found === undefined || known === undefined) return false;
  return found.subarray(0, HEADER_BYTES).equals(known.bytes.subarray(0, HEADER_BYTES));
}

function otherEnsemble(lastZxid: Zxid): CommandFailedError {
  return new CommandFailedError(
    `the directory has transactions through ${formatZxid(lastZxid)} of another ensemble, or from before this one was restored: name a new directory`,
  );
}
