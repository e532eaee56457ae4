import { MalformedRecordError } from '../errors.js';
import type { RecordReader } from '../record-reader.js';
import { type OnBytes, RecordStream } from '../record-stream.js';
import { decodeText } from '../text.js';
import { PersistedStatAt } from './persisted-stat.js';
import {
  readSnapshotAcl,
  readSnapshotHeader,
  readSnapshotSeal,
  readSnapshotSession,
  type SnapshotAcl,
  type SnapshotSession,
} from './records.js';

/** Receives the content of a snapshot in this order. Byte fields are valid until their chunk changes. */
export interface SnapshotVisitor {
  session(session: SnapshotSession): void;
  acl(acl: SnapshotAcl): void;
  /** The view is reused for every znode. */
  znode(znode: SnapshotZnodeView): void;
}

/** A file, or the stream from a leader, which has no header and no checksum. */
export type SnapshotForm = 'file' | 'stream';

/** The next record. */
type Step = 'header' | 'session-count' | 'sessions' | 'acl-count' | 'acls' | 'znodes' | 'seal' | 'done';

/**
 * Decodes a snapshot from chunks, without holding it in memory.
 * It ends with the tree and, in a file, its checksum. A digest may follow: pass `takeRest` to `readSnapshotDigest`.
 */
export class SnapshotDecoder {
  readonly #stream: RecordStream;
  readonly #visitor: SnapshotVisitor;
  readonly #form: SnapshotForm;
  #step: Step;
  /** The number of sessions or ACLs left. */
  #left = 0;
  #checksum: number | undefined;
  readonly #znode = new SnapshotZnodeView();
  readonly #readZnode = (reader: RecordReader): boolean => this.#znode.read(reader);

  /** `onBytes` receives all bytes that the checksum covers. */
  constructor(form: SnapshotForm, visitor: SnapshotVisitor, options: { maxRecordBytes: number; onBytes?: OnBytes }) {
    this.#form = form;
    this.#visitor = visitor;
    this.#step = form === 'file' ? 'header' : 'session-count';
    this.#stream = new RecordStream(options.maxRecordBytes, (buffer, start, end) => {
      if (this.#step !== 'seal') options.onBytes?.(buffer, start, end);
    });
  }

  /** Whether the snapshot is complete. */
  get done(): boolean {
    return this.#step === 'done';
  }

  /** The checksum in the file, once it is complete. */
  get checksum(): number | undefined {
    return this.#checksum;
  }

  /** The number of decoded bytes; after an error, its position. */
  get position(): number {
    return this.#stream.position;
  }

  /**
   * Adds a chunk.
   * @throws MalformedRecordError if it is invalid.
   */
  push(chunk: Buffer): void {
    this.#stream.push(chunk);
    while (this.#step !== 'done' && this.#advance());
  }

  /** Ends the input. @throws MalformedRecordError if the snapshot is incomplete. */
  end(): void {
    if (this.#step === 'done') return;
    throw new MalformedRecordError(`snapshot (${this.#step})`, this.position, 'more bytes, found the end');
  }

  /** The bytes after the snapshot. */
  takeRest(): Buffer {
    return this.#stream.takeRest();
  }

  /** Decodes one record. Returns false if it is incomplete. */
  #advance(): boolean {
    switch (this.#step) {
      case 'header':
        return this.#read(readSnapshotHeader, () => 'session-count');
      case 'session-count':
        return this.#read(readCount, (count) => this.#expect(count, 'sessions', 'acl-count'));
      case 'sessions':
        return this.#read(readSnapshotSession, (session) => {
          this.#visitor.session(session);
          return this.#expect(this.#left - 1, 'sessions', 'acl-count');
        });
      case 'acl-count':
        return this.#read(readCount, (count) => this.#expect(count, 'acls', 'znodes'));
      case 'acls':
        return this.#read(readSnapshotAcl, (acl) => {
          this.#visitor.acl(acl);
          return this.#expect(this.#left - 1, 'acls', 'znodes');
        });
      case 'znodes':
        return this.#advanceZnode();
      case 'seal':
        return this.#read(readSnapshotSeal, (checksum) => {
          this.#checksum = checksum;
          return 'done';
        });
      case 'done':
        return false;
    }
  }

  #advanceZnode(): boolean {
    const isThere = this.#stream.read(this.#readZnode);
    if (isThere === undefined) return false;
    if (isThere) this.#visitor.znode(this.#znode);
    else this.#step = this.#form === 'file' ? 'seal' : 'done';
    return true;
  }

  #read<T>(decode: (reader: RecordReader) => T, then: (value: T) => Step): boolean {
    const value = this.#stream.read(decode);
    if (value === undefined) return false;
    this.#step = then(value);
    return true;
  }

  #expect(count: number, items: Step, afterwards: Step): Step {
    this.#left = count;
    return count > 0 ? items : afterwards;
  }
}

function readCount(reader: RecordReader): number {
  return reader.readInt();
}

/** The path that marks the end of the tree. */
const END_PATH = 0x2f;

/**
 * A view of one znode of a snapshot. It is reused for all of them, because there are millions: its content is valid
 * until the next one is read. Parents come before their children.
 */
export class SnapshotZnodeView {
  buffer: Buffer = Buffer.alloc(0);
  /** The offset of the path in `buffer`. The root has the empty path. */
  pathStart = 0;
  pathEnd = 0;
  /** The length of the data, or -1 if the data is null. */
  dataLength = 0;
  dataStart = 0;
  aclKey = 0;
  /** The offset of the stat, see `PersistedStatAt`. */
  statAt = 0;

  get path(): string {
    return decodeText(this.buffer, this.pathStart, this.pathEnd);
  }

  /** Reads the next znode. Returns false at the end of the tree. @throws MalformedRecordError if it is invalid or incomplete. */
  read(reader: RecordReader): boolean {
    const at = reader.offset;
    const pathLength = reader.skipBuffer();
    if (pathLength === -1) throw new MalformedRecordError('path in a snapshot', at, 'a path, not null');
    this.buffer = reader.buffer;
    this.pathEnd = reader.offset;
    this.pathStart = reader.offset - pathLength;
    if (pathLength === 1 && this.buffer[this.pathStart] === END_PATH) return false;
    this.dataLength = reader.skipBuffer();
    this.dataStart = reader.offset - Math.max(this.dataLength, 0);
    this.aclKey = reader.readLong();
    this.statAt = reader.offset;
    passStat(reader);
    return true;
  }
}

/** Skips a stat. Its zxids and times must be safe numbers. */
function passStat(reader: RecordReader): void {
  for (let longs = 0; longs < 4; longs += 1) reader.readLong();
  reader.skip(PersistedStatAt.pzxid - PersistedStatAt.version);
  reader.readLong();
}
