import {
  assert,
  errorCodeOf,
  formatZxid,
  type Logger,
  messageOf,
  silentLogger,
  type Zxid,
  ZXID_ZERO,
} from '@corral/primitives';
import type { LogEntry, TransactionLog } from '@corral/zab';
import { readFileSync, unlink, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory, syncDirectory } from '../file-system.js';
import { type LogDisk, realDisk } from './disk.js';
import { ENTRY_FRAME_BYTES, ENTRY_HEADER_BYTES, segmentFileName, zxidOfPayload } from './entry-format.js';
import { EntryIndex, type EntryMark } from './entry-index.js';
import { LogDamagedError, LogFailedError } from './errors.js';
import { recoverLog, truncateSegments } from './recover.js';
import { readRecoveryPoint, RecoveryPoint, type SyncedEnd } from './recovery-point.js';
import { SegmentReader } from './segment-reader.js';
import { BatchBuffer, SegmentWriter } from './segment-writer.js';
import { type Segment, segmentIndexOf } from './segments.js';
import { SyncThread } from './sync-thread.js';

export interface FileTransactionLogOptions {
  /** The directory of the `log.*` files; created if it is missing. */
  readonly directory: string;
  /** The newest transaction in the durable tree. Only newer ones are read at the start. */
  readonly appliedZxid: Zxid;
  readonly logger?: Logger;
  /** A new segment starts when one is longer than this. */
  readonly segmentBytesMax?: number;
  /** How many segments, the current one included, are never purged: they synchronize followers that lag. */
  readonly segmentsKept?: number;
  /** Replaced in tests. */
  readonly disk?: LogDisk;
}

/** Short, because the last ones are kept. Each new segment costs the sync of a directory. */
const SEGMENT_BYTES_MAX = 8 * 1024 * 1024;
const SEGMENTS_KEPT = 2;

type Done = (error: Error | undefined) => void;

/** The transaction log in ZooKeeper's file format: append-only segments with group commit. */
export class FileTransactionLog implements TransactionLog {
  readonly #directory: string;
  readonly #logger: Logger;
  readonly #disk: LogDisk;
  readonly #segmentBytesMax: number;
  readonly #segmentsKept: number;
  readonly #segments: Segment[];
  readonly #index = new EntryIndex();
  readonly #checkpoint: Checkpoint;
  readonly #recoveryPoint: RecoveryPoint;
  readonly #syncThread = new SyncThread();
  #writer: SegmentWriter | undefined;
  #lastZxid: Zxid;

  /** Entries appended since the last sync began. A sync writes them at once and then only waits, so one buffer is enough. */
  readonly #pending = new BatchBuffer();
  #syncDone: Done | undefined;
  #failure: LogFailedError | undefined;
  #closed = false;

  private constructor(options: FileTransactionLogOptions) {
    this.#directory = options.directory;
    this.#logger = options.logger ?? silentLogger;
    this.#disk = options.disk ?? realDisk;
    this.#segmentBytesMax = options.segmentBytesMax ?? SEGMENT_BYTES_MAX;
    this.#segmentsKept = options.segmentsKept ?? SEGMENTS_KEPT;
    makeDirectory(this.#directory);
    this.#checkpoint = new Checkpoint(this.#directory, this.#logger);
    const { segments, lastZxid, endOffset } = recoverLog({
      directory: this.#directory,
      appliedZxid: options.appliedZxid,
      checkpoint: this.#checkpoint.read(),
      synced: readRecoveryPoint(this.#directory),
      index: this.#index,
      logger: this.#logger,
    });
    this.#segments = segments;
    this.#lastZxid = lastZxid;
    const last = segments.at(-1);
    if (last !== undefined) this.#writer = SegmentWriter.reopen(this.#disk, last, endOffset);
    this.#recoveryPoint = new RecoveryPoint(this.#directory, this.#logger, this.#writtenEnd);
  }

  /**
   * Recovers and opens the log of a directory.
   * @throws LogDamagedError if it has damage that a crash does not explain.
   */
  static open(options: FileTransactionLogOptions): FileTransactionLog {
    return new FileTransactionLog(options);
  }

  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  /** The error after which the log rejects entries, if there was one. */
  get failure(): LogFailedError | undefined {
    return this.#failure;
  }

  /** The size of the entries that were appended since the last sync began. */
  get pendingBytes(): number {
    return this.#pending.lengthBytes;
  }

  append(zxid: Zxid, bytes: Uint8Array): void {
    if (this.#failure !== undefined) throw this.#failure;
    assert(zxid > this.#lastZxid, 'zxids in the log only go up');
    this.#pending.append(zxid, bytes);
    this.#lastZxid = zxid;
  }

  sync(done: Done, mayBlock = false): void {
    assert(this.#syncDone === undefined, 'the log syncs one batch at a time');
    assert(!this.#closed, 'a closed log does not sync');
    if (this.#failure !== undefined || this.#pending.isEmpty) {
      process.nextTick(done, this.#failure);
      return;
    }
    this.#syncDone = done;
    try {
      this.#write();
    } catch (error) {
      this.#fail('writing to', error);
      this.#pending.clear();
      this.#undoWrite();
      process.nextTick(() => this.#finishSync());
      return;
    }
    this.#writer!.sync(this.#onSynced, this.#syncThread.start(mayBlock));
  }

  read(after: Zxid): Iterable<LogEntry> {
    return readEntries({ segments: this.#segments, index: this.#index, pending: this.#pending }, after);
  }

  truncate(zxid: Zxid): void {
    if (this.#failure !== undefined) throw this.#failure;
    assert(this.#syncDone === undefined, 'the log is not truncated while it syncs');
    if (zxid >= this.#lastZxid) return;
    try {
      // Pending entries are written first, so that only files have to be truncated.
      if (!this.#pending.isEmpty) this.#write();
      this.#index.dropAfter(zxid);
      this.#writer?.close();
      this.#writer = undefined;
      const { lastZxid, endOffset } = truncateSegments(this.#segments, zxid);
      syncDirectory(this.#directory);
      const last = this.#segments.at(-1);
      if (last !== undefined) this.#writer = SegmentWriter.reopen(this.#disk, last, endOffset);
      this.#recoveryPoint.reset(this.#writtenEnd);
      this.#logger('info', 'truncated the transaction log', {
        to: formatZxid(zxid),
        from: formatZxid(this.#lastZxid),
        lastZxid: formatZxid(lastZxid),
      });
      this.#lastZxid = lastZxid;
    } catch (error) {
      throw this.#fail('truncating', error);
    }
  }

  purge(through: Zxid): void {
    this.#checkpoint.write(this.#index.atOrBefore(through));
    while (this.#segments.length > Math.max(this.#segmentsKept, 1) && this.#segments[1]!.firstZxid - 1 <= through) {
      const { path } = this.#segments.shift()!;
      unlink(path, (error) => {
        if (error !== null) {
          this.#logger('warn', 'failed to remove old log file', { file: path, error: error.message });
        }
      });
    }
    if (this.#segments.length > 0) this.#index.dropBefore(this.#segments[0]!.firstZxid);
  }

  /** Closes the log and drops unsynced entries. Must not be called during a sync. */
  close(): void {
    if (this.#closed) return;
    assert(this.#syncDone === undefined, 'the log is not closed while it syncs');
    this.#closed = true;
    this.#writer?.close();
    this.#recoveryPoint.close(this.#failure === undefined);
  }

  /** Where the written entries end. */
  get #writtenEnd(): SyncedEnd {
    const writer = this.#writer;
    return { segmentZxid: writer?.segment.firstZxid ?? ZXID_ZERO, offset: writer?.endOffset ?? 0 };
  }

  /** Writes the pending entries. */
  #write(): void {
    const batch = this.#pending;
    const writer = this.#writerFor(batch);
    const offset = writer.endOffset;
    writer.write(batch);
    this.#index.note(batch.firstZxid, writer.segment.firstZxid, offset);
    batch.clear();
  }

  /** The segment for the next batch: the current one, or a new one if it is full or missing. */
  #writerFor(batch: BatchBuffer): SegmentWriter {
    const current = this.#writer;
    if (current !== undefined && current.endOffset < this.#segmentBytesMax) return current;
    const segment = {
      path: join(this.#directory, segmentFileName(batch.firstZxid)),
      firstZxid: batch.firstZxid,
    };
    this.#writer = SegmentWriter.create(this.#disk, segment, this.#directory);
    this.#segments.push(segment);
    current?.close();
    return this.#writer;
  }

  #onSynced = (error: Error | null): void => {
    this.#syncThread.end();
    if (error === null) this.#recoveryPoint.advance(this.#writtenEnd);
    else this.#fail('syncing', error);
    this.#finishSync();
  };

  #finishSync(): void {
    const done = this.#syncDone!;
    this.#syncDone = undefined;
    done(this.#failure);
  }

  #fail(doing: string, cause: unknown): LogFailedError {
    const file = this.#writer?.segment.path ?? this.#directory;
    this.#failure = new LogFailedError(file, doing, cause);
    this.#logger('error', this.#failure.message, { file });
    return this.#failure;
  }

  #undoWrite(): void {
    try {
      this.#writer?.undoWrite();
    } catch (error) {
      const reason = messageOf(error);
      this.#logger('warn', 'failed to remove a failed write; the next start does', { error: reason });
    }
  }
}

/** What a log consists of. */
interface LogParts {
  readonly segments: readonly Segment[];
  readonly index: EntryIndex;
  /** Appended and not yet written. */
  readonly pending: BatchBuffer;
}

/**
 * The entries after a zxid, oldest first: from the files, then from memory.
 * @throws LogDamagedError at the first bytes that are neither an entry nor the end.
 */
function* readEntries({ segments, index, pending }: LogParts, after: Zxid): Iterable<LogEntry> {
  const mark = index.atOrBefore(after);
  // A copy, because a purge may go on meanwhile.
  for (const segment of segments.slice(segmentIndexOf(segments, (after + 1) as Zxid))) {
    const reader = new SegmentReader(segment.path);
    try {
      if (mark?.segmentZxid === segment.firstZxid) reader.seek(mark.offset);
      let step = reader.next();
      for (; step === 'entry'; step = reader.next()) {
        if (reader.zxid > after) yield { zxid: reader.zxid, bytes: reader.payload };
      }
      if (step === 'bad') throw new LogDamagedError(segment.path, reader.offset, reader.problem);
    } finally {
      reader.close();
    }
  }
  yield* readPending(pending, after);
}

function* readPending({ bytes, lengthBytes }: BatchBuffer, after: Zxid): Iterable<LogEntry> {
  for (let at = 0; at < lengthBytes;) {
    const payloadAt = at + ENTRY_HEADER_BYTES;
    const payloadEnd = payloadAt + bytes.readInt32BE(at + 8);
    const zxid = zxidOfPayload(bytes, payloadAt);
    if (zxid > after) yield { zxid, bytes: bytes.subarray(payloadAt, payloadEnd) };
    at = payloadEnd + (ENTRY_FRAME_BYTES - ENTRY_HEADER_BYTES);
  }
}

const FILE_NAME = 'checkpoint';

/**
 * A file beside the log with the position of an entry that the tree contains, so that a restart can skip everything before it. It is
 * only a hint: it is not synced, and is used only if exactly that entry is at that position.
 */
class Checkpoint {
  readonly #file: string;
  readonly #logger: Logger;
  #written: EntryMark | undefined;

  constructor(directory: string, logger: Logger) {
    this.#file = join(directory, FILE_NAME);
    this.#logger = logger;
  }

  /** The checkpoint of the last process, if it is valid. */
  read(): EntryMark | undefined {
    let text: string;
    try {
      text = readFileSync(this.#file, 'utf8');
    } catch (error) {
      if (errorCodeOf(error) === 'ENOENT') return undefined;
      throw error;
    }
    const numbers = /^zxid (\d+) in segment (\d+) at byte (\d+)\n$/u.exec(text)?.slice(1).map(Number);
    if (numbers?.every(Number.isSafeInteger) !== true) return undefined;
    const [zxid, segmentZxid, offset] = numbers as [Zxid, Zxid, number];
    return { zxid, segmentZxid, offset };
  }

  /** Stores a checkpoint unless it is unchanged. */
  write(mark: EntryMark | undefined): void {
    if (mark === undefined || mark === this.#written) return;
    this.#written = mark;
    const { zxid, segmentZxid, offset } = mark;
    const text = `zxid ${String(zxid)} in segment ${String(segmentZxid)} at byte ${String(offset)}\n`;
    try {
      writeFileSync(this.#file, text);
    } catch (error) {
      const cause = messageOf(error);
      this.#logger('warn', 'failed to write checkpoint', { file: this.#file, cause });
    }
  }
}
