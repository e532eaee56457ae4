import { writeInt32, writeLong, type Zxid } from '@corral/primitives';
import { closeSync, fsync, ftruncateSync, openSync } from 'node:fs';
import type { LogDisk } from './disk.js';
import {
  adler32,
  encodeFileHeader,
  ENTRY_END,
  ENTRY_FRAME_BYTES,
  ENTRY_HEADER_BYTES,
  FILE_HEADER_BYTES,
} from './entry-format.js';
import type { Segment } from './segments.js';

/**
 * How far the file is extended ahead of the writes, by a hole. A sync is a third faster for a small batch if the length of the file stays the same,
 * and a hole takes no disk space. Recovery reads the hole, so it is short.
 */
const PADDING_BYTES = 4 * 1024 * 1024;

/** Writes the current segment. */
export class SegmentWriter {
  readonly #disk: LogDisk;
  readonly #fd: number;
  #paddedTo: number;
  /** The open directory, until its entry for this file is durable. */
  #directoryFd: number | undefined;

  #endOffset: number;

  private constructor(
    disk: LogDisk,
    readonly segment: Segment,
    file: { readonly fd: number; readonly endOffset: number; readonly directoryFd?: number },
  ) {
    this.#disk = disk;
    this.#fd = file.fd;
    this.#endOffset = file.endOffset;
    this.#paddedTo = file.endOffset;
    this.#directoryFd = file.directoryFd;
  }

  /** Where the next entry goes. */
  get endOffset(): number {
    return this.#endOffset;
  }

  /** Creates the file. The first `sync` also makes its name durable. */
  static create(disk: LogDisk, segment: Segment, directory: string): SegmentWriter {
    const fd = openSync(segment.path, 'wx', 0o600);
    try {
      disk.write(fd, encodeFileHeader(), FILE_HEADER_BYTES, 0);
      return new SegmentWriter(disk, segment, {
        fd,
        endOffset: FILE_HEADER_BYTES,
        directoryFd: openSync(directory, 'r'),
      });
    } catch (error) {
      closeSync(fd);
      throw error;
    }
  }

  /** Continues a file whose entries are valid up to `endOffset`. */
  static reopen(disk: LogDisk, segment: Segment, endOffset: number): SegmentWriter {
    return new SegmentWriter(disk, segment, { fd: openSync(segment.path, 'r+'), endOffset });
  }

  /** Appends a batch on the calling thread. For the entries of one turn of the event loop this is cheaper than the thread pool. */
  write(batch: BatchBuffer): void {
    const end = this.#endOffset + batch.lengthBytes;
    if (end > this.#paddedTo) {
      this.#paddedTo = end + PADDING_BYTES;
      ftruncateSync(this.#fd, this.#paddedTo);
    }
    this.#disk.write(this.#fd, batch.bytes, batch.lengthBytes, this.#endOffset);
    this.#endOffset = end;
  }

  /** Makes everything written durable. */
  sync(done: (error: Error | null) => void, onCallingThread: boolean): void {
    const directoryFd = this.#directoryFd;
    if (directoryFd === undefined) {
      this.#disk.sync(this.#fd, done, onCallingThread);
      return;
    }
    const syncDirectory = (fileError: Error | null): void => {
      if (fileError !== null) {
        done(fileError);
        return;
      }
      fsync(directoryFd, (directoryError) => {
        if (directoryError === null) {
          closeSync(directoryFd);
          this.#directoryFd = undefined;
        }
        done(directoryError);
      });
    };
    this.#disk.sync(this.#fd, syncDirectory, false);
  }

  /** Removes the remains of a failed write. If this fails too, recovery removes them. */
  undoWrite(): void {
    ftruncateSync(this.#fd, this.#endOffset);
  }

  /** Removes the padding and closes the file. The entries are durable already. */
  close(): void {
    if (this.#directoryFd !== undefined) closeSync(this.#directoryFd);
    try {
      ftruncateSync(this.#fd, this.#endOffset);
    } finally {
      closeSync(this.#fd);
    }
  }
}

const START_BYTES = 64 * 1024;
/** A larger buffer is released after its batch. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024;

/** The framed entries of the next write. The buffer is reused. */
export class BatchBuffer {
  bytes = Buffer.allocUnsafeSlow(START_BYTES);
  lengthBytes = 0;
  firstZxid = 0 as Zxid;
  lastZxid = 0 as Zxid;

  get isEmpty(): boolean {
    return this.lengthBytes === 0;
  }

  /** Frames and copies one entry. */
  append(zxid: Zxid, payload: Uint8Array): void {
    const start = this.lengthBytes;
    const end = start + ENTRY_FRAME_BYTES + payload.length;
    if (end > this.bytes.length) this.#grow(end);
    const bytes = this.bytes;
    const payloadAt = start + ENTRY_HEADER_BYTES;
    bytes.set(payload, payloadAt);
    writeLong(bytes, start, adler32(bytes, payloadAt, end - 1));
    writeInt32(bytes, start + 8, payload.length);
    bytes[end - 1] = ENTRY_END;
    if (start === 0) this.firstZxid = zxid;
    this.lastZxid = zxid;
    this.lengthBytes = end;
  }

  clear(): void {
    this.lengthBytes = 0;
    if (this.bytes.length > KEPT_BYTES_MAX) this.bytes = Buffer.allocUnsafeSlow(START_BYTES);
  }

  #grow(needBytes: number): void {
    let size = this.bytes.length * 2;
    while (size < needBytes) size *= 2;
    const bytes = Buffer.allocUnsafeSlow(size);
    this.bytes.copy(bytes, 0, 0, this.lengthBytes);
    this.bytes = bytes;
  }
}
