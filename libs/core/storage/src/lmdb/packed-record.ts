import { ownershipOf } from '@corral/model';
import { NO_SESSION, readInt32, readLong, type SessionId, writeInt32, writeLong } from '@corral/primitives';
import {
  type NewRecord,
  newRecord,
  RecordLayout,
  STAT_SIZE_BYTES,
  statOffset,
  writeOwner,
  type ZnodeRecord,
} from '@corral/znode';
import { allocate } from '../allocate.js';

// Records are packed with the varints of this section: seven bits per byte, lowest first; the top bit marks continuation.
// Zxids and times are too long for shifts, which hold 31 bits; a double holds 53.

const MORE = 0x80;
/** What four bytes hold. */
const FOUR_BYTES = 0x1000_0000;

/** Writes an integer from 0 to 2^53 - 1. Returns the end. */
export function writeVarint(target: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  if (rest > 0x7fff_ffff) {
    rest = Math.floor(value / FOUR_BYTES);
    const low = value - rest * FOUR_BYTES;
    target[at] = low | MORE;
    target[at + 1] = (low >>> 7) | MORE;
    target[at + 2] = (low >>> 14) | MORE;
    target[at + 3] = (low >>> 21) | MORE;
    at += 4;
  }
  while (rest >= MORE) {
    target[at++] = (rest & 0x7f) | MORE;
    rest >>>= 7;
  }
  target[at++] = rest;
  return at;
}

/** Writes a signed integer from -2^52 to 2^52 - 1. */
export function writeSignedVarint(target: Uint8Array, start: number, value: number): number {
  return writeVarint(target, start, value < 0 ? -2 * value - 1 : 2 * value);
}

/** Reads varints in order. The object is reused. */
export class VarintReader {
  #bytes: Uint8Array = new Uint8Array(0);
  /** The offset of the next byte. */
  at = 0;

  reset(bytes: Uint8Array, at: number): this {
    this.#bytes = bytes;
    this.at = at;
    return this;
  }

  unsigned(): number {
    let value = 0;
    for (let unit = 1; ; unit *= MORE) {
      const byte = this.#bytes[this.at++]!;
      // Behind the end there is no byte either.
      if (!(byte >= MORE)) return value + byte * unit;
      value += (byte - MORE) * unit;
    }
  }

  signed(): number {
    const value = this.unsigned();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }
}

const { CREATES_OFFSET, OWNER_OFFSET, LENGTH_OFFSET, DATA_OFFSET } = RecordLayout;
const { CZXID, MZXID, CTIME, MTIME, VERSION, CVERSION, AVERSION } = RecordLayout;
const { VISIBLE_OWNER, DATA_LENGTH, NUM_CHILDREN, PZXID: PZXID_AT } = RecordLayout;
const OWNER_BYTES = 8;

/**
 * The compact form of a record in the tree's file. In memory a record has 84 bytes beside data and ACL (see znode's record.ts), most of
 * them zero or redundant. On disk they take about a dozen:
 *
 *     byte      flags                            the top bit is always set; each other bit marks a field that is present
 *     varints   czxid, ctime
 *     signed    creates, cversion, numChildren   CHILDREN: one of them is not 0
 *     8 bytes   owner                            OWNER: it is not 0; VISIBLE: the stat shows it too
 *     signed    mzxid, mtime, version            CHANGED: one of them is not as at the creation; zxid and time as differences
 *     signed    pzxid                            PZXID: as a difference to czxid, which is not 0
 *     signed    aversion, then data length       ACL: there is an ACL, or aversion is not 0
 *     bytes     data                             NULL_DATA: null, not just empty
 *     rest      acl
 *
 * A value without the top bit is an unpacked record: those of the first format, and those with numbers from 2^52 up.
 */
const PACKED = 0x80;
const CHILDREN = 0x01;
const OWNER = 0x02;
const VISIBLE = 0x04;
const NULL_DATA = 0x08;
const CHANGED = 0x10;
const PZXID = 0x20;
const ACL = 0x40;

/** Upper halves of the numbers that can be packed are below this. */
const UPPER_MAX = 0x10_0000;

/** Numbers from here on are not packed. */
const PACKABLE_MAX = UPPER_MAX * 2 ** 32;

const reader = new VarintReader();

/** The most that `packNewRecord` writes. */
export function newRecordBytesMax({ data, acl }: NewRecord): number {
  return DATA_OFFSET + STAT_SIZE_BYTES + acl.length + (data === null ? 0 : data.length);
}

/** Packs the record of a new znode without building it. The bytes are those of `packRecord`. */
export function packNewRecord(znode: NewRecord, target: Uint8Array, start: number): number {
  const { data, acl, zxid, timeMs, owner } = znode;
  if (zxid >= PACKABLE_MAX || timeMs < 0 || timeMs >= PACKABLE_MAX) {
    return packRecord(newRecord(znode, allocate), target, start);
  }
  const aclMark = acl.length > 0 ? ACL : 0;
  target[start] = PACKED | ownerMarks(owner) | aclMark | (data === null ? NULL_DATA : 0);
  let at = writeVarint(target, writeVarint(target, start + 1, zxid), timeMs);
  if (owner !== NO_SESSION) {
    writeOwner(target, at, owner);
    at += OWNER_BYTES;
  }
  if (aclMark !== 0) at = writeVarint(target, writeSignedVarint(target, at, 0), data === null ? 0 : data.length);
  if (data !== null) {
    target.set(data, at);
    at += data.length;
  }
  if (aclMark !== 0) target.set(acl, at);
  return at + acl.length;
}

function ownerMarks(owner: SessionId): number {
  if (owner === NO_SESSION) return 0;
  return ownershipOf(owner).kind === 'ephemeral' ? OWNER | VISIBLE : OWNER;
}

/**
 * Packs a record into `target` at `start` and returns the end. The result is never longer than the record. `length` is given if the record
 * is only the beginning of its buffer.
 */
export function packRecord(record: ZnodeRecord, target: Uint8Array, start: number, length = record.length): number {
  const stat = statOffset(record);
  if (!isPackable(record, stat)) {
    target.set(record.subarray(0, length), start);
    return start + length;
  }
  const marks = marksOf(record, stat, length);
  target[start] = marks;
  let at = packStat(record, stat, marks, target, start + 1);
  const aclAt = stat + STAT_SIZE_BYTES;
  if ((marks & ACL) !== 0) {
    at = writeSignedVarint(target, at, readInt32(record, stat + AVERSION));
    at = writeVarint(target, at, stat - DATA_OFFSET);
  }
  if (stat > DATA_OFFSET) target.set(record.subarray(DATA_OFFSET, stat), at);
  at += stat - DATA_OFFSET;
  if (length > aclAt) target.set(record.subarray(aclAt, length), at);
  return at + length - aclAt;
}

/** All zxids and times are from 0 to 2^52, so that their differences, doubled, are exact. */
function isPackable(record: ZnodeRecord, stat: number): boolean {
  for (let at = stat; at < stat + VERSION; at += 8) if (readInt32(record, at) >>> 0 >= UPPER_MAX) return false;
  return readInt32(record, stat + PZXID_AT) >>> 0 < UPPER_MAX;
}

function marksOf(record: ZnodeRecord, stat: number, length: number): number {
  let marks = PACKED;
  const children = readInt32(record, CREATES_OFFSET) | readInt32(record, stat + CVERSION);
  if ((children | readInt32(record, stat + NUM_CHILDREN)) !== 0) marks |= CHILDREN;
  if (!isZeroLong(record, OWNER_OFFSET)) marks |= OWNER;
  if (!isZeroLong(record, stat + VISIBLE_OWNER)) marks |= VISIBLE;
  if (readInt32(record, LENGTH_OFFSET) < 0) marks |= NULL_DATA;
  const isAsCreated =
    isSameLong(record, stat + MZXID, stat + CZXID) &&
    isSameLong(record, stat + MTIME, stat + CTIME) &&
    readInt32(record, stat + VERSION) === 0;
  if (!isAsCreated) marks |= CHANGED;
  if (!isSameLong(record, stat + PZXID_AT, stat + CZXID)) marks |= PZXID;
  if (length > stat + STAT_SIZE_BYTES || readInt32(record, stat + AVERSION) !== 0) marks |= ACL;
  return marks;
}

/** Writes what the marks say up to the data. */
function packStat(record: ZnodeRecord, stat: number, marks: number, target: Uint8Array, start: number): number {
  const czxid = readLong(record, stat + CZXID);
  const ctime = readLong(record, stat + CTIME);
  let at = writeVarint(target, writeVarint(target, start, czxid), ctime);
  if ((marks & CHILDREN) !== 0) {
    at = writeSignedVarint(target, at, readInt32(record, CREATES_OFFSET));
    at = writeSignedVarint(target, at, readInt32(record, stat + CVERSION));
    at = writeSignedVarint(target, at, readInt32(record, stat + NUM_CHILDREN));
  }
  if ((marks & OWNER) !== 0) {
    for (let index = 0; index < OWNER_BYTES; index++) target[at++] = record[OWNER_OFFSET + index]!;
  }
  if ((marks & CHANGED) !== 0) {
    at = writeSignedVarint(target, at, readLong(record, stat + MZXID) - czxid);
    at = writeSignedVarint(target, at, readLong(record, stat + MTIME) - ctime);
    at = writeSignedVarint(target, at, readInt32(record, stat + VERSION));
  }
  if ((marks & PZXID) !== 0) at = writeSignedVarint(target, at, readLong(record, stat + PZXID_AT) - czxid);
  return at;
}

/** Whether a value has an ACL; without one the znode is open to all. */
export function hasAcl(found: Uint8Array, start: number, end: number): boolean {
  if ((found[start]! & PACKED) !== 0) return (found[start]! & ACL) !== 0;
  return partsOfPlain(found, start).aclStart < end;
}

/** The size of the data in a value. */
export function dataBytesOf(found: Uint8Array, start: number, end: number): number {
  const { dataEnd, dataStart } = unpackParts(found, start, end);
  return dataEnd - dataStart;
}

/** Copies a value to a new record. The value is the part of `found` from `start` to `end`. */
export function unpackRecord(found: Uint8Array, start: number, end = found.length): ZnodeRecord {
  if ((found[start]! & PACKED) === 0) return copyOf(found, start, end);
  const { stat, dataStart, dataEnd } = unpackParts(found, start, end);
  const dataLength = dataEnd - dataStart;
  const record = Buffer.allocUnsafe(scratch.length + end - dataStart);
  record.set(scratchHead, 0);
  record.set(view(found, dataStart, dataEnd), DATA_OFFSET);
  record.set(stat, DATA_OFFSET + dataLength);
  if (dataEnd < end) record.set(view(found, dataEnd, end), DATA_OFFSET + dataLength + STAT_SIZE_BYTES);
  return record;
}

/** The parts of a record, reused by the next call. Data and ACL are views. */
export interface RecordParts {
  /** Children ever created, owner, length of the data: what stands before the data in a record. */
  readonly head: Uint8Array;
  /** As in a reply. */
  readonly stat: Uint8Array;
  dataStart: number;
  dataEnd: number;
  /** The ACL ends with the value. */
  aclStart: number;
}

/** The parts of a value, packed or not, which is the bytes of `found` from `start` to `end`. */
export function unpackParts(found: Uint8Array, start: number, end: number): RecordParts {
  const marks = found[start]!;
  if ((marks & PACKED) === 0) return partsOfPlain(found, start);
  unpackStat(marks, reader.reset(found, start + 1), found);
  const aversion = (marks & ACL) === 0 ? 0 : reader.signed();
  writeInt32(scratchStat, AVERSION, aversion);
  const dataLength = (marks & ACL) === 0 ? end - reader.at : reader.unsigned();
  writeInt32(scratchStat, DATA_LENGTH, dataLength);
  writeInt32(scratch, LENGTH_OFFSET, (marks & NULL_DATA) === 0 ? dataLength : -1);
  parts.dataStart = reader.at;
  parts.dataEnd = reader.at + dataLength;
  parts.aclStart = parts.dataEnd;
  return parts;
}

/** The parts of a record that is not packed. */
function partsOfPlain(found: Uint8Array, start: number): RecordParts {
  const dataLength = readInt32(found, start + LENGTH_OFFSET);
  parts.dataStart = start + DATA_OFFSET;
  parts.dataEnd = parts.dataStart + Math.max(dataLength, 0);
  scratchHead.set(view(found, start, parts.dataStart));
  scratchStat.set(view(found, parts.dataEnd, parts.dataEnd + STAT_SIZE_BYTES));
  parts.aclStart = parts.dataEnd + STAT_SIZE_BYTES;
  return parts;
}

/** A record without data, in which the fields are put together before it is known how long the record will be. */
const scratch = new Uint8Array(DATA_OFFSET + STAT_SIZE_BYTES);
const scratchHead = scratch.subarray(0, DATA_OFFSET);
const scratchStat = scratch.subarray(DATA_OFFSET);
const parts: RecordParts = { head: scratchHead, stat: scratchStat, dataStart: 0, dataEnd: 0, aclStart: 0 };

function unpackStat(marks: number, from: VarintReader, found: Uint8Array): void {
  scratch.fill(0);
  const czxid = from.unsigned();
  const ctime = from.unsigned();
  writeLong(scratch, DATA_OFFSET + CZXID, czxid);
  writeLong(scratch, DATA_OFFSET + CTIME, ctime);
  if ((marks & CHILDREN) !== 0) {
    writeInt32(scratch, CREATES_OFFSET, from.signed());
    writeInt32(scratch, DATA_OFFSET + CVERSION, from.signed());
    writeInt32(scratch, DATA_OFFSET + NUM_CHILDREN, from.signed());
  }
  if ((marks & OWNER) !== 0) {
    const owner = view(found, from.at, from.at + OWNER_BYTES);
    scratch.set(owner, OWNER_OFFSET);
    if ((marks & VISIBLE) !== 0) scratch.set(owner, DATA_OFFSET + VISIBLE_OWNER);
    from.at += OWNER_BYTES;
  }
  const isChanged = (marks & CHANGED) !== 0;
  writeLong(scratch, DATA_OFFSET + MZXID, isChanged ? czxid + from.signed() : czxid);
  writeLong(scratch, DATA_OFFSET + MTIME, isChanged ? ctime + from.signed() : ctime);
  if (isChanged) writeInt32(scratch, DATA_OFFSET + VERSION, from.signed());
  writeLong(scratch, DATA_OFFSET + PZXID_AT, (marks & PZXID) === 0 ? czxid : czxid + from.signed());
}

function copyOf(found: Uint8Array, start: number, end: number): Buffer {
  const copy = Buffer.allocUnsafe(end - start);
  copy.set(view(found, start, end));
  return copy;
}

/** Not `subarray`: LMDB changes the length of its buffer, which `subarray` ignores. */
function view(found: Uint8Array, start: number, end: number): Uint8Array {
  return new Uint8Array(found.buffer, found.byteOffset + start, end - start);
}

function isZeroLong(bytes: Uint8Array, at: number): boolean {
  return readInt32(bytes, at) === 0 && readInt32(bytes, at + 4) === 0;
}

function isSameLong(bytes: Uint8Array, at: number, other: number): boolean {
  return readInt32(bytes, at) === readInt32(bytes, other) && readInt32(bytes, at + 4) === readInt32(bytes, other + 4);
}
