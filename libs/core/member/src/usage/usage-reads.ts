import { ErrorCode } from '@corral/model';
import {
  readReadFamiliesRequest,
  readReadHotPathsRequest,
  SnapshotDecoder,
  type SnapshotVisitor,
  type SnapshotZnodeView,
  writeReadFamiliesResponse,
  writeReadHotPathsResponse,
  type ZnodeFamily,
} from '@corral/wire';
import { isAdmin } from '../administration/is-admin.js';
import { ClientSnapshots } from '../backup/backup-reads.js';
import type { BackupSnapshot, BackupSource } from '../backup/backup-source.js';
import type { ReadHandler } from '../requests/read-handlers.js';
import type { RequestSamples } from './request-samples.js';

const PATHS_MAX = 1_000;
const RECORD_BYTES_MAX = 256 * 1024 * 1024;
/** So many take a millisecond or two. */
const PIECES_PER_REQUEST = 4;

interface Reading {
  readonly snapshot: BackupSnapshot;
  readonly pieces: Iterator<Buffer>;
  readonly decoder: SnapshotDecoder;
  readonly count: FamilyCount;
}

/** Answers operators who ask what the clients use most, and where the znodes are. Takes the admin permission on `/zookeeper`. */
export class UsageReads {
  readonly snapshots = new ClientSnapshots<Reading>();
  readonly #samples: RequestSamples;
  readonly #source: BackupSource | undefined;
  readonly #monotonicMs: () => number;

  constructor(samples: RequestSamples, source: BackupSource | undefined, monotonicMs: () => number) {
    this.#samples = samples;
    this.#source = source;
    this.#monotonicMs = monotonicMs;
  }

  readonly answerHotPaths: ReadHandler = (context, connection, reader, writer) => {
    const { limit } = readReadHotPathsRequest(reader);
    if (!isAdmin(context, connection)) return ErrorCode.noAuth;
    writeReadHotPathsResponse(writer, this.#samples.report(Math.min(limit, PATHS_MAX), this.#monotonicMs()));
    return ErrorCode.ok;
  };

  /** Counts a part of the tree with each request, so that it costs nothing while no client asks, and stops with its client. */
  readonly answerFamilies: ReadHandler = (context, connection, reader, writer) => {
    const { begins } = readReadFamiliesRequest(reader);
    const source = this.#source;
    if (source === undefined) return ErrorCode.unimplemented;
    if (!isAdmin(context, connection)) return ErrorCode.noAuth;
    if (begins && !this.snapshots.begin(connection, () => readingOf(source))) return ErrorCode.throttledOp;
    const reading = this.snapshots.continue(connection);
    if (reading === undefined) return ErrorCode.badArguments;
    const { count, decoder, pieces } = reading;
    for (let read = 0; read < PIECES_PER_REQUEST && !decoder.done; read += 1) {
      const piece = pieces.next();
      // The decoder keeps an incomplete record, and the piece is overwritten.
      if (piece.done !== true) decoder.push(Buffer.from(piece.value));
    }
    if (!decoder.done) {
      writeReadFamiliesResponse(writer, { znodes: count.znodes });
      return ErrorCode.ok;
    }
    this.snapshots.forget(connection);
    writeReadFamiliesResponse(writer, { znodes: count.znodes, families: count.end() });
    return ErrorCode.ok;
  };
}

function readingOf(source: BackupSource): Reading {
  const snapshot = source.openSnapshot();
  const count = new FamilyCount();
  const decoder = new SnapshotDecoder('stream', count, { maxRecordBytes: RECORD_BYTES_MAX });
  return { snapshot, pieces: snapshot.pieces('stream')[Symbol.iterator](), decoder, count };
}

const SLASH = 0x2f;
/** So many of those with the most children, and as many of those with the most bytes. */
const LARGEST_MAX = 50;

/** Counts the children of each znode in a snapshot, where siblings stand side by side, and keeps the largest families only. */
export class FamilyCount implements SnapshotVisitor {
  znodes = 0;
  readonly #byChildren = new Largest(({ children }) => children);
  readonly #byBytes = new Largest(({ bytes }) => bytes);
  #parent = Buffer.alloc(0);
  #children = 0;
  #bytes = 0;

  session(): void {
    // Sessions are no znodes.
  }

  acl(): void {
    // The same for most znodes.
  }

  znode({ buffer, dataLength, pathEnd, pathStart }: SnapshotZnodeView): void {
    this.znodes += 1;
    // The root has no parent.
    if (pathEnd === pathStart) return;
    const parentEnd = buffer.lastIndexOf(SLASH, pathEnd - 1);
    if (this.#children === 0 || this.#parent.compare(buffer, pathStart, parentEnd) !== 0) {
      this.#endFamily();
      this.#parent = Buffer.from(buffer.subarray(pathStart, parentEnd));
    }
    this.#children += 1;
    this.#bytes += Math.max(0, dataLength);
  }

  #endFamily(): void {
    if (this.#children > 0) {
      const family = { path: this.#parent.toString() || '/', children: this.#children, bytes: this.#bytes };
      this.#byChildren.add(family);
      this.#byBytes.add(family);
    }
    this.#children = 0;
    this.#bytes = 0;
  }

  /** The largest families, once all znodes were seen. */
  end(): ZnodeFamily[] {
    this.#endFamily();
    return [...new Set([...this.#byChildren.take(), ...this.#byBytes.take()])];
  }
}

/** The largest of any number of families. */
class Largest {
  readonly #sizeOf: (family: ZnodeFamily) => number;
  #found: ZnodeFamily[] = [];
  /** Families below this are not among the largest. */
  #sizeMin = 0;

  constructor(sizeOf: (family: ZnodeFamily) => number) {
    this.#sizeOf = sizeOf;
  }

  add(family: ZnodeFamily): void {
    if (this.#sizeOf(family) < this.#sizeMin) return;
    this.#found.push(family);
    if (this.#found.length < 4 * LARGEST_MAX) return;
    this.#found = this.take();
    this.#sizeMin = this.#sizeOf(this.#found.at(-1)!);
  }

  /** The largest first. */
  take(): ZnodeFamily[] {
    return this.#found.sort((a, b) => this.#sizeOf(b) - this.#sizeOf(a)).slice(0, LARGEST_MAX);
  }
}
