import type { HostClock } from '@corral/client/internal';
import { CALLER_HEADER } from '@corral/api/internal';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import type { Feed } from '../../core/feeds/feed.js';
import { type LongPollQuery, waitMsOf } from '../../core/input/long-poll.query.js';
import type { OpenStreams } from '../../core/limits/open-streams.js';
import type { Call, FeedState, Follow, Wait } from '../../core/operations/call.js';
import { ANONYMOUS, type Caller, type Subject } from '../../core/security/access.js';
import type { Admission } from '../serves.decorator.js';
import { KEEPALIVE_MS, sendEvents, WatcherGoneError } from './event-stream.js';
import type { HttpReply } from './exchange.js';
import { waitForChange } from './long-poll.js';
import { answerOf, sendState } from './send-state.js';

declare module 'fastify' {
  interface FastifyRequest {
    call: HttpCall;
  }
  interface FastifyReply {
    call: HttpCall;
  }
}

/** A request as a `Call`, with the ways of HTTP to answer from a feed. Controllers take it from `@Req()` or `@Res()`. */
export class HttpCall implements Call {
  /** Anonymous until `RequestEdge` has authenticated it. */
  caller: Caller = ANONYMOUS;
  subject: Subject | undefined;
  /** Set by `RequestEdge`, from the route. */
  admission: Admission | undefined;
  /** The pattern of the path; `undefined` when there is nothing at it. */
  route: string | undefined;
  bodyBytes = 0;
  isPinned = false;
  readonly #reply: HttpReply;
  readonly #streams: OpenStreams;
  readonly #ensemble: Ensemble;

  constructor(reply: HttpReply, streams: OpenStreams, ensemble: Ensemble) {
    this.#ensemble = ensemble;
    this.#reply = reply;
    this.#streams = streams;
  }

  get clock(): HostClock {
    return this.#ensemble.clock;
  }

  get address(): string {
    return this.#reply.request.ip;
  }

  get callerHeader(): string | undefined {
    return this.#reply.request.headers[CALLER_HEADER] as string | undefined;
  }

  get connection(): object {
    return this.#reply.request.socket;
  }

  checkConnected(): void {
    const { destroyed, readableEnded } = this.#reply.request.socket;
    if (destroyed || readableEnded) throw new WatcherGoneError();
  }

  async whileConnected<T>(work: (signal: AbortSignal) => Promise<T>, undo?: (result: T) => void): Promise<T> {
    const { raw } = this.#reply;
    this.isPinned = true;
    const stream = this.#streams.enter(this);
    const gone = (): void => stream.abort(new WatcherGoneError());
    raw.once('close', gone);
    // A host that has vanished closes nothing.
    raw.socket?.setKeepAlive(true, KEEPALIVE_MS);
    try {
      const result = await work(stream.signal);
      raw.once('close', () => {
        if (!raw.writableFinished) undo?.(result);
      });
      return result;
    } finally {
      raw.off('close', gone);
      stream.leave();
    }
  }

  markStale(): void {
    void this.#reply.header('X-Corral-Stale', 'true');
  }

  /** That the caller may open another stream, before anything is done for it. @throws ProblemError */
  checkRoom(): void {
    this.#streams.checkRoom(this);
  }

  /** `undefined` for a query without an index, which is answered at once. */
  longPoll(query: LongPollQuery): Wait | undefined {
    const { index } = query;
    if (index === undefined) return undefined;
    return (feed, stateOf, onWaiting) => {
      const answer = stateOf && ((): void => this.send(stateOf()));
      return waitForChange(feed, { index, waitMs: waitMsOf(query), answer, onWaiting }, this.#reply, this.#streams);
    };
  }

  /** Server-sent events after the revision that the watcher has. */
  events(index?: string): Follow {
    return (feed) => this.sendEvents(feed, this.lastSeen ?? index);
  }

  /** The last event that a watcher has, when it connects again. */
  get lastSeen(): string | undefined {
    const lastSeen = this.#reply.request.headers['last-event-id'];
    return typeof lastSeen === 'string' ? lastSeen : undefined;
  }

  sendEvents(feed: Feed, from: string | undefined, until?: AbortSignal): Promise<void> {
    return sendEvents(feed, { reply: this.#reply, streams: this.#streams, ensemble: this.#ensemble, from, until });
  }

  /** Does nothing after a long poll that has answered already. */
  send({ event, isCurrent }: FeedState): void {
    if (!this.#reply.sent) sendState(this.#reply, answerOf(event), isCurrent);
  }
}
