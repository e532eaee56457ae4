import type { Logger } from '@corral/primitives';
import { FrameLengthError, FrameSplitter, ProtocolViolationError, type RecordWriter } from '@corral/wire';
import { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { formatHostPort, plainAddress } from '../peers/peer-endpoint.js';
import { subjectOf } from '../tls/certificate-subject.js';
import type { ClientHandler } from './client-handler.js';
import type { ClientLimits } from './limits.js';
import { separateLastFrame, writeSecure } from './secure-output.js';
import type { Traffic } from './traffic.js';
import { writeNow } from './write-now.js';
import type { WriterPool } from './writer-pool.js';

export interface ConnectionInputs {
  readonly limits: ClientLimits;
  readonly traffic: Traffic;
  readonly pool: WriterPool;
  /** All connections read into this buffer. */
  readonly readBuffer: Buffer;
  readonly logger: Logger;
  /** Answers a four-letter word; undefined if it is not one. */
  readonly answerFourLetterWord: (word: string) => string | undefined;
  /** The connection has bytes to send at the end of the turn. */
  readonly needsFlush: (connection: ClientConnection) => void;
  readonly closed: (connection: ClientConnection) => void;
}

/** One client's socket: splits input into frames, sends the output of a turn in one piece, and bounds both. */
export class ClientConnection {
  readonly remoteAddress: string;
  readonly remotePort: number;
  /**
   * The subject of the client's verified certificate, as `subjectOf` writes it. It is undefined without TLS, or if the client has sent no
   * certificate.
   */
  readonly certificateSubject: string | undefined;
  readonly isSecure: boolean;
  #socket: Socket;
  readonly #in: ConnectionInputs;
  readonly #splitter: FrameSplitter;
  #detector: FourLetterDetector | undefined = new FourLetterDetector();
  #handler: ClientHandler | undefined;
  #writer: RecordWriter | undefined;
  /** No more input is read. */
  #closing = false;
  /** No more output is sent. */
  #finished = false;
  /** Whether the socket may have unsent bytes. */
  #hasUnsent = false;
  /** Reading pauses for the member (too many requests) or for this connection (unsent bytes). */
  #pausedByMember = false;
  #pausedBySocket = false;
  #greeted = false;
  /** The timeout for the connect request, and later for reading the last replies. */
  #timer: NodeJS.Timeout | undefined;

  /** @param socket was accepted and is paused; with TLS, its handshake is done. */
  constructor(socket: Socket, inputs: ConnectionInputs) {
    this.#socket = socket;
    this.#in = inputs;
    this.#splitter = new FrameSplitter(inputs.limits.frameSizeBytesMax);
    this.remoteAddress = plainAddress(socket.remoteAddress);
    this.remotePort = socket.remotePort ?? 0;
    this.isSecure = socket instanceof TLSSocket;
    const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
    this.certificateSubject = certificate && subjectOf(certificate.raw);
  }

  start(handler: ClientHandler): void {
    this.#handler = handler;
    if (this.isSecure) {
      separateLastFrame(this.#socket);
      this.#socket.on('data', this.#take);
    } else this.#socket = readIntoShared(this.#socket, this.#in.readBuffer, this.#received);
    const socket = this.#socket;
    socket.on('drain', this.#drained);
    socket.on('timeout', () => {
      this.#drop(`the client takes none of the ${String(socket.writableLength)} bytes that wait for it`);
    });
    socket.on('end', () => {
      handler.onEnded();
    });
    socket.on('error', (error) => {
      this.#in.logger('debug', 'client connection failed', { client: this.name, cause: error.message });
    });
    socket.on('close', () => {
      clearTimeout(this.#timer);
      this.#closing = true;
      this.#finished = true;
      handler.onClosed();
      this.#in.closed(this);
    });
    this.#timer = setTimeout(() => {
      this.#drop('no handshake in time');
    }, this.#in.limits.handshakeTimeoutMs);
  }

  /** The client's address and port, for log lines. */
  get name(): string {
    return formatHostPort(this.remoteAddress, this.remotePort);
  }

  readonly #received = (buffer: Buffer, lengthBytes: number): void => {
    // Frames may wait in a queue, so they are copied out of the shared buffer.
    const chunk = Buffer.allocUnsafe(lengthBytes);
    buffer.copy(chunk, 0, 0, lengthBytes);
    this.#take(chunk);
  };

  readonly #take = (chunk: Buffer): void => {
    this.#in.traffic.bytesReceived += chunk.length;
    if (this.#closing) return;
    if (this.#detector !== undefined && !this.#detectWord(chunk)) return;
    this.#takeFrames(chunk);
  };

  /** Checks for a four-letter word. Returns whether the chunk has to be split into frames. */
  #detectWord(chunk: Buffer): boolean {
    const word = this.#detector!.push(chunk);
    if (word === undefined) return true;
    this.#detector = undefined;
    const answer = this.#in.answerFourLetterWord(word);
    if (answer === undefined) return true;
    this.#closing = true;
    this.#socket.write(answer);
    this.destroySoon();
    return false;
  }

  #takeFrames(chunk: Buffer): void {
    const handler = this.#handler!;
    try {
      this.#splitter.push(chunk, this.#onFrame);
    } catch (error) {
      if (!(error instanceof ProtocolViolationError || error instanceof FrameLengthError)) throw error;
      this.#drop(error.message);
    }
    handler.onTurnEnd();
  }

  readonly #onFrame = (buffer: Buffer, start: number, end: number): void => {
    if (this.#closing) return;
    if (!this.#greeted) {
      this.#greeted = true;
      clearTimeout(this.#timer);
    }
    this.#handler!.onFrame(buffer, start, end);
  };

  /** Returns the writer for the replies and events of this turn, which are sent at the next `flush`. */
  outgoing(): RecordWriter {
    if (this.#writer !== undefined) return this.#writer;
    this.#writer = this.#in.pool.take();
    this.#in.needsFlush(this);
    return this.#writer;
  }

  flush(): void {
    const writer = this.#writer;
    if (writer === undefined) return;
    this.#writer = undefined;
    if (writer.length === 0 || this.#finished) this.#in.pool.giveBack(writer);
    else if (!this.#send(writer)) return;
    if (this.#closing && !this.#finished) this.destroySoon();
  }

  /** Sends the output of this turn. Returns whether the connection stays open. */
  #send(writer: RecordWriter): boolean {
    const unsentBytes = this.#unsentBytes();
    const lengthBytes = writer.length;
    const { limits, pool, traffic } = this.#in;
    if (unsentBytes > limits.unsentBytesMax) {
      this.#drop(`the client leaves ${String(unsentBytes)} bytes unread`);
      return false;
    }
    traffic.bytesSent += writer.length;
    if (this.isSecure) {
      this.#hasUnsent = true;
      if (writeSecure(this.#socket, writer.buffer, writer.length)) pool.giveBack(writer);
      this.#holdBack();
    } else if (unsentBytes > 0) {
      this.#socket.write(writer.buffer.subarray(0, writer.length));
      this.#holdBack();
    } else if (!writeNow(this.#socket, writer.buffer, writer.length)) {
      this.#hasUnsent = true;
      this.#holdBack();
    } else {
      // The kernel has taken it all, and the buffer is ours again.
      pool.giveBack(writer);
    }
    // The socket tells of a drain only when much was left for it. Requests that wait are answered after others have had their turn.
    if (lengthBytes > limits.unsentBytesPause && !this.#socket.writableNeedDrain) setImmediate(this.#tellDrained);
    return true;
  }

  /** Unsent bytes in the socket. It is asked only if the last write was incomplete, because that costs a cache miss. */
  #unsentBytes(): number {
    if (!this.#hasUnsent) return 0;
    const { writableLength } = this.#socket;
    if (writableLength === 0) this.#hasUnsent = false;
    return writableLength;
  }

  #holdBack(): void {
    if (this.#pausedBySocket || this.#unsentBytes() <= this.#in.limits.unsentBytesPause) return;
    this.#pausedBySocket = true;
    this.#socket.pause();
    this.#socket.setTimeout(this.#in.limits.stallTimeoutMs);
  }

  readonly #drained = (): void => {
    if (this.#pausedBySocket) {
      this.#pausedBySocket = false;
      this.#socket.setTimeout(0);
      if (!this.#pausedByMember) this.#socket.resume();
    }
    this.#tellDrained();
  };

  readonly #tellDrained = (): void => {
    if (!this.#closing && !this.isFull) this.#handler!.onDrained();
  };

  /** Whether too many bytes are unsent to append the answer to a read. */
  get isFull(): boolean {
    const appended = this.#writer === undefined ? 0 : this.#writer.length;
    return appended + this.#unsentBytes() > this.#in.limits.unsentBytesPause;
  }

  /** Pauses reading for the member, while too many requests are unanswered. */
  pauseReading(): void {
    this.#pausedByMember = true;
    this.#socket.pause();
  }

  resumeReading(): void {
    this.#pausedByMember = false;
    if (!this.#pausedBySocket) this.#socket.resume();
  }

  /** Closes the connection after its output is sent. */
  close(): void {
    if (this.#closing) return;
    this.#closing = true;
    // A connection without output is closed at the end of the turn, too.
    this.outgoing();
  }

  /** Closes the connection because the client has broken a rule. Its output is still sent. */
  #drop(reason: string): void {
    if (this.#socket.destroyed) return;
    this.#in.traffic.connectionsDropped += 1;
    this.#in.logger('warn', 'dropped client connection', { client: this.name, reason });
    this.#closing = true;
    if (this.#socket.writableLength > this.#in.limits.unsentBytesPause) this.#socket.destroy();
    else this.destroySoon();
  }

  /** Logs the reason and closes the connection, because the client has broken a rule. */
  abort(reason: string): void {
    this.#drop(reason);
  }

  /** Closes the socket after its output is sent, at the latest after `closeTimeoutMs`. */
  destroySoon(): void {
    const writer = this.#writer;
    this.#writer = undefined;
    this.#finished = true;
    if (writer !== undefined && writer.length > 0) this.#socket.write(writer.buffer.subarray(0, writer.length));
    this.#socket.destroySoon();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#socket.destroy();
    }, this.#in.limits.closeTimeoutMs).unref();
  }

  destroy(): void {
    this.#closing = true;
    this.#finished = true;
    this.#socket.destroy();
  }
}

/** Collects the first four bytes of a connection: a four-letter word, or the length of the first frame. */
export class FourLetterDetector {
  #text = '';

  /** The four characters once they are there. */
  push(chunk: Buffer): string | undefined {
    this.#text += chunk.toString('latin1', 0, 4 - this.#text.length);
    return this.#text.length < 4 ? undefined : this.#text;
  }
}

/** Receives the bytes of `buffer` from 0 to `lengthBytes`, which are valid until it returns. */
type OnBytes = (buffer: Buffer, lengthBytes: number) => void;

/** Node's undocumented handle of an accepted socket, so it is checked before use. */
interface Handle {
  readonly useUserBuffer?: unknown;
  readonly readStop?: () => void;
  reading?: boolean;
}
type Innards = Socket & { _handle?: Handle | null };

/**
 * Makes an accepted socket read into a buffer that all sockets share. Returns the socket to use instead.
 *
 * Node allocates 64 KiB for every read otherwise, and with many connections that say little the collector is busy with nothing else:
 * a third of the time of a fan-out. A client's socket gets such a buffer by the option `onread`, for a server's there is none. So the
 * accepted socket's handle moves to a new socket that has it, which is what the option `handle` is for within Node. Where a Node
 * has no such handle, the accepted socket goes on and reads as usual.
 * @param accepted is paused. What it has read already comes first.
 */
export function readIntoShared(accepted: Socket, buffer: Buffer, onBytes: OnBytes): Socket {
  const innards = accepted as Innards;
  const handle = innards._handle;
  if (typeof handle?.useUserBuffer !== 'function') {
    accepted.on('data', (chunk: Buffer) => {
      onBytes(chunk, chunk.length);
    });
    return accepted.resume();
  }
  if (accepted.readableLength > 0) {
    const early = accepted.read() as Buffer;
    process.nextTick(onBytes, early, early.length);
  }
  // A socket that has been read from, to detect TLS, may still read.
  handle.readStop?.();
  handle.reading = false;
  innards._handle = null;
  // Without its handle it closes nothing; the server ceases to count it.
  accepted.destroy();
  const options = {
    handle,
    allowHalfOpen: true,
    onread: {
      buffer,
      callback: (lengthBytes: number): boolean => {
        onBytes(buffer, lengthBytes);
        return true;
      },
    },
  };
  return new Socket(options);
}
