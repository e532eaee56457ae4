import {
  type Change,
  type CloseSessionChange,
  type MultiChange,
  type NodeChange,
  OpCode,
  type Transaction,
  type TransactionHeader,
} from '@corral/model';
import type { SessionId, Zxid } from '@corral/primitives';
import { MalformedRecordError } from '../errors.js';
import type { RecordReader } from '../record-reader.js';
import type { RecordWriter } from '../record-writer.js';
import { TRANSACTION_DIGEST_SIZE_BYTES, TRANSACTION_DIGEST_VERSION } from './digest.js';
import { readNodeChange, writeNodeChange } from './node-change.js';

/**
 * A transaction as in ZooKeeper's log and in PROPOSAL: session, cxid, zxid, time and type, then the record.
 * Writing a create, setData or delete allocates nothing.
 */
export function writeTransaction(writer: RecordWriter, header: TransactionHeader, change: Change): void {
  writer.writeLongBig(header.sessionId);
  writer.writeInt(header.cxid);
  writer.writeLong(header.zxid);
  writer.writeLong(header.timeMs);
  writer.writeInt(change.type);
  switch (change.type) {
    case OpCode.multi:
      return writeMultiChange(writer, change);
    case OpCode.createSession:
      return writer.writeInt(change.timeoutMs);
    case OpCode.closeSession:
      return writeCloseSessionChange(writer, change);
    default:
      return writeNodeChange(writer, change);
  }
}

/** Reads a transaction that fills its buffer. Its byte fields are views. */
export function readTransaction(reader: RecordReader): Transaction {
  const sessionId = reader.readLongBig() as SessionId;
  const cxid = reader.readInt();
  const zxid = reader.readLong() as Zxid;
  const timeMs = reader.readLong();
  const at = reader.offset;
  const change = readChange(reader, reader.readInt(), at);
  if (reader.remaining === TRANSACTION_DIGEST_SIZE_BYTES) reader.offset = reader.end;
  return { header: { sessionId, cxid, zxid, timeMs }, change };
}

function readChange(reader: RecordReader, type: number, at: number): Change {
  switch (type) {
    case OpCode.multi:
      return readMultiChange(reader);
    case OpCode.createSession:
      return { type, timeoutMs: reader.readInt() };
    case OpCode.closeSession:
      return readCloseSessionChange(reader);
    default:
      return readNodeChange(reader, type, at);
  }
}

/** A list of changes, each with its type and its record in a buffer of its own. */
function writeMultiChange(writer: RecordWriter, change: MultiChange): void {
  writer.writeInt(change.changes.length);
  for (const nested of change.changes) {
    writer.writeInt(nested.type);
    const at = writer.beginFrame();
    writeNodeChange(writer, nested);
    writer.endFrame(at);
  }
}

function readMultiChange(reader: RecordReader): MultiChange {
  const count = reader.readInt();
  const changes: NodeChange[] = [];
  for (let index = 0; index < count; index += 1) changes.push(readNested(reader));
  return { type: OpCode.multi, changes };
}

function readNested(reader: RecordReader): NodeChange {
  const at = reader.offset;
  const type = reader.readInt();
  const length = reader.readInt();
  const outerEnd = reader.end;
  const end = reader.offset + length;
  if (length < 0 || end > outerEnd) {
    throw new MalformedRecordError(
      'length of a nested transaction',
      at + 4,
      `0 to ${String(outerEnd - reader.offset)}`,
    );
  }
  reader.end = end;
  const change = readNodeChange(reader, type, at);
  reader.offset = end;
  reader.end = outerEnd;
  return change;
}

/** The paths of the session's ephemerals; nothing if they are unknown. */
function writeCloseSessionChange(writer: RecordWriter, change: CloseSessionChange): void {
  if (change.paths !== null) writer.writeStrings(change.paths);
}

/** Members before 3.6, and later ones with that setting, write no paths. The next bytes may then be the digest. */
function readCloseSessionChange(reader: RecordReader): CloseSessionChange {
  const hasPaths = reader.remaining > 0 && !isDigestOnly(reader);
  return { type: OpCode.closeSession, paths: hasPaths ? reader.readStrings() : null };
}

/** Decoded as paths these bytes would be two empty strings, which no session owns. */
function isDigestOnly(reader: RecordReader): boolean {
  if (reader.remaining !== TRANSACTION_DIGEST_SIZE_BYTES) return false;
  const at = reader.offset;
  const version = reader.readInt();
  reader.offset = at;
  return version === TRANSACTION_DIGEST_VERSION;
}
