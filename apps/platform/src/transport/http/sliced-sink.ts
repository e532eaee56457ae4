import type { Writable } from 'node:stream';
import { type Connection, SHARED_BYTES_MIN, type UnreadBytes } from '../../core/limits/unread-bytes.js';

/** The part of a `Writable` that takes the slices. */
interface SliceStream {
  readonly writableNeedDrain: boolean;
  write(slice: Buffer | string, done?: (error?: Error | null) => void): boolean;
  once(event: 'drain', listener: () => void): unknown;
}

/**
 * Writes large, shared buffers one slice at a time. TLS encrypts all that it is given at once, so a whole buffer would take a copy for each
 * connection. Whatever is written meanwhile keeps its order.
 */
export class SlicedSink {
  readonly #queue: (Buffer | string)[] = [];
  /** How much of the first piece of the queue is written. */
  #offset = 0;
  readonly #onEmpty: (() => void)[] = [];

  constructor(
    private readonly stream: SliceStream,
    private readonly connection: Connection,
    private readonly unread: Pick<UnreadBytes, 'hold' | 'release'>,
  ) {}

  get writableNeedDrain(): boolean {
    return this.#queue.length > 0 || this.stream.writableNeedDrain;
  }

  /** Returns whether the sink takes more before it has drained. */
  write(piece: Buffer | string): boolean {
    if (this.#queue.length === 0 && !isShared(piece)) return this.stream.write(piece);
    if (isShared(piece)) this.unread.hold(this.connection, piece);
    if (this.#queue.push(piece) === 1) this.#writeNext();
    return false;
  }

  once(event: 'drain', listener: () => void): void {
    if (this.#queue.length === 0) this.stream.once(event, listener);
    else this.#onEmpty.push(listener);
  }

  /** Calls the listener when the stream has all pieces, so that it can be ended. It is never called if the connection breaks first. */
  whenWritten(listener: () => void): void {
    if (this.#queue.length === 0) listener();
    else this.#onEmpty.push(listener);
  }

  #writeNext(): void {
    const piece = this.#queue[0]!;
    const slice = typeof piece === 'string' ? piece : piece.subarray(this.#offset, this.#offset + SHARED_BYTES_MIN);
    this.#offset += slice.length;
    this.stream.write(slice, this.#onWritten);
  }

  readonly #onWritten = (error?: Error | null): void => {
    if (error) return;
    const piece = this.#queue[0]!;
    if (this.#offset >= piece.length) {
      if (isShared(piece)) this.unread.release(this.connection, piece);
      this.#queue.shift();
      this.#offset = 0;
    }
    if (this.#queue.length > 0) this.#writeNext();
    else for (const listener of this.#onEmpty.splice(0)) listener();
  };
}

export const isShared = (piece: Buffer | string): piece is Buffer =>
  typeof piece !== 'string' && piece.length >= SHARED_BYTES_MIN;

/** Ends a response, whose head is written, with these pieces. */
export function endInSlices(
  response: Writable,
  connection: Connection,
  unread: UnreadBytes,
  pieces: readonly Buffer[],
): void {
  const sink = new SlicedSink(response, connection, unread);
  for (const piece of pieces) sink.write(piece);
  sink.whenWritten(() => response.end());
}
