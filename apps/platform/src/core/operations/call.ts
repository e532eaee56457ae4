import type { LongPollQuery, Subject } from '@corral/api/internal';
import type { Feed, FeedEvent } from '../feeds/feed.js';
import type { Requester } from '../security/access.js';

/** An authenticated HTTP request or gRPC call, as an operation sees it. */
export interface Call extends Requester {
  /** What the operation was about, for the audit log. */
  subject: Subject | undefined;
  /** The answer is the last known state. Only HTTP has a header for that. */
  markStale?(): void;
  /** The client names itself among the callers of a service with this header. */
  readonly callerHeader?: string | undefined;
  /** Set it for a stream that must stay at this platform when connections are rebalanced. */
  isPinned?: boolean;
  /** Only HTTP has long polls. The result is `undefined` for a query without an index, which is answered at once. */
  longPoll?(query: LongPollQuery): Wait | undefined;
  /** Throws if the caller may open no further stream, so that nothing is stored for one. A gRPC stream has been counted already. */
  checkRoom?(): void;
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

/** Where a stream of a feed begins and ends, if that is not at the watcher's revision and when the watcher is gone. */
export interface FollowOptions {
  /** Without a revision, the stream begins with the whole state. */
  readonly from: string | undefined;
  /** The signal aborts when the session that the watcher is registered by is lost. The watcher then connects again. */
  readonly until?: AbortSignal | undefined;
}

/** The caller of a stream, whichever transport it uses. */
export interface Watcher {
  /** This is the last revision that the watcher has, if it resumes a stream. */
  readonly revision: string | undefined;
  /** Sends the events of the feed until the watcher is gone. */
  readonly follow: (feed: Feed, options?: FollowOptions) => Promise<void>;
}

/** The whole state of a feed. */
export interface FeedState {
  readonly event: FeedEvent;
  /** `false`: the ensemble is unreachable, and this is the last known state. */
  readonly isCurrent: boolean;
}
