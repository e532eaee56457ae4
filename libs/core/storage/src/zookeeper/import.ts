import {
  counterOf,
  epochOf,
  formatZxid,
  type Logger,
  messageOf,
  silentLogger,
  type Zxid,
  ZXID_ZERO,
} from '@corral/primitives';
import { readSnapshotDigest, RecordReader, SnapshotDecoder } from '@corral/wire';
import { createReadStream, existsSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createGunzip } from 'node:zlib';
import { makeDirectory, namesIn, renameDurably, syncDirectory, syncFile } from '../file-system.js';
import { TreeStoreFailedError } from '../lmdb/errors.js';
import { LmdbTreeStore } from '../lmdb/lmdb-tree-store.js';
import { TreeBuilder } from '../lmdb/tree-builder.js';
import { adler32 } from '../log/entry-format.js';
import { LogDamagedError } from '../log/errors.js';
import { FileTransactionLog } from '../log/file-transaction-log.js';
import { listSegments, type Segment } from '../log/segments.js';
import { syncLog } from '../log/sync-log.js';
import { removeTree } from '../snapshot/incoming-snapshot.js';
import { listSnapshots, type SnapshotFile } from './apache-files.js';
import { addSystemZnodes, forgetMembers, recountQuotas } from './complete-tree.js';
import { ImportFailedError } from './errors.js';
import { entriesAfter, type ReplayedLogs, replayLogs } from './replay-logs.js';

export interface ImportOptions {
  /** Apache's `<dataDir>/version-2`. */
  readonly snapshotDirectory: string;
  /** Apache's `<dataLogDir>/version-2`. */
  readonly logDirectory: string;
  /** The file of the tree. If it exists, nothing is imported. */
  readonly treeFile: string;
  /**
   * The directory of the member's own log. Set for a member of an ensemble, whose Apache log may end in uncommitted transactions: these go
   * there, and the leader decides which of them stay. On a standalone server everything in the log is committed.
   */
  readonly uncommittedDirectory?: string | undefined;
  readonly logger?: Logger;
}

export interface Imported {
  readonly snapshotFile: string;
  readonly logFiles: readonly string[];
  readonly transactionCount: number;
  /** Possibly uncommitted transactions, which are in the log only. */
  readonly uncommittedCount: number;
  readonly znodeCount: number;
  readonly sessionCount: number;
  readonly lastZxid: Zxid;
}

/**
 * Imports the data directory of Apache ZooKeeper into a new tree: the newest valid snapshot, and the log after it. Apache's files are not
 * modified. The tree is moved to its final name once it is complete and durable, so a crash changes nothing.
 * @returns undefined if the tree exists already, or if there is no data to import.
 * @throws ImportFailedError, LogDamagedError
 */
export async function importFromApache(options: ImportOptions): Promise<Imported | undefined> {
  if (existsSync(options.treeFile)) {
    // The last import may have crashed after it had moved the tree.
    if (options.uncommittedDirectory !== undefined) completeUncommittedLog(options.uncommittedDirectory);
    return undefined;
  }
  const snapshots = listSnapshots(options.snapshotDirectory);
  const logs = listSegments(options.logDirectory);
  if (snapshots.length === 0) {
    if (logs.length === 0) return undefined;
    throw new ImportFailedError(
      `${options.logDirectory} has ZooKeeper log files, but ${options.snapshotDirectory} has no snapshot that they belong to: ` +
        'set dataDir and dataLogDir as they were for ZooKeeper, or move the log files away to start empty',
    );
  }
  const logger = options.logger ?? silentLogger;
  const problems: string[] = [];
  const isMember = options.uncommittedDirectory !== undefined;
  for (const snapshot of isMember ? orderSnapshots(snapshots, logs, logger) : snapshots) {
    try {
      return await buildTree(options, snapshot, logs, logger);
    } catch (error) {
      if (!(error instanceof ImportFailedError)) throw error;
      problems.push(error.message);
      logger('warn', 'failed to import snapshot; trying an older one', {
        file: snapshot.path,
        cause: error.message,
      });
    }
  }
  throw new ImportFailedError(`no snapshot in ${options.snapshotDirectory} can be used: ${problems.join('; ')}`);
}

async function buildTree(
  { treeFile, uncommittedDirectory }: ImportOptions,
  snapshot: SnapshotFile,
  logs: readonly Segment[],
  logger: Logger,
): Promise<Imported> {
  const buildFile = `${treeFile}.importing`;
  removeTree(buildFile);
  makeDirectory(dirname(treeFile));
  const end = await buildFromSnapshot(buildFile, snapshot);
  if (uncommittedDirectory !== undefined && end === undefined) {
    logger('warn', 'snapshot has no last transaction; treating the whole log as committed', {
      file: snapshot.path,
    });
  }
  const uncommitted =
    uncommittedDirectory === undefined || end === undefined
      ? undefined
      : new UncommittedLog(uncommittedDirectory, logger);
  const store = LmdbTreeStore.open({ file: buildFile, logger, mode: 'unsynced' });
  let imported: Imported;
  try {
    addSystemZnodes(store);
    const replayed = await replayLogs({
      store,
      logs,
      ...(uncommitted === undefined
        ? {}
        : { committedZxid: end!, onUncommitted: (zxid, bytes) => uncommitted.append(zxid, bytes) }),
      pause: async () => {
        if (store.isBehind) await store.flushAll();
        await uncommitted?.drain();
      },
      logger,
    });
    if (uncommitted !== undefined) checkLogReachesSnapshot(store, snapshot, end!);
    recountQuotas(store);
    forgetMembers(store);
    imported = importedOf(store, snapshot, replayed);
    await uncommitted?.finish();
  } catch (error) {
    uncommitted?.close();
    await store.abandon();
    removeTree(buildFile);
    throw error;
  }
  await store.close();
  syncFile(buildFile);
  rmSync(`${buildFile}-lock`, { force: true });
  renameDurably(buildFile, treeFile);
  if (uncommitted !== undefined) completeUncommittedLog(uncommittedDirectory!);
  logger('info', 'imported data of Apache ZooKeeper', { ...imported, lastZxid: formatZxid(imported.lastZxid) });
  return imported;
}

/**
 * Builds a tree from a snapshot. Returns the last transaction that it may contain in part, if that is known: Apache continues to apply
 * transactions while it writes a snapshot. Everything up to it counts as committed, see `orderSnapshots`.
 */
async function buildFromSnapshot(buildFile: string, snapshot: SnapshotFile): Promise<Zxid | undefined> {
  const builder = TreeBuilder.open(buildFile);
  try {
    const appliedZxid = await readSnapshot(snapshot, builder);
    await builder.finish(snapshot.zxid);
    if (appliedZxid === undefined) return undefined;
    // The snapshot may also contain the transaction that was being applied at its end.
    return Math.max(snapshot.zxid, appliedZxid, builder.newestZxid) as Zxid;
  } catch (error) {
    await builder.close();
    removeTree(buildFile);
    throw error;
  }
}

/** If the log lacks transactions that the snapshot contains in part, the tree would be inconsistent. */
function checkLogReachesSnapshot({ state }: LmdbTreeStore, snapshot: SnapshotFile, end: Zxid): void {
  if (state.appliedZxid >= end) return;
  throw new ImportFailedError(
    `${snapshot.path} contains transactions up to ${formatZxid(end)}, but the log ends at ${formatZxid(state.appliedZxid)}`,
  );
}

function importedOf(store: LmdbTreeStore, snapshot: SnapshotFile, replayed: ReplayedLogs): Imported {
  return {
    snapshotFile: snapshot.path,
    logFiles: replayed.files,
    transactionCount: replayed.transactionCount,
    uncommittedCount: replayed.uncommittedCount,
    znodeCount: store.state.znodeCount,
    sessionCount: [...store.sessions()].length,
    lastZxid: store.state.appliedZxid,
  };
}

/**
 * The snapshots of a member of an ensemble, in the order in which an import tries them: the newest first.
 *
 * With one exception. An elected Apache member writes a snapshot of its whole log before a quorum has it. If no transaction follows, that log may never
 * have been committed, and a tree cannot be truncated. So the import starts from the snapshot before, and the log has the rest.
 */
function orderSnapshots(
  snapshots: readonly SnapshotFile[],
  logs: readonly Segment[],
  logger: Logger,
): readonly SnapshotFile[] {
  const [newest, previous, ...older] = snapshots;
  if (newest === undefined || previous === undefined) return snapshots;
  return logLeadsFrom(previous.zxid, newest.zxid, logs, logger) ? [previous, newest, ...older] : snapshots;
}

/** Whether the log has all transactions after `from`, and ends with `to`. */
function logLeadsFrom(from: Zxid, to: Zxid, logs: readonly Segment[], logger: Logger): boolean {
  let last = from;
  try {
    for (const { zxid } of entriesAfter({ logs, logger, files: [], writer: 'apache' }, from)) {
      const startsEpoch = counterOf(zxid) === 1 && epochOf(zxid) > epochOf(last);
      if (zxid > to || (zxid !== last + 1 && !startsEpoch)) return false;
      last = zxid;
    }
  } catch (error) {
    if (error instanceof LogDamagedError) return false;
    throw error;
  }
  return last === to && to > from;
}

const CHUNK_BYTES = 256 * 1024;
/** No record of a snapshot is larger: `jute.maxbuffer` bounds them, and is lower in practice. */
const RECORD_BYTES_MAX = 256 * 1024 * 1024;

/** How long a digest is: zxid, version, digest. */
const DIGEST_BYTES = 20;

/**
 * Reads a snapshot from front to back into a tree, in bounded memory. Answers with the last transaction that the server had applied when it had
 * written all of the tree, 0 when it had applied none since its start; undefined when the file does not say.
 * @throws TreeStoreFailedError when the tree cannot be written,
 * ImportFailedError when the file is compressed in a way that is not supported, damaged or incomplete.
 */
async function readSnapshot(file: SnapshotFile, builder: TreeBuilder): Promise<Zxid | undefined> {
  if (file.compression === 'snappy') {
    throw new ImportFailedError(
      `${file.path} is compressed with snappy, which Corral cannot read: start ZooKeeper once more with ` +
        'snapshot.compression.method=gz (or without), and stop it after it has written a snapshot',
    );
  }
  let checksum = 1;
  const decoder = new SnapshotDecoder('file', builder, {
    maxRecordBytes: RECORD_BYTES_MAX,
    onBytes: (buffer, start, end) => {
      checksum = adler32(buffer, start, end, checksum);
    },
  });
  const source = createReadStream(file.path, { highWaterMark: CHUNK_BYTES });
  const bytes = file.compression === 'gzip' ? source.pipe(createGunzip({ chunkSize: CHUNK_BYTES })) : source;
  source.on('error', (error) => bytes.destroy(error));
  let afterTree = Buffer.alloc(0);
  let appliedZxid: Zxid | undefined;
  try {
    for await (const chunk of bytes) {
      builder.write(() => {
        decoder.push(chunk as Buffer);
      });
      if (!decoder.done) continue;
      afterTree = Buffer.concat([afterTree, decoder.takeRest()]);
      if (afterTree.length >= DIGEST_BYTES) break;
    }
    decoder.end();
    appliedZxid = digestZxid(afterTree);
  } catch (error) {
    if (error instanceof TreeStoreFailedError) throw error;
    const why = messageOf(error);
    throw new ImportFailedError(`${file.path} cannot be read: ${why}`, { cause: error });
  } finally {
    source.destroy();
  }
  if (decoder.checksum !== checksum) {
    throw new ImportFailedError(`${file.path} is damaged: its checksum does not match its contents`);
  }
  return appliedZxid;
}

/**
 * Since 3.6 a digest follows the tree, with the last transaction that it is of: 0 from a server that had applied none since its start. Where digests
 * are off there is none.
 */
function digestZxid(bytes: Buffer): Zxid | undefined {
  if (bytes.length < DIGEST_BYTES) return undefined;
  return readSnapshotDigest(new RecordReader().reset(bytes, 0, bytes.length)).zxid;
}

/** Exists beside the log until the tree is in its place. */
const INCOMPLETE_MARKER = 'taking-over';
/** The size of the pending entries that triggers a sync. */
const PENDING_BYTES_MAX = 4 * 1024 * 1024;

/**
 * The log of an imported member: the transactions after its tree, which the leader may truncate. It is durable before the tree is moved to
 * its final name, and marked as incomplete until then.
 */
class UncommittedLog {
  readonly #log: FileTransactionLog;

  /**
   * Replaces the log of an earlier incomplete import.
   * @throws ImportFailedError if there is a log that no import has written.
   */
  constructor(directory: string, logger: Logger) {
    makeDirectory(directory);
    const mark = join(directory, INCOMPLETE_MARKER);
    if (!existsSync(mark) && listSegments(directory).length > 0) {
      throw new ImportFailedError(
        `${directory} holds a log, but the tree that it belongs to is missing: put the tree back, or move the log away`,
      );
    }
    for (const name of namesIn(directory)) if (name !== INCOMPLETE_MARKER) rmSync(join(directory, name));
    writeFileSync(mark, '');
    syncDirectory(directory);
    this.#log = FileTransactionLog.open({ directory, appliedZxid: ZXID_ZERO, logger });
  }

  append(zxid: Zxid, bytes: Uint8Array): void {
    this.#log.append(zxid, bytes);
  }

  /** Syncs if many entries are pending. */
  async drain(): Promise<void> {
    if (this.#log.pendingBytes > PENDING_BYTES_MAX) await syncLog(this.#log);
  }

  /** Makes the log durable and closes it. */
  async finish(): Promise<void> {
    await syncLog(this.#log);
    this.close();
  }

  close(): void {
    this.#log.close();
  }
}

/** The tree is in its place, so the log is valid. */
function completeUncommittedLog(directory: string): void {
  const mark = join(directory, INCOMPLETE_MARKER);
  if (!existsSync(mark)) return;
  rmSync(mark);
  syncDirectory(directory);
}
