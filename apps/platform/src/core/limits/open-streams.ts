import { ProblemError } from '@corral/api';
import { type Caller, limitKeyOf, type Requester } from '@corral/serving';
import { tooManyRequests } from '../errors/problem-of.js';
import { unauthenticated } from '../security/authenticator.js';

/** When a caller without a free stream should come again. */
const RETRY_MS = 5_000;

/** Why a stream is ended for balance. It is of the kind that callers already answer by resuming the stream. */
export const REBALANCING = new ProblemError(
  'stopping',
  'the platform has more than its share of connections; connect to another',
);

/** A request that may become a stream. */
export interface StreamRequester extends Requester {
  /** Its socket, or its HTTP/2 session. */
  readonly connection?: object | undefined;
  /** It cannot resume at another platform: a wait for a lock would lose its place in line. */
  readonly isPinned?: boolean;
}

/** A stream that was let in. */
export interface OpenStream {
  /** Aborts when the platform stops, and when the caller is not known any more. */
  readonly signal: AbortSignal;
  abort(reason: Error): void;
  leave(): void;
}

/** An open stream with its caller. A long poll takes a callback, because a signal for each poll would cost more than its reply. */
class Entry implements OpenStream {
  readonly caller: Caller;
  readonly limitKey: string;
  readonly requester: StreamRequester;
  readonly #streams: OpenStreams;
  readonly #onAbort: ((reason: Error) => void) | undefined;
  #controller: AbortController | undefined;

  constructor(streams: OpenStreams, requester: StreamRequester, onAbort?: (reason: Error) => void) {
    this.requester = requester;
    this.caller = requester.caller;
    this.limitKey = limitKeyOf(requester);
    this.#streams = streams;
    this.#onAbort = onAbort;
  }

  get isLongPoll(): boolean {
    return this.#onAbort !== undefined;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  abort(reason: Error): void {
    if (this.#onAbort !== undefined) return this.#onAbort(reason);
    this.#controller ??= new AbortController();
    this.#controller.abort(reason);
  }

  leave(): void {
    this.#streams.leave(this);
  }
}

/** How many streams may be open, of all callers and of each. */
export interface StreamLimits {
  readonly streamsMax: number;
  readonly streamsPerCallerMax: number;
}

/**
 * The watches, streams and long polls that are open: how many there may be, and their end when the platform stops or when the caller's
 * token is revoked.
 */
export class OpenStreams {
  readonly #limits: StreamLimits;
  readonly #isKnown: (caller: Caller) => boolean;
  readonly #open = new Set<Entry>();
  readonly #openByCaller = new Map<string, number>();
  readonly #onEnter: (requester: Requester) => void;
  #stopping = false;

  constructor(
    limits: StreamLimits,
    isKnown: (caller: Caller) => boolean = () => true,
    onEnter: (requester: Requester) => void = () => undefined,
  ) {
    this.#onEnter = onEnter;
    this.#limits = limits;
    this.#isKnown = isKnown;
  }

  get count(): number {
    return this.#open.size;
  }

  get isStopping(): boolean {
    return this.#stopping;
  }

  /**
   * Counts a stream of an authenticated caller in; call `leave` at its end. When the platform ends it, `onAbort` is called, or `signal` aborts.
   * @throws ProblemError
   */
  enter(requester: StreamRequester, onAbort?: (reason: Error) => void): OpenStream {
    this.checkRoom(requester);
    // The token may have been taken back while the request was under way.
    if (!this.#isKnown(requester.caller)) throw revoked(requester.caller);
    const entry = new Entry(this, requester, onAbort);
    this.#open.add(entry);
    this.#openByCaller.set(entry.limitKey, this.#countOf(entry.limitKey) + 1);
    this.#onEnter(requester);
    return entry;
  }

  /** @internal */
  leave(entry: Entry): void {
    if (!this.#open.delete(entry)) return;
    const count = this.#countOf(entry.limitKey) - 1;
    if (count === 0) this.#openByCaller.delete(entry.limitKey);
    else this.#openByCaller.set(entry.limitKey, count);
  }

  /** Ends those whose callers are not known any more. */
  recheck(): void {
    for (const entry of this.#open) if (!this.#isKnown(entry.caller)) entry.abort(revoked(entry.caller));
  }

  pinnedConnections(): Set<unknown> {
    const pinned = new Set<unknown>();
    for (const { requester } of this.#open) if (requester.isPinned === true) pinned.add(requester.connection);
    return pinned;
  }

  /** Ends the streams of these connections, so that their callers resume elsewhere. Long polls end by themselves. */
  endOn(connections: ReadonlySet<unknown>): void {
    for (const entry of this.#open) {
      if (!entry.isLongPoll && connections.has(entry.requester.connection)) entry.abort(REBALANCING);
    }
  }

  /** That another stream may come in, before anything is done for it. @throws ProblemError */
  checkRoom(requester: Requester): void {
    if (this.#stopping) throw stopping();
    const { streamsMax, streamsPerCallerMax } = this.#limits;
    if (this.#open.size >= streamsMax) {
      throw tooManyRequests(`${streamsMax} streams are open, and that is the limit`, RETRY_MS);
    }
    if (this.#countOf(limitKeyOf(requester)) >= streamsPerCallerMax) {
      throw tooManyRequests(`${streamsPerCallerMax} streams of this caller are open, and that is the limit`, RETRY_MS);
    }
  }

  #countOf(limitKey: string): number {
    return this.#openByCaller.get(limitKey) ?? 0;
  }

  /** Ends all that are open; no more come in. */
  stop(): void {
    this.#stopping = true;
    for (const entry of this.#open) entry.abort(stopping());
  }
}

function revoked({ name }: Caller): ProblemError {
  return unauthenticated(`the token "${name}" was changed or taken back`);
}

/** The answer of a platform that is shutting down. Clients repeat the request elsewhere. */
export function stopping(): ProblemError {
  return new ProblemError('stopping', 'the platform is stopping; connect to another, or again in a moment', {
    headers: { 'Retry-After': '1' },
  });
}
