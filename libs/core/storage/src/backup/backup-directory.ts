import { type Logger, silentLogger, type Zxid } from '@corral/primitives';
import { createWriteStream, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { makeDirectory, renameDurably, syncFileAside } from '../file-system.js';
import { zxidOfPayload } from '../log/entry-format.js';
import { FileTransactionLog } from '../log/file-transaction-log.js';
import { listSegments } from '../log/segments.js';
import { syncLog } from '../log/sync-log.js';
import { listSnapshots } from '../zookeeper/apache-files.js';
import { entriesOf } from './backup-entries.js';

/** A transaction as in a log: with its header, and without checksum and length. */
export interface LoggedTransaction {
  readonly zxid: Zxid;
  readonly bytes: Uint8Array;
}

/** The zxid in the header of a transaction. */
export const zxidOfTransaction = (bytes: Buffer): Zxid => zxidOfPayload(bytes, 0);

/**
 * A directory with backups of one ensemble: full copies, and the transactions since the oldest one, in files that never change. The files are
 * ZooKeeper's own, in `version-2`, so Apache ZooKeeper starts on the directory.
 */
export class BackupDirectory {
  readonly #directory: string;
  readonly #logger: Logger;

  constructor(path: string, logger: Logger = silentLogger) {
    this.#directory = join(path, 'version-2');
    this.#logger = logger;
    // The umask decides: another user may copy backups off the host.
    makeDirectory(this.#directory, 0o777);
  }

  /** The last transaction of the directory; undefined without a full copy. */
  get lastZxid(): Zxid | undefined {
    const snapshot = listSnapshots(this.#directory)[0]?.zxid;
    return snapshot === undefined ? undefined : (Math.max(snapshot, this.lastTransaction?.zxid ?? 0) as Zxid);
  }

  /** The last transaction in the log, if there is a log. @throws BackupDamagedError */
  get lastTransaction(): LoggedTransaction | undefined {
    const last = listSegments(this.#directory).at(-1);
    if (last === undefined) return undefined;
    let found: LoggedTransaction | undefined;
    for (const { bytes, zxid } of entriesOf(last)) found = { zxid, bytes: Buffer.from(bytes) };
    return found;
  }

  /** Adds a full copy, the chunks of a snapshot file. Returns its path. */
  async addSnapshot(chunks: AsyncIterable<Buffer>, zxid: Zxid): Promise<string> {
    const path = join(this.#directory, `snapshot.${zxid.toString(16)}`);
    await writeBackupFile(path, chunks);
    return path;
  }

  /** Adds transactions as one new file, or none if there are no transactions. They are durable when it resolves. */
  async addTransactions(transactions: readonly LoggedTransaction[]): Promise<void> {
    if (transactions.length === 0) return;
    const log = FileTransactionLog.open({
      directory: this.#directory,
      appliedZxid: (transactions[0]!.zxid - 1) as Zxid,
      logger: this.#logger,
      // Each sync begins a new file.
      segmentBytesMax: 0,
    });
    try {
      for (const { bytes, zxid } of transactions) log.append(zxid, bytes);
      await syncLog(log);
    } finally {
      log.close();
    }
  }
}

/** Writes a file that only its owner may read. It gets its name when it is complete and durable. */
export async function writeBackupFile(path: string, chunks: AsyncIterable<Buffer>): Promise<void> {
  const draft = `${path}.draft`;
  rmSync(draft, { force: true });
  try {
    await pipeline(chunks, createWriteStream(draft, { flags: 'wx', mode: 0o600 }));
    await syncFileAside(draft);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
  renameDurably(draft, path);
}
