import { type Change, ErrorCode, OpCode } from '@corral/model';
import {
  formatZxid,
  type Logger,
  NO_SESSION,
  type SessionId,
  silentLogger,
  type Zxid,
  ZXID_ZERO,
  zxidOf,
} from '@corral/primitives';
import { RecordWriter, writeTransaction } from '@corral/wire';
import { constants, copyFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { EpochFiles } from '../epochs/epoch-files.js';
import { makeDirectory, namesIn, renameDurably, syncFile } from '../file-system.js';
import { FileTransactionLog } from '../log/file-transaction-log.js';
import type { Segment } from '../log/segments.js';
import { syncLog } from '../log/sync-log.js';
import type { SnapshotFile } from '../zookeeper/apache-files.js';
import { backupEntries, entriesOf } from './backup-entries.js';
import { checkBlocks } from './block-checksums.js';
import { BackupIncompleteError } from './errors.js';
import { type BackupFiles, locateBackup, snapshotFor } from './locate-backup.js';

/** A moment: the last transaction to restore, or a time in ms since 1970. */
export type PointInTime = { readonly zxid: Zxid } | { readonly timeMs: number };

/** What is restored, and where to. */
export interface CopyBackupOptions {
  /** A snapshot file, or a directory with snapshots and logs. */
  readonly from: string;
  /** The data directory that is made; its `version-2` holds no data yet. */
  readonly outDirectory: string;
  /** The newest state by default. */
  readonly until?: PointInTime | undefined;
  /** Follows the restored transactions. Without it the copy is exact, and its zxids repeat those after the backup. */
  readonly newHistory?: NewHistory | undefined;
  readonly logger?: Logger;
}

/** What was restored. */
export interface CopiedBackup {
  readonly snapshotFile: string;
  readonly transactionCount: number;
  readonly lastZxid: Zxid;
  /** When the last transaction was proposed; undefined if all are in the snapshot. */
  readonly lastTimeMs: number | undefined;
}

const PENDING_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Makes a data directory from a backup, as of a moment: a snapshot, and the transactions after it. A member of Corral and Apache ZooKeeper start on it. Every
 * byte is checked, and the snapshot gets its name last, so that no server starts on a part.
 * @throws BackupDamagedError, BackupIncompleteError, and RangeError if there is data in the directory.
 */
export async function copyBackup(options: CopyBackupOptions): Promise<CopiedBackup> {
  const { from, logger = silentLogger, outDirectory, until } = options;
  const files = locateBackup(from);
  const through = until === undefined ? (Infinity as Zxid) : 'zxid' in until ? until.zxid : zxidAt(files, until.timeMs);
  const snapshot = snapshotFor(files, through);
  const directory = join(outDirectory, 'version-2');
  if (namesIn(directory).length > 0) throw new RangeError(`${directory} is not empty: name a directory to be made`);
  makeDirectory(directory);
  const draft = copySnapshot(snapshot, directory);
  const copied = await copyLog({ logs: files.logs, after: snapshot.zxid, through, directory, logger });
  if (through !== Infinity && copied.lastZxid < through) {
    throw new BackupIncompleteError(`the backup ends at ${formatZxid(copied.lastZxid)}, before ${formatZxid(through)}`);
  }
  if (options.newHistory !== undefined) {
    const history = { logDirectory: directory, epochDirectory: directory, appliedZxid: snapshot.zxid };
    await beginNewHistory(history, options.newHistory);
  }
  const snapshotFile = join(directory, nameOf(snapshot));
  renameDurably(draft, snapshotFile);
  return { snapshotFile, ...copied };
}

const SUFFIXES = { none: '', gzip: '.gz', snappy: '.snappy' } as const;

function nameOf({ compression, zxid }: SnapshotFile): string {
  return `snapshot.${zxid.toString(16)}${SUFFIXES[compression]}`;
}

function copySnapshot(snapshot: SnapshotFile, directory: string): string {
  const draft = join(directory, `${nameOf(snapshot)}.draft`);
  checkBlocks(snapshot.path);
  copyFileSync(snapshot.path, draft, constants.COPYFILE_FICLONE);
  syncFile(draft);
  return draft;
}

interface LogCopy {
  readonly logs: readonly Segment[];
  readonly after: Zxid;
  readonly through: Zxid;
  readonly directory: string;
  readonly logger: Logger;
}

async function copyLog({
  logs,
  after,
  through,
  directory,
  logger,
}: LogCopy): Promise<Omit<CopiedBackup, 'snapshotFile'>> {
  const log = FileTransactionLog.open({ directory, appliedZxid: ZXID_ZERO, logger });
  let transactionCount = 0;
  let lastZxid = after;
  let lastTimeMs: number | undefined;
  try {
    for (const { bytes, timeMs, zxid } of backupEntries(logs, after)) {
      if (zxid > through) break;
      log.append(zxid, bytes);
      transactionCount += 1;
      lastZxid = zxid;
      lastTimeMs = timeMs;
      if (log.pendingBytes > PENDING_BYTES_MAX) await syncLog(log);
    }
    await syncLog(log);
  } finally {
    log.close();
  }
  return { transactionCount, lastZxid, lastTimeMs };
}

/** The last transaction that was proposed at this time or before. @throws BackupIncompleteError if the log begins later */
function zxidAt({ logs, snapshots }: BackupFiles, timeMs: number): Zxid {
  for (const log of [...logs].reverse()) {
    let found: Zxid | undefined;
    for (const entry of entriesOf(log)) {
      if (entry.timeMs > timeMs) break;
      found = entry.zxid;
    }
    if (found !== undefined) return found;
  }
  const { path, zxid } = snapshots.at(-1)!;
  throw new BackupIncompleteError(
    `the log of the backup begins after ${new Date(timeMs).toISOString()}; the earliest state is ${formatZxid(zxid)}, in ${basename(path)}`,
  );
}

/** New data for an existing znode. */
export interface ZnodeRewrite {
  readonly path: string;
  readonly data: Uint8Array;
  /** The version before the change. */
  readonly version: number;
}

/** The first transactions of an ensemble that continues from an earlier state. */
export interface NewHistory {
  /** Higher than every epoch of the history that was lost. */
  readonly epoch: number;
  readonly timeMs: number;
  /** Closed, because a client that resumed its session would not notice that the tree went back. */
  readonly sessionIds: readonly SessionId[];
  readonly rewrites: readonly ZnodeRewrite[];
  /** The paths of persistent znodes without children, which are deleted. */
  readonly removals?: readonly string[];
}

/** The files of a stopped server. */
interface HistoryFiles {
  readonly logDirectory: string;
  readonly epochDirectory: string;
  /** The last transaction of the tree or snapshot that the log continues. */
  readonly appliedZxid: Zxid;
}

/**
 * Begins a new epoch with ordinary transactions, which Corral and Apache ZooKeeper both replay. There is always at least one: a standalone
 * server ignores the epoch files, and every server rejects clients that have seen a later zxid than its last transaction.
 */
export async function beginNewHistory(files: HistoryFiles, history: NewHistory): Promise<void> {
  const { epoch, timeMs } = history;
  const log = FileTransactionLog.open({
    directory: files.logDirectory,
    appliedZxid: files.appliedZxid,
    logger: silentLogger,
  });
  try {
    const lastZxid = Math.max(log.lastZxid, files.appliedZxid) as Zxid;
    const epochs = EpochFiles.open({ directory: files.epochDirectory, lastZxid });
    // In the order of a follower, so that a crash in between leaves files that a member accepts.
    epochs.storeAcceptedEpoch(epoch);
    const writer = new RecordWriter(4096);
    let counter = 0;
    for (const [sessionId, change] of changesOf(history)) {
      const zxid = zxidOf(epoch, ++counter);
      writer.clear();
      writeTransaction(writer, { sessionId, cxid: 0, zxid, timeMs }, change);
      log.append(zxid, writer.buffer.subarray(0, writer.length));
    }
    await syncLog(log);
    epochs.storeCurrentEpoch(epoch);
  } finally {
    log.close();
  }
}

function* changesOf({ removals = [], rewrites, sessionIds }: NewHistory): Iterable<readonly [SessionId, Change]> {
  // A rejected request is the only transaction that changes nothing.
  yield [NO_SESSION, { type: OpCode.error, code: ErrorCode.sessionExpired }];
  for (const { data, path, version } of rewrites) {
    yield [NO_SESSION, { type: OpCode.setData, path, data, version: (version + 1) | 0 }];
  }
  for (const path of removals) yield [NO_SESSION, { type: OpCode.delete, path }];
  for (const id of sessionIds) yield [id, { type: OpCode.closeSession, paths: [] }];
}
