/** The interface between the rules of a subscription and the source of its releases, which is the ensemble or the platforms. */
import type { ReleaseNumbers, Remarks } from '../records/acknowledgement.js';
import type { SubscriptionFailure } from '../records/types.js';
import type { RequestCounter } from '../rollout/requests/request-counter.js';
import type { FlagCount } from '../values/flags/types.js';
import type { Declaration } from '../values/keys/declaration.js';
import type { SubscriberCallbacks } from './applying/subscriber-callbacks.js';
import type { SavedState } from './snapshots/local-copy.js';
import type { Origin, SubscriberState } from './snapshots/snapshot.js';
import type { ConfigSnapshot } from './types.js';

/**
 * The releases to take, if any are acceptable, and those that were rejected on the way. The wanted releases come first among the
 * rejections.
 */
export interface Choice<Releases> {
  readonly accepted:
    { readonly releases: Releases; readonly state: SavedState; readonly snapshot: ConfigSnapshot } | undefined;
  readonly rejections: readonly SubscriptionFailure[];
  /** This is `false` if the wanted releases were rejected because of what happened to other processes, and not by the validators. */
  readonly isRetriable?: boolean | undefined;
  /** Set when the wanted releases were not tried, because other instances reject them. Resolves with whether they still do. */
  readonly isStillRejected?: (() => Promise<boolean>) | undefined;
  /** Set when the wanted releases were skipped only for as long as a rollout lasts. Returns whether that rollout is over. */
  readonly isSkipOver?: (() => boolean) | undefined;
}

export interface SubscriberStatus {
  /** The releases that the process runs. They are absent before the first snapshot. */
  readonly running: ReleaseNumbers | undefined;
  /** The newest release, if it was not taken. */
  readonly failure: SubscriptionFailure | undefined;
  /** This is set when the running release has been rejected after it was applied, until the previous one is in force again. */
  readonly retracted: SubscriptionFailure | undefined;
  /** The last release before the running one that did no harm. It is absent if the process has started on the running one. */
  readonly replaced: ReleaseNumbers | undefined;
  /** The process has its first release, and has yet to show that it can start on it. */
  readonly isStarting: boolean;
  readonly isDeferring: boolean;
  readonly isBlocked?: boolean;
  /** Whether the process passes its checks. */
  readonly isHealthy: boolean;
  /** Whether the wanted releases have been taken or rejected. */
  readonly hasJudged: boolean;
  /** The source passes these on as they are, and adds its answers to the soak times and the preflight that it has received. */
  readonly remarks: Remarks;
}

/** `Releases` names a release of the application and one of its defaults. The subscription only compares such values. */
export interface ReleaseSource<Releases> {
  /** What this instance is to run; `undefined` until that is known. The source calls `Subscriber.changed` after a change. */
  readonly wanted: Releases | undefined;
  /** Whether `wanted` may be out of date. */
  readonly isStale: boolean;
  /** Why the source cannot follow the servers, or `undefined` while it can. */
  readonly outage: string | undefined;
  start(): void;
  isSame(one: Releases | undefined, other: Releases): boolean;
  numbersOf(releases: Releases): ReleaseNumbers;
  /**
   * Reads the wanted releases and has them validated. If they are rejected and the subscriber has nothing to keep, it goes on with what
   * was in force before them. @throws Error if they cannot be read
   */
  choose(wanted: Releases, hasNothingToKeep: boolean): Promise<Choice<Releases>>;
  /** Whether one of these releases is still being rolled out. */
  isCandidate(numbers: ReleaseNumbers): boolean | Promise<boolean>;
  /** What instances outside of a rollout run now; `undefined` if that cannot be read. It never rejects. */
  stable(): Promise<ReleaseNumbers | undefined>;
  /** Decrypts and merges the documents of a local copy. @throws Error saying why that failed */
  open(state: SubscriberState, origin: Origin): Promise<ConfigSnapshot>;
  /**
   * Masks the secrets of the snapshot in a text, because every viewer can read a rejection. A platform masks the secrets of `running`
   * itself. It never rejects.
   */
  conceal(text: string, snapshot: ConfigSnapshot, running: ConfigSnapshot | undefined): string | Promise<string>;
  /** Reports `Subscriber.status` in the background, and keeps the report in place through outages. */
  report(): void;
  /** Stores a declaration, and returns its id. The result is `undefined` if the subscriber may not. */
  declare(declaration: Declaration): Promise<string | undefined>;
  /** Adds evaluations of flags to the record of the application. It drops them if the subscriber may not report them. */
  reportFlags(counts: readonly FlagCount[], signal: AbortSignal): Promise<void>;
  /** Called when `status.isHealthy` has changed. */
  healthChanged(): void;
  /** Resolves when `wanted` includes every release that has been made. A source that cannot tell does not have this method. */
  sync?(): Promise<void>;
  /** Ends the presence of the subscriber. */
  close(ending: 'left' | 'lost'): Promise<void>;
}

/** The subscription, as its source sees it. */
export interface Subscriber {
  readonly status: SubscriberStatus;
  readonly listeners: Pick<SubscriberCallbacks, 'hasValidators' | 'refusal'>;
  readonly requests: Pick<RequestCounter, 'ask'>;
  /** Aborts when the subscription is closed. */
  readonly closed: AbortSignal;
  /** Aborts when the subscription has its first configuration, or no longer wants one. */
  readonly starting: AbortSignal;
  /** The source calls this when `wanted` may have changed, or a rollout may have ended. */
  changed(): void;
  /** The source calls this when it cannot tell what is wanted, for a reason other than an outage. A `cause` is reported as a failure. */
  unreadable(cause?: unknown): void;
  /** Fails the start with an error that waiting would not resolve, and that the local copy would only hide. */
  denied(error: Error): void;
  /** Offers a possibly outdated snapshot for the start. @throws Error if it cannot be applied */
  offerStale(snapshot: ConfigSnapshot): Promise<void>;
  /** Resolves when every change so far has been taken or rejected. */
  settled(): Promise<void>;
  close(): Promise<void>;
}
