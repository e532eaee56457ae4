/**
 * The platform's end of a link on a WebSocket. A text frame is a message or an answer of the long poll. A binary frame holds only a
 * sequence number: from a process it repeats the last message, and from the platform the last answer without its events.
 *
 * The invariant is that a socket lasts only as long as it carries the latest message of one link, so the limits on links also bound the
 * sockets. Any refusal closes the socket, and its process then gets the reason from the long poll.
 */
import { ProblemError } from '@corral/api';
import { invalidField, LINK, type LinkMessageDto } from '@corral/api/internal';
import { ANONYMOUS, type Caller } from '@corral/serving';
import type { Subject } from '@corral/serving/rules';
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import type { ArrivingCall } from '../../core/admission/admission-control.js';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { REBALANCING } from '../../core/limits/open-streams.js';
import type { UnreadBytes } from '../../core/limits/unread-bytes.js';
import type { Call } from '../../core/operations/call.js';
import { KEEPALIVE_MS } from '../../transport/http/event-stream.js';
import type { LinkService } from './link.service.js';
import type { Answer, Reply } from './process-link.js';
import { SEQUENCE_BYTES, SocketWriter } from './socket-writer.js';

/** A socket must send its first message within this time, as a request must send its headers. */
const FIRST_MESSAGE_MS_MAX = 10_000;
/** The process has this long to confirm a closing frame. */
const CLOSE_MS_MAX = 1000;
/** The status codes of RFC 6455 and its registry. */
const CLOSE_CODES = { ended: 1001, refused: 1008, stopping: 1012, rebalancing: 1013 };

export interface SocketHost {
  readonly links: LinkService;
  readonly ensemble: Ensemble;
  readonly unread: UnreadBytes;
  /** Sets the caller of a frame, and counts it against its rate. @throws ProblemError */
  admit(call: SocketCall, isRepeat: boolean): void;
  /** @throws ProblemError if the text is no valid message */
  read(text: string): LinkMessageDto;
  /** `reason` is absent unless the platform has closed the socket because of an error. */
  onClosed(call: SocketCall, reason: unknown): void;
}

/** One call stands for all messages of a socket. */
export class SocketCall implements Call, ArrivingCall, Reply {
  caller: Caller = ANONYMOUS;
  subject: Subject | undefined;
  /** The kind of the problem that has ended the socket, for the audit log. */
  problem: string | undefined;
  readonly address: string;
  readonly admission = LINK.operations.exchange.rate;
  readonly bodyBytes = 0;
  readonly patienceMs = 0;
  readonly #host: SocketHost;
  #webSocket!: WebSocket;
  #writer!: SocketWriter;
  #message: LinkMessageDto | undefined;
  #isMoving = false;
  #isClosing = false;
  #timer: unknown;
  #onHangUp: (() => void) | undefined;

  constructor(
    host: SocketHost,
    readonly socket: Socket,
    readonly authorization: string | undefined,
  ) {
    this.#host = host;
    this.address = socket.remoteAddress ?? '';
  }

  get connection(): object {
    return this.socket;
  }

  get isGone(): boolean {
    return this.#isClosing;
  }

  serve(webSocket: WebSocket): void {
    const { clock } = this.#host.ensemble;
    this.#webSocket = webSocket;
    this.#writer = new SocketWriter(webSocket, this.socket, this.#host.unread);
    this.#timer = clock.background.setTimeout(() => this.#close(CLOSE_CODES.ended), FIRST_MESSAGE_MS_MAX);
    webSocket.on('message', (data: Buffer, isBinary) => this.#take(data, isBinary));
    // `ws` has sent its own closing frame by then, for a frame that is too large or malformed.
    webSocket.on('error', ({ message }) => this.reject(new ProblemError('malformed-request', message)));
    webSocket.on('close', () => {
      clock.clearTimeout(this.#timer);
      if (this.#isClosing) return;
      this.#isClosing = true;
      this.#host.onClosed(this, undefined);
      this.#onHangUp?.();
    });
  }

  /** Asks the process to continue at another platform, after its next answer. */
  move(): void {
    this.#isMoving = true;
  }

  resolve(answer: Answer, sequence: number): void {
    // A message that the next one on this socket has replaced needs no answer.
    if (sequence !== this.#message?.sequence) return;
    this.#writer.send(answer, sequence);
    if (this.#isMoving) this.#writer.whenWritten(() => this.reject(REBALANCING));
  }

  repeat(sequence: number): void {
    this.#writer.repeat(sequence);
    if (this.#isMoving) this.reject(REBALANCING);
  }

  reject(error: unknown): void {
    const { kind } = problemOf(error);
    const whenStopping = error === REBALANCING ? CLOSE_CODES.rebalancing : CLOSE_CODES.stopping;
    this.#close(kind === 'stopping' ? whenStopping : CLOSE_CODES.refused, kind, error);
  }

  release(reason?: Error): void {
    if (reason === undefined) this.#close(CLOSE_CODES.ended);
    else this.reject(reason);
  }

  describe(): ReturnType<ArrivingCall['describe']> {
    return { port: 'http', operation: 'GET /v1/link', path: '/v1/link', problem: this.problem };
  }

  checkConnected(): void {
    if (this.isGone) throw new ProblemError('stopping', 'the process has hung up');
  }

  onHangUp(listener: () => void): void {
    this.#onHangUp = listener;
  }

  keepConnection(): () => boolean {
    // Only TCP finds a host that has vanished.
    if (!this.isGone) this.socket.setKeepAlive(true, KEEPALIVE_MS);
    return () => !this.isGone;
  }

  whileConnected<T>(): Promise<T> {
    return Promise.reject(new Error('an operation that waits for a grant cannot run on a link'));
  }

  #take(data: Buffer, isBinary: boolean): void {
    if (this.#isClosing) return;
    try {
      this.#host.admit(this, isBinary);
      const last = this.#message;
      const message = isBinary ? repeated(last, data) : this.#host.read(data.toString());
      if (last === undefined) this.#host.ensemble.clock.clearTimeout(this.#timer);
      else if (message.process !== last.process) throw invalidField('process', 'must stay the same on a socket');
      else if (message.sequence <= last.sequence) throw invalidField('sequence', 'must grow on a socket');
      this.#message = message;
      this.#host.links.hold(message, this, this, isBinary);
    } catch (error) {
      this.reject(error);
    }
  }

  #close(code: number, text?: string, reason?: unknown): void {
    if (this.#isClosing) return;
    const { background } = this.#host.ensemble.clock;
    this.#isClosing = true;
    this.#host.onClosed(this, reason);
    this.#webSocket.close(code, text);
    background.clearTimeout(this.#timer);
    this.#timer = background.setTimeout(() => this.#webSocket.terminate(), CLOSE_MS_MAX);
  }
}

/** @throws ProblemError */
function repeated(last: LinkMessageDto | undefined, frame: Buffer): LinkMessageDto {
  if (last === undefined || frame.length !== SEQUENCE_BYTES)
    throw new ProblemError('malformed-request', `a binary frame has ${SEQUENCE_BYTES} bytes, and follows a message`);
  return { ...last, sequence: frame.readUIntBE(0, SEQUENCE_BYTES) };
}
