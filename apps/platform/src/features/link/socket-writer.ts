import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import type { UnreadBytes } from '../../core/limits/unread-bytes.js';
import { JsonPieces } from '../../core/operations/call.js';
import { SlicedSink } from '../../transport/http/sliced-sink.js';
import { COUNTED_BYTES_MIN, PIPELINED_MAX } from '../../transport/http/unread-answers.js';
import type { Answer } from './process-link.js';

export const SEQUENCE_BYTES = 6;
const TEXT = { binary: false };
const FRAGMENT = { binary: false, fin: false };

/** Writes the answers of one socket in order, within the limits on unread answers that HTTP has. */
export class SocketWriter {
  /** This list exists while a large answer is being written, and holds what must wait for that. */
  #waiting: (() => void)[] | undefined;
  #unreadCount = 0;

  constructor(
    private readonly webSocket: WebSocket,
    private readonly socket: Socket,
    private readonly unread: UnreadBytes,
  ) {}

  send(answer: Answer, sequence: number): void {
    if (!this.#admits()) return void (answer instanceof JsonPieces && answer.onSent());
    const head = `{"sequence":${sequence},`;
    if (answer instanceof JsonPieces) {
      this.socket.once('close', answer.onSent);
      return this.whenWritten(() => this.#sendInFragments(head, answer));
    }
    const text = head + answer.slice(1);
    if (text.length < COUNTED_BYTES_MIN) return this.whenWritten(() => this.webSocket.send(text));
    this.unread.written(this.socket, text.length);
    this.whenWritten(() => this.webSocket.send(text, () => this.unread.read(this.socket, text.length)));
  }

  repeat(sequence: number): void {
    if (!this.#admits()) return;
    const frame = Buffer.allocUnsafe(SEQUENCE_BYTES);
    frame.writeUIntBE(sequence, 0, SEQUENCE_BYTES);
    this.whenWritten(() => this.webSocket.send(frame));
  }

  /** Runs `next` as soon as no answer is half written. */
  whenWritten(next: () => void): void {
    if (this.#waiting === undefined) next();
    else this.#waiting.push(next);
  }

  /** Closes a socket that asks for more than it reads. */
  #admits(): boolean {
    const isBehind = this.#waiting !== undefined || this.socket.writableLength > 0;
    this.#unreadCount = isBehind ? this.#unreadCount + 1 : 0;
    if (this.#unreadCount >= PIPELINED_MAX) this.socket.destroy();
    return !this.socket.destroyed;
  }

  /** Each slice is a fragment, so that all sockets share the large pieces instead of copying them. */
  #sendInFragments(head: string, { onSent, pieces }: JsonPieces): void {
    const { socket, webSocket } = this;
    const waiting: (() => void)[] = (this.#waiting = []);
    const write = (slice: Buffer | string, done?: (error?: Error) => void): boolean => {
      webSocket.send(slice, FRAGMENT, done);
      return true;
    };
    const sink = new SlicedSink({ write, once: () => undefined, writableNeedDrain: false }, socket, this.unread);
    sink.write(head);
    pieces.forEach((piece, index) => sink.write(index === 0 ? piece.subarray(1) : piece));
    sink.whenWritten(() =>
      webSocket.send('', TEXT, () => {
        socket.off('close', onSent);
        onSent();
        this.#waiting = undefined;
        for (const next of waiting) this.whenWritten(next);
      }),
    );
  }
}
