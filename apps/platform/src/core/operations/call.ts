import type { Feed, FeedEvent } from '../feeds/feed.js';
import type { Requester, Subject } from '../security/access.js';

/**
 * Which limit of its caller a call counts against. `renewals` keep a lease alive, so they never wait in the queue, and no other traffic
 * uses up their limit. Like `reads`, they are logged and audited only on request.
 */
export type RateClass = 'reads' | 'renewals' | 'writes';

/** An authenticated HTTP request or gRPC call, as an operation sees it. */
export interface Call extends Requester {
  /** What the operation was about, for the audit log. */
  subject: Subject | undefined;
  /** The answer is the last known state. Only HTTP has a header for that. */
  markStale?(): void;
  /** How the client names itself among the callers of a service. Only HTTP has a header for that. */
  readonly callerHeader?: string | undefined;
  /** Throws if the caller has hung up. */
  checkConnected(): void;
  /**
   * Runs work that may take long. The signal aborts when the caller hangs up, its token is revoked, or the platform stops.
   * `undo` gets a result that did not reach the caller.
   */
  whileConnected<T>(work: (signal: AbortSignal) => Promise<T>, undo?: (result: T) => void): Promise<T>;
}

/**
 * A long poll: resolves when the feed is past the caller's revision, or when the caller's time is over. With `stateOf`, a change
 * answers the caller at once. Otherwise the first of a thousand callers waits until the promises of all have settled. `onWaiting`
 * gets a function that ends the wait as if its time were over.
 */
export type Wait = (feed: Feed, stateOf?: () => FeedState, onWaiting?: (end: () => void) => void) => Promise<void>;

/** A watch: sends the events of the feed until the caller is gone. */
export type Follow = (feed: Feed) => Promise<void>;

/** The whole state of a feed. */
export interface FeedState {
  readonly event: FeedEvent;
  /** `false`: the ensemble is unreachable, and this is the last known state. */
  readonly isCurrent: boolean;
}
