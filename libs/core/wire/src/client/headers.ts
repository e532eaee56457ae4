/** The headers of a request and of a reply. */
import type { RecordReader } from '../record-reader.js';
import type { RecordWriter } from '../record-writer.js';

/** The header of every request except the first. The hot path reads the two fields directly. */
export interface RequestHeader {
  /** The client's number of the request; see `Xid` for reserved ones. */
  readonly xid: number;
  /** An `OpCode`, or an arbitrary number from a faulty client. */
  readonly type: number;
}

/** Reserved xids. */
export const Xid = { watcherEvent: -1, ping: -2, auth: -4, sasl: -5, setWatches: -8 } as const;

export function readRequestHeader(reader: RecordReader): RequestHeader {
  return { xid: reader.readInt(), type: reader.readInt() };
}

export function writeRequestHeader(writer: RecordWriter, header: RequestHeader): void {
  writer.writeInt(header.xid);
  writer.writeInt(header.type);
}

/** The header of every reply except the first. A body follows only if `err` is 0. */
export interface ReplyHeader {
  readonly xid: number;
  /**
   * The newest transaction that the member has applied. In a watch event, it is the transaction that triggered the event, or -1. Before
   * ZooKeeper 3.9, watch events always have -1.
   */
  readonly zxid: number;
  /** An `ErrorCode`. */
  readonly err: number;
}

export function readReplyHeader(reader: RecordReader): ReplyHeader {
  return { xid: reader.readInt(), zxid: reader.readLong(), err: reader.readInt() };
}

/** Takes the fields as arguments, to save an allocation per reply. */
export function writeReplyHeader(writer: RecordWriter, xid: number, zxid: number, err: number): void {
  writer.writeInt(xid);
  writer.writeLong(zxid);
  writer.writeInt(err);
}
