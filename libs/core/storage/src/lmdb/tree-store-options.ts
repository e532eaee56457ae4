import type { Logger } from '@corral/primitives';
import type { OpenMode } from './environment.js';
import type { TreeFileDamagedError, TreeStoreFailedError } from './errors.js';
import type { writeChanges } from './flush.js';

export interface LmdbTreeStoreOptions {
  /** The LMDB file; created if it is missing. */
  readonly file: string;
  readonly logger?: Logger;
  /** `durable` by default. */
  readonly mode?: OpenMode;
  /** Memory for recently used records. */
  readonly cacheBytesMax?: number;
  /** A flush begins when this many records have changed, … */
  readonly dirtyRecordsMax?: number;
  /** … when the changed records take this much memory, … */
  readonly dirtyBytesMax?: number;
  /** … or when this many transactions are in memory only. A restart after a crash replays them. */
  readonly unflushedTransactionsMax?: number;
  /** Called after each flush. The log may then be purged up to `flushedZxid`. */
  readonly onFlushed?: (durationMs: number, records: number) => void;
  /** Called after each flush with the age of the oldest read transaction, or 0. The file grows for as long as one stays open. */
  readonly onReaderAge?: (ageMs: number) => void;
  /** Called once, when a flush has failed. Reads still work; the owner must reject writes. */
  readonly onFailed?: (error: TreeStoreFailedError) => void;
  /** Called once, when a read or `scrub` finds damage, before it throws. Nothing is flushed afterwards; the owner must stop serving. */
  readonly onDamaged?: (error: TreeFileDamagedError) => void;
  /** For tests: a disk that fails. */
  readonly writeChanges?: typeof writeChanges;
}

export const CACHE_BYTES_MAX = 24 * 1024 * 1024;
export const DIRTY_RECORDS_MAX = 8_192;
export const DIRTY_BYTES_MAX = 4 * 1024 * 1024;
/** The transactions of a tenth of a second under load. A restart replays them in about 60 ms. */
export const UNFLUSHED_TRANSACTIONS_MAX = 49_152;
/**
 * The disk does not keep up when the changes during one flush exceed the limits this many times. The next flush copies them all at once, at 0.7 µs a
 * record, so this also bounds the longest pause of the event loop.
 */
export const BEHIND_FACTOR = 3;
