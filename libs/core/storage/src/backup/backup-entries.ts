import { formatZxid, type Zxid } from '@corral/primitives';
import { isNextTransaction } from '@corral/wire';
import { timeOfPayload } from '../log/entry-format.js';
import { SegmentReader } from '../log/segment-reader.js';
import { type Segment, segmentIndexOf } from '../log/segments.js';
import { BackupDamagedError, BackupIncompleteError } from './errors.js';

/** A transaction in a backup. The bytes are valid until the next one is read. */
export interface BackupEntry {
  readonly zxid: Zxid;
  readonly timeMs: number;
  readonly bytes: Buffer;
}

/**
 * The transactions after a zxid. A backup is complete or it is refused: nothing is skipped.
 * @throws BackupDamagedError with file and byte, BackupIncompleteError if transactions are missing.
 */
export function* backupEntries(logs: readonly Segment[], after: Zxid): Iterable<BackupEntry> {
  let last = after;
  for (const log of logs.slice(segmentIndexOf(logs, (after + 1) as Zxid))) {
    for (const entry of entriesOf(log)) {
      if (entry.zxid <= last) continue;
      if (!isNextTransaction(last, entry)) {
        throw new BackupIncompleteError(
          `${log.path} goes on with ${formatZxid(entry.zxid)}, and the transactions since ${formatZxid(last)} are missing: add the log file that has them`,
        );
      }
      last = entry.zxid;
      yield entry;
    }
  }
}

/** All transactions of one file. @throws BackupDamagedError */
export function* entriesOf({ path }: Segment): Iterable<BackupEntry> {
  const reader = new SegmentReader(path);
  try {
    if (reader.checkHeader() !== 'good') {
      throw new BackupDamagedError(path, 0, reader.problem || 'an incomplete file header');
    }
    let step = reader.next();
    for (; step === 'entry'; step = reader.next()) {
      const { payload, zxid } = reader;
      yield { zxid, timeMs: timeOfPayload(payload), bytes: payload };
    }
    if (step === 'bad') throw new BackupDamagedError(path, reader.offset, reader.problem);
    if (!reader.restIsZero(reader.offset)) {
      throw new BackupDamagedError(path, reader.offset, 'zeros where a transaction should be');
    }
  } finally {
    reader.close();
  }
}
