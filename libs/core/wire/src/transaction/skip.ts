/**
 * A log has no gaps within an epoch, with one exception: a standalone server skips zxids when it starts. It then logs a transaction that
 * changes nothing, and that names the one before it, so that a reader can still tell a skip from lost transactions.
 */
import { ErrorCode, OpCode } from '@corral/model';
import { counterOf, epochOf, NO_SESSION, type Zxid } from '@corral/primitives';
import type { RecordWriter } from '../record-writer.js';
import { writeTransaction } from './transaction.js';

const CXID_OFFSET = 8;
const TYPE_OFFSET = 28;

/** Writes the transaction with which the history continues at `zxid` after `last`. */
export function writeSkip(writer: RecordWriter, last: Zxid, zxid: Zxid, timeMs: number): void {
  const header = { sessionId: NO_SESSION, cxid: counterOf(last) | 0, zxid, timeMs };
  writeTransaction(writer, header, { type: OpCode.error, code: ErrorCode.sessionExpired });
}

/** Whether nothing is missing between the transaction `last` and this one. */
export function isNextTransaction(
  last: Zxid,
  { bytes, zxid }: { readonly zxid: Zxid; readonly bytes: Uint8Array },
): boolean {
  const startsEpoch = counterOf(zxid) === 1 && epochOf(zxid) > epochOf(last);
  if (zxid === last + 1 || startsEpoch) return true;
  if (bytes.length < TYPE_OFFSET + 4) return false;
  const header = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const isSkip = header.getBigInt64(0) === NO_SESSION && header.getInt32(TYPE_OFFSET) === OpCode.error;
  return isSkip && header.getUint32(CXID_OFFSET) === counterOf(last);
}
