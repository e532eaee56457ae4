import { ErrorCode, OpCode } from '@corral/model';
import { ProtocolViolationError, RecordReader, RecordWriter } from '@corral/wire';
import type { ChangeResult } from '@corral/znode';
import { auditLogin, auditWrite } from '../audit/audit-requests.js';
import { Authentication } from '../authentication/authentication.js';
import { ConnectRequests } from '../connections/connect-request.js';
import type { Connection, Frame } from '../connections/connection.js';
import { Admission, Allowances, Backpressure, setsWatch } from './admission.js';
import type { PendingRequest } from './pending-request.js';
import { ReadRequests } from './read-requests.js';
import { REPLY_ZXID_OFFSET, writeEmptyReply } from './replies.js';
import type { RequestContext } from './request-context.js';
import { SessionRequests } from './session-requests.js';
import { Turn } from './turn.js';
import { isWrite } from './write-decider.js';
import { WriteRequests } from './write-requests.js';

const REQUEST_HEADER_SIZE_BYTES = 8;

/**
 * Dispatches the frames of all connections, and keeps each connection's answers in the order of its requests. A read is answered at once,
 * or after the same connection's earlier writes. A write is answered once it is committed. A client that reads too slowly gets no more reads.
 */
export class ClientRequests {
  readonly #context: RequestContext;
  readonly #turn: Turn;
  readonly reads: ReadRequests;
  readonly #writes: WriteRequests;
  readonly #sessionRequests: SessionRequests;
  readonly #connectRequests: ConnectRequests;
  readonly #admission: Admission | undefined;
  readonly #allowances: Allowances | undefined;
  readonly #reader = new RecordReader();
  readonly #lateAnswer = new RecordWriter(256);
  readonly #backpressure: Backpressure;

  constructor(context: RequestContext) {
    this.#context = context;
    this.#turn = new Turn(context);
    this.#backpressure = new Backpressure(context);
    this.reads = new ReadRequests(context, this.#turn);
    this.#writes = new WriteRequests(context, this.#turn);
    const { authentication: options, superDigest } = context.options;
    const authentication = new Authentication(options, superDigest);
    this.#admission = Admission.of(options, authentication, this.#turn);
    this.#allowances = Allowances.of(context.options);
    this.#sessionRequests = new SessionRequests(context, this.#writes, authentication, this.#endLogin);
    this.#connectRequests = new ConnectRequests(context, this.#writes, authentication);
  }

  /** Handles one frame. @throws ProtocolViolationError when the connection must be closed. */
  handle(connection: Connection, buffer: Buffer, start: number, end: number): void {
    if (connection.closed) return;
    this.#turn.begin();
    this.#turn.noteFrame(connection);
    this.#dispatch(connection, buffer, start, end);
  }

  #dispatch(connection: Connection, buffer: Buffer, start: number, end: number): void {
    this.#turn.setFrame(buffer, start, end);
    switch (connection.phase) {
      case 'open':
        this.#request(connection, buffer, start, end);
        return;
      case 'new':
        if (this.#context.member.isSteppingDown?.() === true)
          this.#backpressure.hold(connection, { buffer, start, end });
        else this.#connectRequests.handle(connection, this.#reader.reset(buffer, start, end));
        return;
      case 'connecting':
        connection.wait(buffer, start, end);
        return;
      case 'authenticating':
        connection.framesBehindLogin.push({ buffer, start, end });
        return;
      case 'closing':
    }
  }

  #request(connection: Connection, buffer: Buffer, start: number, end: number): void {
    if (end - start < REQUEST_HEADER_SIZE_BYTES) {
      throw new ProtocolViolationError(`a request has at least ${String(REQUEST_HEADER_SIZE_BYTES)} bytes`);
    }
    const reader = this.#reader.reset(buffer, start, end);
    const xid = reader.readInt();
    const type = reader.readInt();
    if (this.#mustWait(connection, type)) {
      this.#backpressure.hold(connection, { buffer, start, end });
      return;
    }
    if (this.#backpressure.isOverWindow(connection) && isWrite(type)) {
      this.#backpressure.holdForWindow(connection, { buffer, start, end });
      return;
    }
    const fault = this.#admission === undefined ? ErrorCode.ok : this.#admission.check(connection, type);
    if (fault !== ErrorCode.ok) {
      this.#turnAway(connection, xid, fault);
    } else if (connection.session?.closing === true) {
      this.#writes.refuse(connection, xid, type, ErrorCode.sessionExpired);
    } else if (!this.#isAllowed(connection, type, buffer, start, end)) {
      this.#writes.refuse(connection, xid, type, ErrorCode.throttledOp);
    } else {
      this.#turn.noteRequest(type, reader);
      if (isWrite(type)) this.#writes.handle(connection, reader, xid, type);
      else if (!this.reads.includes(type)) this.#sessionRequests.handle(connection, reader, xid, type);
      else if (connection.outstandingRequests > 0 || connection.channel.isFull) connection.wait(buffer, start, end);
      else this.#read(connection, reader, xid, type);
    }
  }

  /** Whether the next leader has to decide the request, or one before it. */
  #mustWait({ heldFrames }: Connection, type: number): boolean {
    const needsLeader = type === OpCode.endSession || !this.reads.includes(type);
    return heldFrames.length > 0 || (needsLeader && this.#context.member.isSteppingDown?.() === true);
  }

  /** Handles what another service has left unanswered on this connection, then continues to read from it. */
  resume(connection: Connection, frames: readonly Frame[]): void {
    this.#turn.begin();
    this.#dispatchHeld(connection, frames);
    if (connection.heldFrames.length === 0) this.#backpressure.resume(connection);
    this.endTurn(connection);
  }

  /** Whether the request is within the limits of its caller. */
  #isAllowed(connection: Connection, type: number, buffer: Buffer, start: number, end: number): boolean {
    if (connection.hasFullWatches && setsWatch(type, buffer, end)) return false;
    return this.#allowances === undefined || this.#allowances.take(connection, type, end - start, this.#turn.nowMs);
  }

  #read(connection: Connection, reader: RecordReader, xid: number, type: number): void {
    if (this.#allowances === undefined) {
      this.reads.answer(connection, reader, xid, type);
      return;
    }
    const before = connection.channel.outgoing().length;
    this.reads.answer(connection, reader, xid, type);
    this.#allowances.spend(connection, connection.channel.outgoing().length - before);
  }

  /** As ZooKeeper does with `enforce.auth.enabled`. */
  #turnAway(connection: Connection, xid: number, code: ErrorCode): void {
    const { member, ports } = this.#context;
    if (ports.audit !== undefined) auditLogin(ports.audit, connection, '', code);
    writeEmptyReply(connection.channel.outgoing(), xid, 0, code);
    member.closeConnection(connection);
  }

  /** All frames of a chunk are handled. */
  endTurn(connection: Connection): void {
    const { session } = connection;
    const { ports, sessions } = this.#context;
    const nowMs = ports.clock.monotonicMs();
    if (session !== undefined) sessions.touch(session, nowMs);
    this.#turn.noteReadLatency(connection, nowMs);
    this.#turn.end();
    this.#boundWatches(connection);
    this.#backpressure.throttle(connection);
    ports.flushConnections();
  }

  /** All requests of a committed batch are answered. */
  endBatch(): void {
    for (const connection of this.#backpressure.takeReleased()) this.#release(connection);
    this.#turn.end();
    this.#backpressure.unthrottleAll();
    this.#context.ports.flushConnections();
  }

  /** Handles the frames that waited for the window. The client's pings are behind them, so this counts as a sign of life. */
  #release(connection: Connection): void {
    this.#turn.begin();
    if (connection.session !== undefined) this.#context.sessions.touch(connection.session, this.#turn.nowMs);
    this.#dispatchHeld(connection, connection.heldFrames.splice(0));
    if (!connection.closed) this.#continue(connection);
  }

  /** The connection is closed. */
  forget(connection: Connection): void {
    this.#backpressure.forget(connection);
    connection.saslExchange?.end?.();
    connection.saslExchange = undefined;
    this.reads.forget(connection);
  }

  /** The connection's unsent bytes have been sent. */
  drained(connection: Connection): void {
    if (!connection.isStalled) return;
    this.#turn.begin();
    this.#continue(connection);
    this.endTurn(connection);
  }

  #boundWatches(connection: Connection): void {
    const { options, tree } = this.#context;
    const sizeBytes = tree.dataWatches.sizeBytesOf(connection) + tree.childWatches.sizeBytesOf(connection);
    const sizeBytesMax = options.watchBytesPerConnectionMax;
    connection.hasFullWatches = sizeBytes > sizeBytesMax;
    // Only what a client restores after a reconnect can be so much more.
    if (sizeBytes <= 2 * sizeBytesMax || connection.closed) return;
    connection.channel.abort(`its watches take ${String(sizeBytes)} bytes, over ${String(2 * sizeBytesMax)}`);
  }

  /** Answers a request whose transaction is applied, then the requests that waited behind it. */
  complete(pending: PendingRequest, result: ChangeResult | ChangeResult[]): void {
    const { connection, transaction, type } = pending;
    const closesSession = type === OpCode.closeSession && transaction !== undefined;
    this.#turn.begin();
    const { audit } = this.#context.ports;
    if (audit !== undefined) auditWrite(audit, pending);
    if (closesSession) this.#context.sessions.closed(transaction.header.sessionId, connection);
    if (connection === undefined || connection.closed) return;
    if (pending.refusal === ErrorCode.sessionMoved) {
      // The session has moved to another member by a late connect request. As in ZooKeeper, the client reconnects and gets it back.
      this.#context.member.closeConnection(connection);
      return;
    }
    // The connection is closed after this answer.
    if (closesSession) connection.ended = true;
    if (type === OpCode.createSession) {
      this.#connectRequests.answer(connection, pending);
      this.#handleDeferred(connection);
    } else if (connection.isStalled) {
      this.#delayAnswer(connection, pending, result);
      return;
    } else {
      this.#writes.answer(connection, pending, result, connection.channel.outgoing());
      connection.writesAnswered += 1;
    }
    this.#continue(connection);
  }

  /** Keeps an answer until the reads before it are answered. */
  #delayAnswer(connection: Connection, pending: PendingRequest, result: ChangeResult | ChangeResult[]): void {
    const writer = this.#lateAnswer;
    writer.clear();
    this.#writes.answer(connection, pending, result, writer);
    connection.lateAnswers.push(Buffer.from(writer.buffer.subarray(0, writer.length)));
  }

  /** Handles the requests that arrived before the connect response. */
  #handleDeferred(connection: Connection): void {
    const held: Frame[] = [];
    for (let frame = connection.nextReady(); frame !== undefined; frame = connection.nextReady()) held.push(frame);
    this.#dispatchHeld(connection, held);
  }

  /** Answers a step of a login that has taken longer than its turn, then what has arrived since. */
  readonly #endLogin = (connection: Connection, answer: () => void): void => {
    if (connection.closed) return;
    this.#turn.begin();
    connection.phase = 'open';
    answer();
    this.#dispatchHeld(connection, connection.framesBehindLogin.splice(0));
    if (!connection.paused && connection.phase === 'open') connection.channel.resumeReading();
    this.endTurn(connection);
  };

  #dispatchHeld(connection: Connection, held: readonly Frame[]): void {
    try {
      for (const { buffer, start, end } of held) if (!connection.closed) this.#dispatch(connection, buffer, start, end);
    } catch (error) {
      if (!(error instanceof ProtocolViolationError)) throw error;
      connection.channel.abort(error.message);
    }
  }

  /** Continues after an answer. */
  #continue(connection: Connection): void {
    this.#answerWaiting(connection);
    this.#backpressure.unthrottle(connection);
    if (connection.ended && connection.outstandingRequests === 0) this.#context.member.closeConnection(connection);
  }

  /** Answers reads that no longer wait for a write, and the delayed answers behind them, until the connection is full. */
  #answerWaiting(connection: Connection): void {
    for (;;) {
      while (!connection.channel.isFull) {
        const read = connection.nextReady();
        if (read === undefined) break;
        const reader = this.#reader.reset(read.buffer, read.start, read.end);
        const xid = reader.readInt();
        this.#read(connection, reader, xid, reader.readInt());
      }
      const late = connection.isStalled ? undefined : connection.lateAnswers.shift();
      if (late === undefined) return;
      // The reads before it may have shown a newer zxid, and a client must never see an older one after that.
      late.writeBigInt64BE(BigInt(this.#context.tree.appliedZxid), REPLY_ZXID_OFFSET);
      connection.channel.outgoing().writeBytes(late, 0, late.length);
      connection.writesAnswered += 1;
    }
  }
}
