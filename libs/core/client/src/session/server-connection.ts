import { type ConnectRequest, type ConnectResponse, OpCode } from '@corral/model';
import { errorCodeOf } from '@corral/primitives';
import type { Timers } from '@corral/timing';
import {
  FrameLengthError,
  FrameSplitter,
  MalformedRecordError,
  ProtocolViolationError,
  readConnectResponse,
  RecordReader,
  RecordWriter,
  writeConnectRequest,
  Xid,
} from '@corral/wire';
import { ConnectTimeoutError } from '../errors/connection-errors.js';
import { errorOfCode } from '../errors/error-of-code.js';
import type { Channel, HostAddress, Transport } from '../ports/transport.js';

/** The answer to a handshake is longer. */
const REPLY_HEADER_SIZE_BYTES = 16;

/** Receives the events of a connection. They come from the channel or a timer, never from within a call of the connection. */
export interface ServerConnectionListener {
  /** Bytes are sent now. */
  onSent(nowMs: number): void;
  /** The server has answered the handshake. */
  onHandshake(response: ConnectResponse): void;
  /** A reply has arrived. The reader stands at its body, which exists if `err` is 0, and is valid until the call returns. */
  onReply(xid: number, zxid: number, err: number, reader: RecordReader): void;
  /** Time to write the waiting requests into `frames`. */
  onWritable(): void;
  /** A reply exceeds `replySizeBytesMax`; its body is skipped. */
  onOversizedReply(xid: number, zxid: number, replySizeBytes: number): void;
  /** The connection has ended, for this reason; `isRemoteClose`: the server ended it. The last event. */
  onDown(reason: Error, isRemoteClose: boolean): void;
}

export interface ServerConnectionOptions {
  readonly transport: Transport;
  readonly timers: Timers;
  readonly address: HostAddress;
  readonly handshake: ConnectRequest;
  /** Covers connecting and the answer to the handshake. */
  readonly connectTimeoutMs: number;
  /** The part of `connectTimeoutMs` within which the socket must open. */
  readonly openTimeoutMs: number;
  /** Larger replies are skipped. A larger answer to the handshake ends the connection. */
  readonly replySizeBytesMax: number;
}

/** A process that resumes has read what waited in its socket, including the end of the connection, within this time. */
const BACKLOG_MS = 1000;

/** One connection to one server: frames in and out, one write for each turn of the event loop, pings, timeouts. */
export class ServerConnection {
  readonly address: HostAddress;
  /** When bytes last arrived; before that, when the attempt began. */
  lastHeardMs: number;
  /** How long the socket took to open. */
  openMs = 0;
  readonly #in: ServerConnectionOptions;
  readonly #owner: ServerConnectionListener;
  readonly #channel: Channel;
  readonly #writer = new RecordWriter();
  readonly #reader = new RecordReader();
  readonly #splitter: FrameSplitter;
  #phase: 'opening' | 'handshake' | 'open' | 'down' = 'opening';
  #lastSentMs: number;
  #sessionTimeoutMs = 0;
  /** When bytes last ended a silence that is too long for a running process, which shows that this one was frozen. */
  #resumedAtMs = -Infinity;
  #timer: unknown;
  #flushIsDue = false;
  #full = false;

  constructor(inputs: ServerConnectionOptions, owner: ServerConnectionListener) {
    const { address, timers, transport } = inputs;
    this.#in = inputs;
    this.#owner = owner;
    this.address = address;
    this.#splitter = new FrameSplitter(inputs.replySizeBytesMax, {
      headSizeBytes: REPLY_HEADER_SIZE_BYTES,
      onHead: this.#onOversized,
    });
    this.lastHeardMs = timers.nowMs();
    this.#lastSentMs = this.lastHeardMs;
    this.#timer = timers.setTimeout(() => {
      this.#down(new ConnectTimeoutError(inputs.openTimeoutMs));
    }, inputs.openTimeoutMs);
    this.#channel = transport.connect(address, {
      onOpened: () => {
        this.#sendHandshake();
      },
      onBytes: (chunk) => {
        this.#take(chunk);
      },
      onDrained: () => {
        this.#full = false;
        this.scheduleFlush();
      },
      onClosed: (error) => {
        this.#closedByServer(error);
      },
    });
  }

  /** Requests are written here, a frame each, and sent at the end of the turn. */
  get frames(): RecordWriter {
    return this.#writer;
  }

  /** Whether the socket's buffer is full: further requests wait. */
  get isFull(): boolean {
    return this.#full;
  }

  /** Calls `onWritable` at the end of this turn, and then sends what was written. */
  scheduleFlush(): void {
    if (this.#flushIsDue || this.#phase === 'down') return;
    this.#flushIsDue = true;
    this.#in.timers.defer(this.#flush);
  }

  /** Destroys the connection, without an event. */
  drop(): void {
    this.#leave();
    this.#channel.destroy();
  }

  /** Sends what was written and ends the connection, without an event. */
  end(): void {
    if (this.#phase === 'down') return;
    // The system may try for minutes to connect, and would keep the process alive meanwhile.
    if (this.#phase === 'opening') {
      this.drop();
      return;
    }
    this.#send();
    this.#leave();
    this.#channel.end();
  }

  readonly #flush = (): void => {
    this.#flushIsDue = false;
    if (this.#phase === 'down') return;
    if (this.#phase === 'open' && !this.#full) this.#owner.onWritable();
    this.#send();
  };

  #send(): void {
    const writer = this.#writer;
    if (writer.length === 0) return;
    this.#lastSentMs = this.#in.timers.nowMs();
    this.#owner.onSent(this.#lastSentMs);
    // A copy, because the writer's memory is reused in the next turn while the socket may still hold these bytes.
    this.#full = !this.#channel.write(Buffer.from(writer.buffer.subarray(0, writer.length)));
    writer.clear();
  }

  #sendHandshake(): void {
    if (this.#phase !== 'opening') return;
    this.#phase = 'handshake';
    const { connectTimeoutMs, timers } = this.#in;
    this.openMs = timers.nowMs() - this.lastHeardMs;
    timers.clearTimeout(this.#timer);
    this.#timer = timers.setTimeout(
      () => this.#down(new ConnectTimeoutError(connectTimeoutMs)),
      Math.max(0, connectTimeoutMs - this.openMs),
    );
    const at = this.#writer.beginFrame();
    writeConnectRequest(this.#writer, this.#in.handshake);
    this.#writer.endFrame(at);
    this.#send();
  }

  #take(chunk: Buffer): void {
    if (this.#phase === 'down') return;
    const nowMs = this.#in.timers.nowMs();
    if (this.#isSilentAt(nowMs)) this.#resumedAtMs = nowMs;
    this.lastHeardMs = nowMs;
    try {
      this.#splitter.push(chunk, this.#onFrame);
    } catch (error) {
      if (!isProtocolError(error)) throw error;
      const isOther = this.#phase === 'handshake';
      this.#down(new Error(isOther ? otherProtocol(chunk) : `invalid reply: ${error.message}`, { cause: error }));
    }
  }

  readonly #onFrame = (buffer: Buffer, start: number, end: number): void => {
    const reader = this.#reader.reset(buffer, start, end);
    if (this.#phase === 'handshake') {
      if (end - start === REPLY_HEADER_SIZE_BYTES) {
        this.#handshakeRefused(reader);
        return;
      }
      this.#phase = 'open';
      this.#owner.onHandshake(readConnectResponse(reader));
      return;
    }
    const xid = reader.readInt();
    const zxid = reader.readLong();
    const err = reader.readInt();
    if (xid !== Xid.ping) this.#owner.onReply(xid, zxid, err, reader);
  };

  readonly #onOversized = (buffer: Buffer, start: number, replySizeBytes: number): void => {
    if (this.#phase !== 'open') throw new FrameLengthError(replySizeBytes, this.#in.replySizeBytesMax);
    const reader = this.#reader.reset(buffer, start, start + REPLY_HEADER_SIZE_BYTES);
    this.#owner.onOversizedReply(reader.readInt(), reader.readLong(), replySizeBytes);
  };

  /** A read-only server of Apache that grants no new sessions answers the handshake with an error. */
  #handshakeRefused(reader: RecordReader): void {
    reader.readInt();
    reader.readLong();
    const error = errorOfCode(reader.readInt(), 'connect', undefined);
    this.#down(new Error(`handshake rejected: ${error.message}`, { cause: error }));
  }

  /** Whether the server has not been heard for long. Bytes that have waited in the socket of a frozen process do not count, as they are old. */
  get isOutOfTouch(): boolean {
    const nowMs = this.#in.timers.nowMs();
    return this.#isSilentAt(nowMs) || nowMs - this.#resumedAtMs < BACKLOG_MS;
  }

  #isSilentAt(nowMs: number): boolean {
    return this.#sessionTimeoutMs > 0 && nowMs - this.lastHeardMs >= silenceMsMax(this.#sessionTimeoutMs);
  }

  /** Starts the pings. */
  keepAlive(sessionTimeoutMs: number): void {
    this.#sessionTimeoutMs = sessionTimeoutMs;
    this.#checkHeartbeat();
  }

  #checkHeartbeat(): void {
    this.#in.timers.clearTimeout(this.#timer);
    if (this.#phase === 'down') return;
    const nowMs = this.#in.timers.nowMs();
    const verdict = nextHeartbeat(nowMs, this.#lastSentMs, this.lastHeardMs, this.#sessionTimeoutMs);
    if (verdict.kind === 'dead') {
      this.#down(new Error(`no reply for ${Math.round(nowMs - this.lastHeardMs)} ms`));
      return;
    }
    if (verdict.kind === 'ping') {
      this.#ping();
      this.#checkHeartbeat();
      return;
    }
    this.#timer = this.#in.timers.setTimeout(() => {
      // The process may have been stopped for a while: it reads its sockets before it gives the connection up.
      this.#in.timers.defer(() => {
        this.#checkHeartbeat();
      });
    }, verdict.delayMs);
  }

  #ping(): void {
    const at = this.#writer.beginFrame();
    this.#writer.writeInt(Xid.ping);
    this.#writer.writeInt(OpCode.ping);
    this.#writer.endFrame(at);
    this.#send();
  }

  #closedByServer(error: Error | undefined): void {
    const isRejected = this.#phase === 'handshake' && (error === undefined || errorCodeOf(error) === 'ECONNRESET');
    if (isRejected) {
      const reason =
        'closes connections without an answer, as a server without a quorum does, or a port that wants TLS';
      this.#down(new Error(reason, error && { cause: error }), true);
    } else this.#down(error ?? new Error('the server closed the connection'), true);
  }

  #down(reason: Error, isRemoteClose = false): void {
    if (this.#phase === 'down') return;
    this.drop();
    this.#owner.onDown(reason, isRemoteClose);
  }

  #leave(): void {
    this.#phase = 'down';
    this.#splitter.stop();
    this.#in.timers.clearTimeout(this.#timer);
  }
}

/** The port belongs to another server, or to another part of this one. */
function otherProtocol(firstBytes: Buffer): string {
  const isHttp = firstBytes.toString('latin1', 0, 5) === 'HTTP/';
  return `does not speak ZooKeeper's protocol${isHttp ? ' but HTTP' : ''}; the port for clients is 2181 by default`;
}

/** Anything else is a bug of the client. */
function isProtocolError(error: unknown): error is Error {
  return [FrameLengthError, MalformedRecordError, ProtocolViolationError].some((fault) => error instanceof fault);
}

/** What an idle connection needs. */
type HeartbeatAction =
  /** Nothing for `delayMs`. */
  | { readonly kind: 'wait'; readonly delayMs: number }
  /** A ping, so that the session lives. */
  | { readonly kind: 'ping' }
  /** To be given up: there is still time to try another server while the session lives. */
  | { readonly kind: 'dead' };

const WAIT_MS_MIN = 1;

/** A client gives up a connection that has been silent for this long. */
const silenceMsMax = (sessionTimeoutMs: number): number => (sessionTimeoutMs * 2) / 3;

/**
 * Decides when to ping and when to give up a connection: ping after a third of the session timeout without sending, give up after two thirds
 * without receiving. At least one ping went unanswered by then.
 */
export function nextHeartbeat(
  nowMs: number,
  lastSentMs: number,
  lastHeardMs: number,
  sessionTimeoutMs: number,
): HeartbeatAction {
  const pingInMs = lastSentMs + sessionTimeoutMs / 3 - nowMs;
  const deadInMs = lastHeardMs + silenceMsMax(sessionTimeoutMs) - nowMs;
  if (deadInMs <= 0) return { kind: 'dead' };
  if (pingInMs <= 0) return { kind: 'ping' };
  return { kind: 'wait', delayMs: Math.max(Math.ceil(Math.min(pingInMs, deadInMs)), WAIT_MS_MIN) };
}
