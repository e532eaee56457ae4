/**
 * Chooses how the messages of a link travel. A WebSocket costs far less than a request for each message, but only the long poll passes
 * every proxy, explains a refusal, and searches for a platform that reaches the ensemble. So a link begins with the long poll, changes to a
 * socket once it runs, and polls again for a while after any doubt about the socket.
 *
 * Both carry the same messages, and `link.ts` decides what they say and how long they may take.
 */
import {
  NoAnswerError,
  type PlatformSocket,
  type PlatformSockets,
  PlatformUnreachableError,
  type SocketEnding,
  type SocketListener,
} from '@corral/platform-client';
import { backoffMs, jitteredMs, messageOf } from '@corral/primitives';
import { offLoop } from '@corral/timing';
import type { LinkAnswer } from '../../contract/processes/link.js';
import { type Connection, remoteProblem } from '../connection.js';

const PATH = '/v1/link';
/** `ws` is loaded once a link has run for this long. */
const LOAD_AFTER_MS = 1000;
/** The time for which a link polls after a failed socket. It grows while sockets fall silent, because each of those delays news. */
const POLL = { minMs: 60_000, maxMs: 3_600_000 };
/** A socket that has worked for this long shows that the path carries frames. */
const PROVEN_MS = 60_000;
/** A proxy keeps its old workers after a reload until their sockets have ended, so a process replaces its socket after about this time. */
const AGE_MS_MAX = 30 * 60_000;
/** A platform that still lacks the ensemble at its second answer is not merely waiting for an election. */
const STALE_ANSWERS_MAX = 2;
/** While every port is closed, a process dials only its own platform this often between two tries of all, so that a fleet returns spread. */
const REDIAL = { ownCount: 3, pauseMs: 700 };
/** With one URL, a socket stays open for this long after its timeout, as a long poll does. */
const LATE_ANSWER_MS = 8000;

/** One message, and the callbacks for its outcome. */
export interface Exchange {
  sequence: number;
  readonly text: string;
  /** This is the same object for as long as the messages differ only in their sequence numbers. */
  readonly content: object;
  readonly timeoutMs: number;
  /** Called if the platform answers after the timeout. Without it, the connection is closed at the timeout. */
  readonly onLateAnswer: (() => void) | undefined;
  /** Called when the platform repeats its answer. Returns the next sequence number if the process may repeat its message. */
  onRepeat(): number | undefined;
  /** Called when the message should be composed and sent again at once. */
  onInterrupted(): void;
  /** Sends the message as a long poll. */
  poll(): void;
  resolve(answer: LinkAnswer): void;
  reject(error: unknown): void;
}

export class LinkCarrier implements SocketListener {
  readonly #connection: Connection;
  #socket: PlatformSocket | undefined;
  #openedAtMs = 0;
  #replacesAtMs = Infinity;
  /** Whether the socket was dialed, and was not the connection of a poll that had just been answered. */
  #isDialed = false;
  #pollsUntilMs = Infinity;
  #cancelLoad: (() => void) | undefined;
  #silenceCount = 0;
  #staleAnswerCount = 0;
  /** The long poll has just been answered, so its connection is idle and leads to a platform that works. */
  #mayUpgrade = false;
  /** The platform of the last socket, if that has ended and the link has not polled since. */
  #lastUrl: string | undefined;
  #isOutage = false;
  /** The exchange whose message is on the socket, and has no answer yet. */
  #exchange: Exchange | undefined;
  #sentContent: object | undefined;
  #lastAnswer: LinkAnswer | undefined;
  #timer: unknown;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  get #sockets(): PlatformSockets {
    return this.#connection.platform.sockets;
  }

  /** The longest pause after a failure. It is short while only dials are repeated. */
  get pauseMsMax(): number {
    return this.#isOutage ? this.#redialPauseMs() : Infinity;
  }

  start(): void {
    const { clock } = this.#connection;
    if (this.#pollsUntilMs !== Infinity) return;
    const allow = (): void => void (this.#pollsUntilMs = -Infinity);
    const load = (): void => void offLoop(this.#sockets.load()).then(allow, warnOfPolling);
    this.#cancelLoad = clock.background.after(LOAD_AFTER_MS, load);
  }

  stop(): void {
    const exchange = this.#exchange;
    this.#cancelLoad?.();
    this.#closeSocket();
    this.#lastUrl = undefined;
    this.#mayUpgrade = this.#isOutage = false;
    exchange?.onInterrupted();
  }

  /**
   * Opens a socket if the next message should use one. During an outage, it keeps dialing for a while unless the process `hasNews`.
   * The promise rejects with a `ProblemError`.
   */
  prepare(timeoutMs: number, hasNews: () => boolean, signal: AbortSignal): Promise<void> | undefined {
    this.#closeIfOutdated();
    const mustPoll = this.#connection.clock.nowMs() < this.#pollsUntilMs;
    if (this.#socket !== undefined || mustPoll || (!this.#mayUpgrade && this.#lastUrl === undefined)) return undefined;
    const opening = this.#mayUpgrade ? this.#sockets.upgrade(PATH, timeoutMs) : this.#dial(timeoutMs, hasNews, signal);
    this.#isDialed = !this.#mayUpgrade;
    this.#mayUpgrade = false;
    return opening.then(
      (socket) => (signal.aborted ? socket?.close() : this.#use(socket)),
      (error: unknown) => this.#failToOpen(error),
    );
  }

  send(exchange: Exchange): void {
    this.#mayUpgrade = false;
    if (this.#socket === undefined) return this.#poll(exchange);
    this.#exchange = exchange;
    this.#sendFrame(exchange);
  }

  noteAnswer({ isCurrent }: LinkAnswer): void {
    this.#staleAnswerCount = isCurrent ? 0 : this.#staleAnswerCount + 1;
    this.#mayUpgrade = isCurrent && this.#socket === undefined && this.#lastUrl === undefined;
    if (this.#staleAnswerCount < STALE_ANSWERS_MAX) return;
    this.#closeSocket();
    this.#lastUrl = undefined;
  }

  onText(text: string): void {
    let answer: LinkAnswer & { readonly sequence?: number };
    try {
      answer = JSON.parse(text) as typeof answer;
    } catch {
      return this.onClose('refused');
    }
    if (answer?.sequence === undefined || answer.sequence !== this.#exchange?.sequence) return;
    this.#lastAnswer = { ...answer, events: [] };
    this.#takeExchange()!.resolve(answer);
  }

  /** A process at rest answers here, without a promise, a signal or JSON. */
  onRepeat(sequence: number): void {
    const exchange = this.#exchange;
    if (sequence !== exchange?.sequence || this.#lastAnswer === undefined) return;
    const next = this.#mayRepeat() ? exchange.onRepeat() : undefined;
    if (next === undefined) return this.#takeExchange()!.resolve(this.#lastAnswer);
    exchange.sequence = next;
    this.#sendFrame(exchange);
  }

  onClose(ending: SocketEnding): void {
    const exchange = this.#exchange;
    const hasServed = this.#lastAnswer !== undefined;
    if (ending === 'moved') this.#sockets.leave(this.#socket!, false);
    this.#closeSocket();
    if (ending === 'refused') this.#pollFor(POLL.minMs);
    else if (!hasServed) this.#pollAfterFailure();
    exchange?.onInterrupted();
  }

  /** A socket with a waiting message is kept, because hanging up on that tells the platform that the process has ended. */
  #closeIfOutdated(): void {
    if (this.#socket === undefined || this.#exchange !== undefined) return;
    if (!this.#isOld() && this.#sockets.hasCurrentCredentials(this.#socket)) return;
    this.#closeSocket();
    // A function that makes a new token for each call would otherwise cost a connection for each message.
    if (this.#connection.clock.nowMs() - this.#openedAtMs < PROVEN_MS) this.#pollFor(POLL.minMs);
  }

  /** A token that cannot be read fails the next message, where the error can be reported. */
  #mayRepeat(): boolean {
    try {
      return !this.#isOld() && this.#sockets.hasCurrentCredentials(this.#socket!);
    } catch {
      return false;
    }
  }

  #isOld(): boolean {
    return this.#connection.clock.nowMs() >= this.#replacesAtMs;
  }

  async #dial(timeoutMs: number, hasNews: () => boolean, signal: AbortSignal): Promise<PlatformSocket | undefined> {
    for (let count = 0; this.#isOutage && count < REDIAL.ownCount && !hasNews(); count += 1) {
      try {
        return await this.#sockets.dial(PATH, timeoutMs, [this.#lastUrl!]);
      } catch (error) {
        if (!isRefusedDial(error)) throw error;
      }
      await this.#connection.clock.background.sleep(this.#redialPauseMs(), signal);
    }
    return this.#sockets.dial(PATH, timeoutMs);
  }

  #redialPauseMs(): number {
    return jitteredMs(REDIAL.pauseMs, this.#connection.random(), 0.5, 1.5);
  }

  #use(socket: PlatformSocket | undefined): void {
    this.#isOutage = false;
    if (socket === undefined || socket.isClosed) return this.#pollAfterFailure();
    this.#socket = socket;
    this.#openedAtMs = this.#connection.clock.nowMs();
    this.#replacesAtMs = this.#openedAtMs + jitteredMs(AGE_MS_MAX, this.#connection.random(), 0.75, 1.25);
    socket.listener = this;
  }

  #failToOpen(error: unknown): void {
    this.#isOutage = this.#lastUrl !== undefined && isRefusedDial(error);
    if (!this.#isOutage) this.#pollAfterFailure();
    // After a timeout at one of several platforms, the long poll tries the others at once.
    const hasOthers =
      error instanceof PlatformUnreachableError && error.failures.length === 1 && !this.#sockets.hasOneUrl;
    if (this.#isOutage || !hasOthers) throw this.#problemOf(error);
  }

  #poll(exchange: Exchange): void {
    this.#lastUrl = undefined;
    exchange.poll();
  }

  /**
   * A dial may have reached a platform that is starting, or a proxy that has not noticed a lost one yet, so one answered poll clears that
   * doubt. A failure right after such a poll shows that the path carries no sockets.
   */
  #pollAfterFailure(): void {
    if (this.#isDialed) this.#lastUrl = undefined;
    else this.#pollFor(POLL.minMs);
  }

  #pollFor(durationMs: number): void {
    const { clock, random } = this.#connection;
    this.#pollsUntilMs = clock.nowMs() + jitteredMs(durationMs, random(), 1, 1.25);
  }

  #sendFrame({ content, sequence, text, timeoutMs }: Exchange): void {
    if (content === this.#sentContent) this.#socket!.repeat(sequence);
    else this.#socket!.send(text);
    this.#sentContent = content;
    this.#timeOutIn(timeoutMs);
  }

  #timeOutIn(delayMs: number): void {
    const { background } = this.#connection.clock;
    background.clearTimeout(this.#timer);
    this.#timer = background.setTimeout(this.#checkSilence, delayMs);
  }

  /** A process whose own event loop was blocked first reads what has arrived. A large answer may take longer while its bytes keep coming. */
  readonly #checkSilence = (): void => {
    const { clock } = this.#connection;
    const timer = this.#timer;
    clock.defer(() => {
      if (this.#timer !== timer || this.#exchange === undefined) return;
      const leftMs = this.#socket!.heardAtMs + this.#exchange.timeoutMs - clock.nowMs();
      if (leftMs > 0) this.#timeOutIn(leftMs);
      else this.#giveUp(this.#socket!, this.#exchange);
    });
  };

  #giveUp(socket: PlatformSocket, exchange: Exchange): void {
    const { clock } = this.#connection;
    const { hasOneUrl } = this.#sockets;
    const cause = new NoAnswerError(`no answer within ${exchange.timeoutMs} ms`);
    if (clock.nowMs() - this.#openedAtMs > PROVEN_MS) this.#silenceCount = 0;
    this.#pollFor(backoffMs(this.#silenceCount++, POLL));
    this.#sockets.leave(socket, true);
    this.#forgetSocket();
    if (hasOneUrl && exchange.onLateAnswer !== undefined) this.#awaitLateAnswer(socket, exchange.onLateAnswer);
    else socket.close(cause);
    if (hasOneUrl) exchange.reject(this.#problemOf(new PlatformUnreachableError([{ url: socket.target.url, cause }])));
    else this.#poll(exchange);
  }

  #awaitLateAnswer(socket: PlatformSocket, onLateAnswer: () => void): void {
    const cancel = this.#connection.clock.background.after(LATE_ANSWER_MS, () => socket.close());
    const onAnswer = (): void => {
      cancel();
      socket.close();
      onLateAnswer();
    };
    socket.listener = { onText: onAnswer, onRepeat: onAnswer, onClose: cancel };
  }

  #takeExchange(): Exchange | undefined {
    const exchange = this.#exchange;
    this.#connection.clock.clearTimeout(this.#timer);
    this.#exchange = this.#timer = undefined;
    return exchange;
  }

  #closeSocket(): void {
    this.#socket?.close();
    this.#forgetSocket();
  }

  #forgetSocket(): void {
    this.#takeExchange();
    this.#lastUrl = this.#socket?.target.url ?? this.#lastUrl;
    this.#socket = this.#sentContent = this.#lastAnswer = undefined;
  }

  #problemOf(error: unknown): unknown {
    const problem = remoteProblem(error) ?? error;
    this.#connection.reachability.noteError(problem);
    return problem;
  }
}

/** The long poll works without the library, but costs the platforms several times as much. */
function warnOfPolling(error: unknown): void {
  process.emitWarning(
    `Corral polls instead of using a WebSocket, because the package ws failed to load: ${messageOf(error)}. In an ES module bundle, define require with createRequire, or leave ws external`,
  );
}

const isRefusedDial = (error: unknown): boolean => error instanceof PlatformUnreachableError && !error.hasTimedOut;
