import type { ProblemKind } from '@corral/api';
import { CALLER_HEADER, type Subject } from '@corral/api/internal';
import type { HostClock } from '@corral/client/internal';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { Socket } from 'node:net';
import type { Admission, AdmissionControl, ArrivingCall } from '../../core/admission/admission-control.js';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import { type Feed, type FeedEvent, sendFeed } from '../../core/feeds/feed.js';
import { followStaleness } from '../../core/feeds/follow-staleness.js';
import { StateFeed } from '../../core/feeds/state-feed.js';
import type { OpenStream, OpenStreams } from '../../core/limits/open-streams.js';
import type { TurnSlices } from '../../core/limits/turn-slices.js';
import type { Call, Watcher } from '../../core/operations/call.js';
import { ANONYMOUS, type Caller } from '../../core/security/access.js';
import { pathOf } from '../../core/security/audit-trail.js';
import { requestIdOf } from '../request-id.js';
import { streamOf } from './caller-session.js';
import type { EncodedRequest } from './encoded-messages.js';
import { StreamBrokenError } from './stream-aborts.js';

/** A call of grpc-js. Unary calls have no more of it than metadata, peer and cancellation. */
export type CallStream = ServerDuplexStream<object, object>;

/** The limits that all calls share. */
export interface CallLimits {
  readonly control: AdmissionControl;
  readonly streams: OpenStreams;
  readonly ensemble: Ensemble;
  /** One for all calls, as the event loop is. */
  readonly slices: TurnSlices;
  /** Whether watches repeat their state when it becomes stale or current. Elsewhere, watchers expect a message only for a change. */
  readonly reportsOutages: boolean;
}

/** A gRPC call as a `Call`, with the ways of gRPC to answer from a feed. Controllers take it from `@Ctx()`. */
export class GrpcCall implements Call, ArrivingCall {
  caller: Caller = ANONYMOUS;
  subject: Subject | undefined;
  /** Set by `GrpcGuard`, from the operation. */
  admission: Admission | undefined;
  /** `OK`, `cancelled`, or the kind of the problem that ended it. */
  outcome: ProblemKind | 'OK' | 'cancelled' = 'OK';
  isPinned = false;
  readonly clock: HostClock;
  readonly startedAtMs: number;
  readonly address: string;
  readonly #limits: CallLimits;
  #requestId: string | undefined;

  /** `method` as logs and metrics have it: `registry.Watch`. */
  constructor(
    readonly method: string,
    readonly stream: CallStream,
    limits: CallLimits,
  ) {
    this.address = addressIn(stream.getPeer());
    this.#limits = limits;
    this.clock = limits.ensemble.clock;
    this.startedAtMs = this.clock.nowMs();
  }

  get connection(): object | undefined {
    return streamOf(this.stream).session;
  }

  get callerHeader(): string | undefined {
    return this.stream.metadata.get(CALLER_HEADER)[0]?.toString();
  }

  get socket(): Socket | undefined {
    return streamOf(this.stream).session?.socket;
  }

  get isGone(): boolean {
    return this.stream.cancelled;
  }

  get bodyBytes(): number {
    return (this.stream as { readonly request?: EncodedRequest }).request?.bytes ?? 0;
  }

  /** This is half of the time until the call's deadline, which leaves the other half for another platform. */
  get patienceMs(): number {
    // eslint-disable-next-line no-restricted-syntax -- grpc-js computes the deadline with this clock
    return (Number(this.stream.getDeadline()) - Date.now() + this.clock.nowMs() - this.startedAtMs) / 2;
  }

  describe(): ReturnType<ArrivingCall['describe']> {
    const { method, outcome, subject } = this;
    const problem = outcome === 'OK' || outcome === 'cancelled' ? undefined : outcome;
    return { port: 'grpc', operation: method, path: subject && pathOf(subject), problem };
  }

  /** Most calls are neither logged nor fail, and need none. */
  get requestId(): string {
    this.#requestId ??= requestIdOf(String(this.stream.metadata.get('x-request-id')[0] ?? ''));
    return this.#requestId;
  }

  /** Counts the call, or another message of its stream, against the caller's rate. @throws ProblemError */
  limit(): void {
    this.#limits.control.limit(this);
  }

  /** Counts as an open stream while `work` runs. When the caller is gone, that aborts with a `StreamBrokenError`. */
  async whileOpen<T>(work: (open: OpenStream) => Promise<T>): Promise<T> {
    const open = this.#limits.streams.enter(this);
    const gone = (): void => open.abort(new StreamBrokenError());
    this.stream.once('cancelled', gone);
    if (this.stream.cancelled) gone();
    try {
      return await work(open);
    } finally {
      this.stream.off('cancelled', gone);
      open.leave();
    }
  }

  checkConnected(): void {
    if (this.stream.cancelled) throw new StreamBrokenError();
  }

  async whileConnected<T>(work: (signal: AbortSignal) => Promise<T>, undo?: (result: T) => void): Promise<T> {
    this.isPinned = true;
    const result = await this.whileOpen(({ signal }) => work(signal));
    if (this.stream.cancelled) undo?.(result);
    return result;
  }

  /** Whether what the platform knows may be out of date. */
  get isStale(): boolean {
    return !this.#limits.ensemble.isConnected;
  }

  /** Waits for the end of an outage, however long. @throws the signal's reason */
  async untilConnected(signal: AbortSignal): Promise<void> {
    if (this.isStale) await this.#limits.ensemble.client.connected({ signal });
  }

  /** The caller of a stream of messages. An empty revision is none, as everywhere in proto3. */
  watcher(seen: string | undefined, encode: (event: FeedEvent) => object): Watcher {
    const revision = seen === '' ? undefined : seen;
    return { revision, follow: (feed, { from } = { from: revision }) => this.#follow(feed, from, encode) };
  }

  /** Sends messages no faster than the watcher reads them. A watch ends well when the watcher hangs up. */
  #follow(feed: Feed, from: string | undefined, encode: (event: FeedEvent) => object): Promise<void> {
    // A delta that waited could follow the newer whole state of `#reportOutages`.
    const schedule = feed instanceof StateFeed ? this.#limits.slices.run : undefined;
    return this.whileOpen(({ signal }) =>
      sendFeed(feed, this.stream, { from, encode, signal, schedule }).finally(this.#reportOutages(feed, encode)),
    ).catch((error: unknown) => {
      if (!this.stream.cancelled) throw error;
    });
  }

  /** Sends the whole state again, with its mark, whenever an outage begins or ends. The returned function stops that. */
  #reportOutages(feed: Feed, encode: (event: FeedEvent) => object): (() => void) | undefined {
    const { ensemble, reportsOutages } = this.#limits;
    if (!reportsOutages) return undefined;
    // The first message of the watch has its own mark.
    let hasBegun = false;
    const stop = followStaleness(ensemble, feed, () => {
      if (!hasBegun) return;
      const [state] = feed.since(undefined);
      // A slow watcher still has older changes to read.
      if (state !== undefined && !this.stream.writableNeedDrain) this.stream.write(encode(state));
    });
    hasBegun = true;
    return stop;
  }
}

/** Where a caller is, without the port of the connection: `10.0.0.7:41234`, `[::1]:41234`. */
function addressIn(peer: string): string {
  const end = peer.lastIndexOf(':');
  if (end === -1) return peer;
  return peer.startsWith('[') ? peer.slice(1, end - 1) : peer.slice(0, end);
}
