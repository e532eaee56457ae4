import { formatZxid, type Logger, type Zxid } from '@corral/primitives';
import { syncDirectory, syncFile } from '../file-system.js';
import { FILE_HEADER_BYTES } from './entry-format.js';
import type { EntryIndex, EntryMark } from './entry-index.js';
import { LogDamagedError } from './errors.js';
import { isUnsynced, type SyncedEnd } from './recovery-point.js';
import { SegmentReader, type SegmentStep } from './segment-reader.js';
import { listSegments, removeSegment, type Segment, segmentIndexOf, truncateSegment } from './segments.js';

export interface RecoveredLog {
  readonly segments: Segment[];
  readonly lastZxid: Zxid;
  /** Where the entries of the last segment end; zeros may follow. */
  readonly endOffset: number;
}

export interface Recovery {
  readonly directory: string;
  /** The newest transaction in the tree. */
  readonly appliedZxid: Zxid;
  /** The position of an entry that the tree contains, if one is known. */
  readonly checkpoint: EntryMark | undefined;
  /** How far the log is known to be synced; undefined if all of it is. */
  readonly synced: SyncedEnd | undefined;
  /** Receives the positions of entries. */
  readonly index: EntryIndex;
  readonly logger: Logger;
}

/**
 * Repairs the log after a crash. Entries that the tree contains are skipped up to the checkpoint; without one, reading starts
 * with the segment that contains `appliedZxid`.
 * @throws LogDamagedError if there is damage that a crash does not explain.
 */
export function recoverLog(recovery: Recovery): RecoveredLog {
  const { directory } = recovery;
  const segments = listSegments(directory);
  removeWithoutHeader(segments, recovery);
  let lastZxid = 0 as Zxid;
  let endOffset = 0;
  for (let position = segmentIndexOf(segments, recovery.appliedZxid); position < segments.length; position++) {
    const isLast = position === segments.length - 1;
    const before = lastZxid;
    ({ lastZxid, endOffset } = recoverSegment(recovery, segments[position]!, isLast, before));
  }
  if (segments.length > 0 && endOffset === FILE_HEADER_BYTES) {
    // Its first batch was torn. The next batch may have another zxid, so the file is removed.
    removeSegment(segments.pop()!);
    endOffset = segments.length === 0 ? 0 : endOfSegment(segments.at(-1)!);
  }
  if (segments.length > 0) {
    // After `kill -9` entries may exist in the page cache only. They are synced before they count.
    syncFile(segments.at(-1)!.path);
    syncDirectory(directory);
  }
  return { segments, lastZxid, endOffset };
}

/** Where the entries of an intact segment end. */
function endOfSegment(segment: Segment): number {
  const reader = new SegmentReader(segment.path);
  try {
    while (reader.next() === 'entry');
    return reader.offset;
  } finally {
    reader.close();
  }
}

/** Removes a last segment whose header never became durable: nothing in it was acknowledged. */
function removeWithoutHeader(segments: Segment[], { synced, logger }: Recovery): void {
  const last = segments.at(-1);
  if (last === undefined) return;
  const reader = new SegmentReader(last.path);
  const header = reader.checkHeader();
  const isLost = header === 'torn' || (isUnsynced(synced, last, 0) && reader.isZero(0, FILE_HEADER_BYTES));
  const { sizeBytes } = reader;
  reader.close();
  if (!isLost) return;
  segments.pop();
  removeSegment(last);
  logger('warn', 'removed log file without a header, which a crash has left', { file: last.path, sizeBytes });
}

function recoverSegment(
  recovery: Recovery,
  segment: Segment,
  isLast: boolean,
  before: Zxid,
): { lastZxid: Zxid; endOffset: number } {
  const { index, logger } = recovery;
  const reader = new SegmentReader(segment.path);
  try {
    if (reader.checkHeader() !== 'good') {
      throw new LogDamagedError(segment.path, 0, reader.problem || 'a file header that is missing');
    }
    let lastZxid = before;
    seekCheckpoint(reader, recovery, segment);
    let step = reader.next();
    while (step === 'entry') {
      if (reader.zxid <= lastZxid) {
        const order = `${formatZxid(reader.zxid)} follows ${formatZxid(lastZxid)}, but zxids only go up`;
        throw new LogDamagedError(segment.path, reader.offset, order);
      }
      lastZxid = reader.zxid;
      index.note(lastZxid, segment.firstZxid, reader.offset);
      step = reader.next();
    }
    const endOffset = reader.offset;
    // The tree contains synced entries only, also if the recovery point is too old to know them.
    const synced = lastZxid < recovery.appliedZxid ? undefined : recovery.synced;
    const problem = tornEndOf(reader, { segment, step, lastZxid }, synced);
    if (problem === undefined) return { lastZxid, endOffset };
    if (!isLast) throw new LogDamagedError(segment.path, endOffset, `${problem}, and newer log files follow`);
    truncateSegment(segment, endOffset);
    logger('warn', 'truncated torn entry at the end of the transaction log', {
      file: segment.path,
      offset: endOffset,
      truncatedBytes: reader.sizeBytes - endOffset,
      problem,
      lastZxid: formatZxid(lastZxid),
    });
    return { lastZxid, endOffset };
  } finally {
    reader.close();
  }
}

/** Moves to the entry of the checkpoint, if it is in this segment, valid, and not newer than the tree. */
function seekCheckpoint(reader: SegmentReader, { checkpoint, appliedZxid }: Recovery, segment: Segment): void {
  if (checkpoint?.segmentZxid !== segment.firstZxid || checkpoint.zxid > appliedZxid) return;
  reader.seek(checkpoint.offset);
  const isThere = reader.next() === 'entry' && reader.zxid === checkpoint.zxid;
  reader.seek(isThere ? checkpoint.offset : FILE_HEADER_BYTES);
}

/**
 * Removes all entries after `zxid`, durably: the newest file first, so that a crash in between leaves no gap. Removes deleted files from `segments`.
 * Returns the new end of the log.
 */
export function truncateSegments(segments: Segment[], zxid: Zxid): { lastZxid: Zxid; endOffset: number } {
  while (segments.length > 0) {
    const segment = segments.at(-1)!;
    if (segment.firstZxid <= zxid) {
      const kept = removeEntries(segment, zxid);
      if (kept.endOffset > FILE_HEADER_BYTES) return kept;
    }
    removeSegment(segment);
    segments.pop();
  }
  return { lastZxid: 0 as Zxid, endOffset: 0 };
}

function removeEntries(segment: Segment, zxid: Zxid): { lastZxid: Zxid; endOffset: number } {
  const reader = new SegmentReader(segment.path);
  try {
    let lastZxid = 0 as Zxid;
    let step = reader.next();
    while (step === 'entry' && reader.zxid <= zxid) {
      lastZxid = reader.zxid;
      step = reader.next();
    }
    if (step === 'bad') throw new LogDamagedError(segment.path, reader.offset, reader.problem);
    // Also if nothing is removed: the remaining entries may not be durable yet.
    truncateSegment(segment, reader.offset);
    return { lastZxid, endOffset: reader.offset };
  } finally {
    reader.close();
  }
}

/** Where the valid entries of a segment end. */
interface SegmentEnd {
  readonly segment: Segment;
  /** What the reader has found there. */
  readonly step: SegmentStep;
  /** The last valid entry. */
  readonly lastZxid: Zxid;
}

/**
 * What a crash has left behind the last valid entry, as part of a sentence; undefined if only padding follows.
 * @throws LogDamagedError if valid entries follow that may have been acknowledged
 */
export function tornEndOf(
  reader: SegmentReader,
  { segment, step, lastZxid }: SegmentEnd,
  synced: SyncedEnd | undefined,
): string | undefined {
  const { offset } = reader;
  if (step === 'end' && reader.restIsZero(offset)) return undefined;
  const problem = step === 'end' ? 'zeros where an entry should be' : reader.problem;
  const next = reader.findEntry(offset + 1, lastZxid);
  // One batch is synced at a time, so all that follows an unsynced gap is unsynced too.
  if (next === undefined || isUnsynced(synced, segment, offset)) return problem;
  throw new LogDamagedError(segment.path, offset, `${problem}, and a good entry follows at byte ${String(next)}`);
}
