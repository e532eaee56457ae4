import type { ProblemKind } from '@corral/api';
import { CALLER_HEADER } from '@corral/api/internal';
import { ANONYMOUS, type Caller } from '@corral/serving';
import type { Subject } from '@corral/serving/rules';
import type { HostClock } from '@corral/timing';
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
import { pathOf } from '../../core/security/audit-trail.js';
import { requestIdOf } from '../request-id.js';
import { streamOf } from './caller-session.js';
import type { EncodedRequest } from './encoded-messages.js';
import { StreamBrokenError } from './stream-aborts.js';

/** A call of grpc-js. For a unary call, only its metadata, peer and cancellation are available. */
export type CallStream = ServerDuplexStream<object, object>;

/** The limits that all calls share. */
export interface CallLimits {
  readonly control: AdmissionControl;
  readonly streams: OpenStreams;
  readonly ensemble: Ensemble;
  /** All calls share one instance, because they share the event loop. */
  readonly slices: TurnSlices;
  /** Whether watches repeat their state when it becomes stale or current. If this is false, watchers expect a message only for a change. */
  readonly reportsOutages: boolean;
}

/** Implements `Call` for gRPC, including the streaming of feeds. Controllers get it from `@Ctx()`. */
export class GrpcCall implements Call, ArrivingCall {
  caller: Caller = ANONYMOUS;
  subject: Subject | undefined;
  /** `GrpcGuard` sets this field from the operation's declaration. */
  admission: Admission | undefined;
  /** `OK`, `cancelled`, or the kind of the problem that ended it. */
  outcome: ProblemKind | 'OK' | 'cancelled' = 'OK';
  isPinned = false;
  readonly clock: HostClock;
  readonly startedAtMs: number;
  readonly address: string;
  readonly #limits: CallLimits;
  #requestId: string | undefined;

  /** `method` is the name that logs and metrics use, such as `registry.Watch`. */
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

  /** The patience is half of the time until the call's deadline, which leaves the other half for another platform. */
  get patienceMs(): number {
    // eslint-disable-next-line no-restricted-syntax -- grpc-js computes the deadline with this clock
    return (Number(this.stream.getDeadline()) - Date.now() + this.clock.nowMs() - this.startedAtMs) / 2;
  }

  describe(): ReturnType<ArrivingCall['describe']> {
    const { method, outcome, subject } = this;
    const problem = outcome === 'OK' || outcome === 'cancelled' ? undefined : outcome;
    return { port: 'grpc', operation: method, path: subject && pathOf(subject), problem };
  }

  /** The id is created on demand, because most calls are neither logged nor fail. */
  get requestId(): string {
    this.#requestId ??= requestIdOf(String(this.stream.metadata.get('x-request-id')[0] ?? ''));
    return this.#requestId;
  }

  /** Counts the call, or another message of its stream, against the caller's rate. @throws ProblemError */
  limit(): void {
    this.#limits.control.limit(this);
  }

  /**
   * Runs `work`, and counts the call as an open stream meanwhile. When the caller is gone, the stream's signal aborts with a
   * `StreamBrokenError`.
   */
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

  /** grpc-js marks every closed stream as cancelled, also one that has been answered. */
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

  /** Returns the watcher of a streaming call. An empty revision counts as absent, as is usual in proto3. */
  watcher(seen: string | undefined, encode: (event: FeedEvent) => object): Watcher {
    const revision = seen === '' ? undefined : seen;
    return { revision, follow: (feed, { from } = { from: revision }) => this.#follow(feed, from, encode) };
  }

  /** Sends messages no faster than the watcher reads them. If the watcher hangs up, the watch ends without an error. */
  #follow(feed: Feed, from: string | undefined, encode: (event: FeedEvent) => object): Promise<void> {
    // Only whole states are deferred, because a deferred delta could be sent after the newer whole state of `#reportOutages`.
    const schedule = feed instanceof StateFeed ? this.#limits.slices.run : undefined;
    return this.whileOpen(({ signal }) =>
      sendFeed(feed, this.stream, { from, encode, signal, schedule }).finally(this.#reportOutages(feed, encode)),
    ).catch((error: unknown) => {
      if (!this.stream.cancelled) throw error;
    });
  }

  /** Sends the whole state again, marked as stale or current, whenever an outage begins or ends. The returned function stops that. */
  #reportOutages(feed: Feed, encode: (event: FeedEvent) => object): (() => void) | undefined {
    const { ensemble, reportsOutages } = this.#limits;
    if (!reportsOutages) return undefined;
    // The initial call is ignored, because the first message of the watch already says whether it is stale.
    let hasBegun = false;
    const stop = followStaleness(ensemble, feed, () => {
      if (!hasBegun) return;
      const [state] = feed.since(undefined);
      // A slow watcher is skipped, because it still has older changes to read.
      if (state !== undefined && !this.stream.writableNeedDrain) this.stream.write(encode(state));
    });
    hasBegun = true;
    return stop;
  }
}

/** Returns the address in a peer such as `10.0.0.7:41234` or `[::1]:41234`, without the port. */
function addressIn(peer: string): string {
  const end = peer.lastIndexOf(':');
  if (end === -1) return peer;
  return peer.startsWith('[') ? peer.slice(1, end - 1) : peer.slice(0, end);
}
