import type { Zxid } from '@corral/primitives';
import {
  RecordWriter,
  SnapshotDecoder,
  TRANSACTION_DIGEST_VERSION,
  writeSnapshotHeader,
  writeSnapshotSeal,
} from '@corral/wire';
import { adler32 } from '../log/entry-format.js';
import { BlockChecksums } from './block-checksums.js';
import { TreeDigest } from './tree-digest.js';

/** No record of a snapshot is larger. */
const RECORD_BYTES_MAX = 256 * 1024 * 1024;

/**
 * Makes a snapshot file of ZooKeeper from the pieces of a tree: first `begin`, then `add` for each piece, then `end`. The file ends with the digest of the
 * tree, its last transaction, as since 3.9, and the checksums of its blocks.
 */
export class SnapshotFileEncoder {
  readonly digest = new TreeDigest();
  readonly #decoder = new SnapshotDecoder('file', this.digest, { maxRecordBytes: RECORD_BYTES_MAX });
  readonly #blocks = new BlockChecksums();
  #checksum = 1;
  sizeBytes = 0;

  begin(): Buffer {
    return this.add(written(writeSnapshotHeader));
  }

  /** Returns the piece. @throws MalformedRecordError if the pieces are no snapshot. */
  add(piece: Buffer): Buffer {
    this.#note(piece);
    // The decoder keeps what is not a whole record yet, and a piece changes with the next one.
    this.#decoder.push(Buffer.from(piece));
    return piece;
  }

  /** The end of the file. `zxid` is the last transaction in the tree. @throws MalformedRecordError if pieces are missing */
  end(zxid: Zxid): Buffer {
    const seal = this.#seal();
    this.#decoder.push(seal);
    this.#decoder.end();
    const parts = [
      seal,
      this.#noted((writer) => {
        writer.writeLong(zxid);
        writer.writeInt(TRANSACTION_DIGEST_VERSION);
        writer.writeLongBig(BigInt.asIntN(64, this.digest.value));
      }),
      this.#seal(),
      this.#noted((writer) => {
        writer.writeLong(zxid);
      }),
      this.#seal(),
    ];
    const table = this.#blocks.table(zxid);
    this.sizeBytes += table.length;
    return Buffer.concat([...parts, table]);
  }

  #seal(): Buffer {
    const checksum = this.#checksum;
    return this.#noted((writer) => {
      writeSnapshotSeal(writer, checksum);
    });
  }

  #noted(write: (writer: RecordWriter) => void): Buffer {
    const bytes = written(write);
    this.#note(bytes);
    return bytes;
  }

  #note(bytes: Buffer): void {
    this.#checksum = adler32(bytes, 0, bytes.length, this.#checksum);
    this.#blocks.add(bytes);
    this.sizeBytes += bytes.length;
  }
}

function written(write: (writer: RecordWriter) => void): Buffer {
  const writer = new RecordWriter(64);
  write(writer);
  return writer.buffer.subarray(0, writer.length);
}
