import { ErrorCode, OpCode } from '@corral/model';
import { Queue } from '@corral/primitives';
import { ProtocolViolationError, type RecordReader } from '@corral/wire';
import {
  ConnectionLossError,
  InvalidOptionError,
  ReplyTooLargeError,
  RequestTooLargeError,
} from '../errors/connection-errors.js';
import { errorOfCode } from '../errors/error-of-code.js';
import { UnimplementedError } from '../errors/server-errors.js';
import type { ClientSettings } from '../options.js';
import type { ServerConnection } from '../session/server-connection.js';
import type { WatchKind, WatchRegistration } from '../watches/watch-table.js';
import type { Request, RequestOwner } from './request.js';

/** At most so much is encoded in one turn; the rest waits until it is sent. */
const TURN_SIZE_BYTES_MAX = 1024 * 1024;

/** Xids are positive and 32 bits wide. */
const XID_MAX = 0x7fff_ffff;

type SizeLimits = Pick<ClientSettings, 'requestSizeBytesMax' | 'replySizeBytesMax'>;

/** Receives what the replies imply. */
export interface RequestPipelineEvents {
  /** A reply has shown the server's newest zxid. */
  readonly answered: (zxid: number) => void;
  /** The server has answered an operation, possibly with an error. */
  readonly knows: (type: OpCode) => void;
  /** A reply has set a watch. */
  readonly watchSet: (kind: WatchKind, registration: WatchRegistration) => void;
  /** Whether the request has to set this watch; asked when it is written. */
  readonly needsWatch: (registration: WatchRegistration) => boolean;
  /** The server lacks an operation. */
  readonly refusedAsUnknown: (type: OpCode) => void;
}

/** Sends requests without waiting for replies. Replies arrive in order, so each belongs to the oldest request under way. */
export class RequestPipeline {
  readonly #queue = new RequestQueue();
  readonly #limits: SizeLimits;
  readonly #events: RequestPipelineEvents;
  #lastXid = 0;
  /** Called with the reply to `writeClose`. */
  #onSessionClosed: (() => void) | undefined;

  constructor(limits: SizeLimits, events: RequestPipelineEvents) {
    this.#limits = limits;
    this.#events = events;
  }

  /** Requests that wait to be sent or for their replies. */
  get size(): number {
    return this.#queue.size;
  }

  add(request: Request): void {
    this.#queue.add(request);
  }

  /** Writes as many requests as fit into one turn. */
  write(connection: ServerConnection): void {
    const { frames } = connection;
    while (frames.length < TURN_SIZE_BYTES_MAX) {
      const request = this.#queue.nextToSend();
      if (request === undefined) return;
      this.#writeOne(connection, request);
    }
    connection.scheduleFlush();
  }

  #writeOne({ frames }: ServerConnection, request: Request): void {
    const { registration, operation, path } = request;
    const body =
      registration === undefined
        ? request.body
        : { path: registration.path, watch: this.#events.needsWatch(registration) };
    const at = frames.beginFrame();
    frames.writeInt(this.#nextXid());
    frames.writeInt(operation.type);
    try {
      operation.write?.(frames, body as never);
    } catch (cause) {
      // A value of the wrong type, from untyped code, must not end the process.
      frames.truncate(at);
      request.fail(new InvalidOptionError(operation.name, 'has a value of the wrong type', { cause }));
      return;
    }
    const sizeBytes = frames.length - at - 4;
    const { requestSizeBytesMax } = this.#limits;
    if (sizeBytes > requestSizeBytesMax) {
      frames.truncate(at);
      request.fail(new RequestTooLargeError(operation.name, path, sizeBytes, requestSizeBytesMax));
      return;
    }
    frames.endFrame(at);
    request.xid = this.#lastXid;
    this.#queue.sent(request);
  }

  #nextXid(): number {
    this.#lastXid = this.#lastXid === XID_MAX ? 1 : this.#lastXid + 1;
    return this.#lastXid;
  }

  /** Closes the session, ahead of all waiting requests. */
  writeClose(connection: ServerConnection, onClosed: () => void): void {
    const { frames } = connection;
    const at = frames.beginFrame();
    frames.writeInt(this.#nextXid());
    frames.writeInt(OpCode.closeSession);
    frames.endFrame(at);
    this.#onSessionClosed = onClosed;
    connection.scheduleFlush();
  }

  /** Completes the oldest request. @throws ProtocolViolationError if the reply has another xid */
  take(xid: number, zxid: number, err: number, reader: RecordReader): void {
    if (this.#onSessionClosed !== undefined) {
      const closed = this.#onSessionClosed;
      this.#onSessionClosed = undefined;
      closed();
      return;
    }
    const request = this.#answered(xid, zxid);
    if (!request.settled) this.#answer(request, err, reader);
  }

  /** Fails the oldest request, because its reply is too large. @throws ProtocolViolationError if the reply has another xid */
  skip(xid: number, zxid: number, replySizeBytes: number): void {
    const request = this.#answered(xid, zxid);
    if (request.settled) return;
    const { operation, path } = request;
    request.fail(new ReplyTooLargeError(operation.name, path, replySizeBytes, this.#limits.replySizeBytesMax));
  }

  #answered(xid: number, zxid: number): Request {
    const request = this.#queue.nextAnswered();
    if (request === undefined) throw new ProtocolViolationError(`unexpected reply xid=${xid}`);
    if (request.xid !== xid) {
      request.fail(new ConnectionLossError(request.operation.name, request.path));
      throw new ProtocolViolationError(`unexpected reply xid=${xid}, expected xid=${request.xid}`);
    }
    this.#events.answered(zxid);
    if (!request.settled) request.trace?.answered(xid, zxid);
    this.#events.knows(request.operation.type);
    return request;
  }

  #answer(request: Request, err: number, reader: RecordReader): void {
    const { registration, body, operation, path } = request;
    if (err === ErrorCode.ok) {
      let result: unknown;
      try {
        result = operation.read(reader, body as never);
      } catch (cause) {
        request.fail(new ConnectionLossError(operation.name, path, { cause }));
        throw cause;
      }
      if (registration !== undefined)
        this.#events.watchSet(registration.kind === 'exists' ? 'data' : registration.kind, registration);
      request.succeed(result);
      return;
    }
    if (err === ErrorCode.noNode && registration?.kind === 'exists') this.#events.watchSet('exists', registration);
    if (err === ErrorCode.noNode && operation.absentIsAnswer === true) {
      request.succeed(undefined);
      return;
    }
    request.fail(errorOfCode(err, operation.name, path));
    if (err === ErrorCode.unimplemented) this.#events.refusedAsUnknown(operation.type);
  }

  /** The operation whose reply is due next. */
  get due(): OpCode | undefined {
    return this.#queue.due?.operation.type;
  }

  /** The server lacks this operation. Fails the request if it is due and a read; the outcome of a write is unknown. */
  refuseDue(type: OpCode): void {
    const request = this.#queue.due;
    if (request === undefined || request.settled) return;
    const { operation, path } = request;
    if (operation.type !== type || !operation.repeatable) return;
    const cause = new Error('the server disconnects at each attempt');
    request.fail(new UnimplementedError(operation.name, path, { cause }));
  }

  /**
   * Keeps repeatable requests for the next connection, and fails the others, whose outcome is unknown. `couldChange`: whether the server accepted
   * writes; if not, all requests are repeatable.
   */
  connectionLost(cause: Error, couldChange: boolean): void {
    this.#onSessionClosed = undefined;
    for (const request of this.#queue.connectionLost(couldChange)) {
      request.fail(new ConnectionLossError(request.operation.name, request.path, { cause }));
    }
  }

  /** Fails all requests. */
  failAll(errorFor: (request: Request) => Error): void {
    for (const request of this.#queue.takeAll()) if (!request.settled) request.fail(errorFor(request));
  }
}

/** After so many lost connections a request is failed: it may be the reason for them. */
const LOSSES_MAX = 8;

/** Abandoned requests are removed when there are more than these, and when they are the majority. */
const ABANDONED_MAX = 1024;

/** The requests of a client in order: those that wait to be sent, and those that wait for their replies. */
class RequestQueue implements RequestOwner {
  readonly #waiting = new Queue<Request>();
  readonly #underWay = new Queue<Request>();
  /** Abandoned requests among those that wait to be sent. */
  #abandonedCount = 0;

  /** All requests except the abandoned ones that were not sent. */
  get size(): number {
    return this.#waiting.size - this.#abandonedCount + this.#underWay.size;
  }

  /** The request whose reply is due next; it stays in the queue. */
  get due(): Request | undefined {
    return this.#underWay.first;
  }

  add(request: Request): void {
    request.owner = this;
    this.#waiting.push(request);
  }

  /** Without this, requests with a timeout would pile up while the client is disconnected. What was sent stays: its reply will come. */
  abandoned(request: Request): void {
    if (request.xid !== 0) return;
    this.#abandonedCount += 1;
    if (this.#abandonedCount < ABANDONED_MAX || this.#abandonedCount * 2 < this.#waiting.size) return;
    for (const waiting of this.#waiting.drain()) if (!waiting.settled) this.#waiting.push(waiting);
    this.#abandonedCount = 0;
  }

  /** The next request to send; abandoned ones are skipped. */
  nextToSend(): Request | undefined {
    for (;;) {
      const request = this.#waiting.shift();
      if (request === undefined || !request.settled) return request;
      this.#abandonedCount -= 1;
    }
  }

  sent(request: Request): void {
    this.#underWay.push(request);
  }

  /** Removes the request whose reply has arrived. */
  nextAnswered(): Request | undefined {
    return this.#underWay.shift();
  }

  /**
   * Puts repeatable requests back to the front, in order, and returns the others, whose outcome is unknown. `couldChange`: whether the server
   * accepted writes; if not, all requests are repeatable.
   */
  connectionLost(couldChange: boolean): Request[] {
    const outcomeUnknown: Request[] = [];
    const again: Request[] = [];
    for (const request of this.#underWay.drain()) {
      if (request.settled) continue;
      request.xid = 0;
      request.lossCount += 1;
      const mayRepeat = request.operation.repeatable || !couldChange;
      (mayRepeat && request.lossCount <= LOSSES_MAX ? again : outcomeUnknown).push(request);
    }
    const waiting = this.#waiting.drain();
    for (const request of again) this.#waiting.push(request);
    for (const request of waiting) this.#waiting.push(request);
    return outcomeUnknown;
  }

  /** Removes all requests, the oldest first. */
  takeAll(): Request[] {
    this.#abandonedCount = 0;
    return [...this.#underWay.drain(), ...this.#waiting.drain()];
  }
}
