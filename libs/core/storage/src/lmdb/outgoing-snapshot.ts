import type { Transaction } from 'lmdb';
import type { Acl } from '@corral/model';
import { assert, readInt32, type SessionId, sessionIdOf, type Zxid } from '@corral/primitives';
import {
  type ByteRange,
  decodeAcl,
  OPEN_ACL_KEY,
  RecordWriter,
  type SnapshotForm,
  writeSnapshotAcl,
  writeSnapshotCount,
  writeSnapshotEnd,
  writeSnapshotSession,
  writeSnapshotTreeEnd,
  writeSnapshotZnode,
} from '@corral/wire';
import { RecordLayout } from '@corral/znode';
import { persistedStatOf } from '../snapshot/persisted-stat.js';
import { type Environment, readState } from './environment.js';
import { longValueHeadBytes } from './flush.js';
import { hasAcl, type RecordParts, unpackParts } from './packed-record.js';
import { entriesOf } from './read-entries.js';
import { isLongKey, PATH_AT, ROOT_KEY_BYTES } from './tree-key.js';

/** The approximate size of a piece. */
const PIECE_BYTES = 64 * 1024;
/** Without bytes to send, the reader yields an empty piece after this many records. */
const RECORDS_PER_PIECE = 1000;
const FIRST_KEY = Buffer.from([0]);
const NOTHING = Buffer.alloc(0);

/** A read transaction. LMDB's type declarations lack its `done`. */
type ReadTransaction = Transaction & { done(): void };

/** A value under a long key: the path, and behind it the record. */
interface LongValue {
  readonly bytes: Buffer;
  readonly head: number;
}

/**
 * A snapshot of the tree for a learner, in ZooKeeper's format. It is read in one LMDB transaction, so it is the tree as of `zxid`, whatever the member
 * applies meanwhile. Only one piece is in memory at a time.
 */
export class OutgoingSnapshot {
  /** The last transaction in it. */
  readonly zxid: Zxid;
  readonly #environment: Environment;
  readonly #transaction: ReadTransaction;
  readonly #writer = new RecordWriter(2 * PIECE_BYTES);
  /** The number of each ACL, by its bytes as Latin-1 text. */
  readonly #aclKeys = new Map<string, number>();
  /** An open cursor keeps the transaction alive, and a reader may stop at any piece, so `close` ends these. */
  readonly #cursors = new Set<Iterator<unknown>>();
  #isClosed = false;

  constructor(environment: Environment) {
    this.#environment = environment;
    this.#transaction = environment.root.useReadTransaction();
    environment.readers.add(this);
    this.zxid = readState(environment, this.#transaction).appliedZxid as Zxid;
  }

  /**
   * The pieces, in order; each is valid until the next one. An empty piece lets the event loop do other work. For a file the caller adds the header and,
   * with the checksum, the trailer. `onAcl` receives every ACL except the open one, before the first piece with bytes.
   * @throws TreeFileDamagedError. Every record is verified before the first piece with bytes.
   */
  *pieces(form: SnapshotForm = 'stream', onAcl?: (acl: readonly Acl[]) => void): Iterable<Buffer> {
    const { scan, verifier } = this.#environment;
    while (!verifier.isComplete) {
      verifier.coverMore();
      yield NOTHING;
    }
    this.#writeSessions();
    const acls: Uint8Array[] = [];
    let records = 0;
    for (const _ of this.#steps()) {
      const start = isLongKey(scan.key, scan.keyStart) ? longValueHeadBytes(scan.value) : 0;
      if (hasAcl(scan.value, start, scan.valueEnd)) this.#noteAcl(scan.value, start, acls);
      records += 1;
      if (records % RECORDS_PER_PIECE === 0) yield NOTHING;
    }
    this.#assertOpen();
    const { znodeCount } = readState(this.#environment, this.#transaction);
    if (verifier.hasChecksums && records !== znodeCount)
      verifier.damaged(`has ${String(records)} records for ${String(znodeCount)} znodes`);
    writeSnapshotCount(this.#writer, acls.length);
    acls.forEach((bytes, at) => {
      const acl = decodeAcl(bytes);
      onAcl?.(acl);
      writeSnapshotAcl(this.#writer, at + 1, acl);
    });
    yield* this.#treePieces();
    if (form === 'stream') writeSnapshotEnd(this.#writer);
    else writeSnapshotTreeEnd(this.#writer);
    yield this.#written();
  }

  /** Parents come before their children, except for the few znodes with long keys, which follow in any order. */
  *#treePieces(): Iterable<Buffer> {
    const late: LongValue[] = [];
    const path = { bytes: FIRST_KEY as Uint8Array, start: 0, end: 0 };
    const { scan } = this.#environment;
    for (const _ of this.#steps()) {
      if (isLongKey(scan.key, scan.keyStart)) {
        late.push(longValueOf(scan.value, scan.valueEnd));
        continue;
      }
      path.bytes = scan.key;
      // The root, which is a slash elsewhere, has no path here.
      path.start = scan.keyEnd - scan.keyStart === ROOT_KEY_BYTES ? scan.keyEnd : scan.keyStart + PATH_AT;
      path.end = scan.keyEnd;
      this.#writeZnode(path, scan.value, unpackParts(scan.value, 0, scan.valueEnd), scan.valueEnd);
      if (this.#writer.length >= PIECE_BYTES) yield this.#written();
    }
    this.#assertOpen();
    late.sort((a, b) => a.head - b.head);
    for (const { bytes, head } of late) {
      const longPath = { bytes, start: 4, end: head };
      this.#writeZnode(longPath, bytes, unpackParts(bytes, head, bytes.length), bytes.length);
      if (this.#writer.length >= PIECE_BYTES) yield this.#written();
    }
  }

  #steps(): Iterable<unknown> {
    const cursor = this.#environment.scan.steps(this.#transaction)[Symbol.iterator]();
    this.#cursors.add(cursor);
    return { [Symbol.iterator]: () => cursor };
  }

  /** A cursor that `close` has ended looks like one that has reached the end of the tree. */
  #assertOpen(): void {
    assert(!this.#isClosed, 'a closed snapshot is not read');
  }

  #written(): Buffer {
    const piece = this.#writer.buffer.subarray(0, this.#writer.length);
    this.#writer.clear();
    return piece;
  }

  #writeSessions(): void {
    const sessions: [SessionId, number][] = [];
    for (const { key, value } of entriesOf(this.#environment, 'sessions', { transaction: this.#transaction }))
      sessions.push([sessionIdOf(key.readBigInt64BE(0)), value.readInt32BE(0)]);
    writeSnapshotCount(this.#writer, sessions.length);
    for (const [id, timeoutMs] of sessions) writeSnapshotSession(this.#writer, id, timeoutMs);
  }

  #noteAcl(value: Uint8Array, start: number, acls: Uint8Array[]): void {
    const end = this.#environment.scan.valueEnd;
    const { aclStart } = unpackParts(value, start, end);
    if (aclStart === end) return;
    const text = latin1(value, aclStart, end);
    if (this.#aclKeys.has(text)) return;
    acls.push(Buffer.from(text, 'latin1'));
    this.#aclKeys.set(text, acls.length);
  }

  #writeZnode(path: ByteRange, value: Uint8Array, parts: RecordParts, end: number): void {
    const { head, aclStart, dataStart, dataEnd } = parts;
    writeSnapshotZnode(this.#writer, {
      path,
      data: readInt32(head, RecordLayout.LENGTH_OFFSET) < 0 ? null : { bytes: value, start: dataStart, end: dataEnd },
      aclKey: aclStart === end ? OPEN_ACL_KEY : this.#aclKeys.get(latin1(value, aclStart, end))!,
      stat: persistedStatOf(parts),
    });
  }

  /** Ends the transaction, so that LMDB can reuse its pages. Always call this. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#environment.readers.delete(this);
    for (const cursor of this.#cursors) cursor.return?.();
    this.#transaction.done();
  }
}

function longValueOf(value: Uint8Array, end: number): LongValue {
  const bytes = Buffer.from(new Uint8Array(value.buffer, value.byteOffset, end));
  return { bytes, head: longValueHeadBytes(bytes) };
}

function latin1(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
}
