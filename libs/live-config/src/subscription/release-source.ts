/** The port between the rules of a subscription and where its releases come from: the ensemble, or platforms. */
import type { RequestCounter } from '../rollout/requests/request-counter.js';
import type { SubscriberCallbacks } from './subscriber-callbacks.js';
import type { SavedState } from './local-copy.js';
import type { Origin, SubscriberState } from './snapshot.js';
import type { ConfigSnapshot, ReleaseNumbers, SubscriptionFailure } from './types.js';

/** The releases to take, if any is acceptable, and what was rejected before them: the wanted ones first. */
export interface Choice<Releases> {
  readonly accepted:
    { readonly releases: Releases; readonly state: SavedState; readonly snapshot: ConfigSnapshot } | undefined;
  readonly rejections: readonly SubscriptionFailure[];
  /** `false` if the wanted releases were rejected for what became of other processes, not by the validators. */
  readonly isRetriable?: boolean | undefined;
  /** Set when the wanted releases were not tried, because other instances reject them. Resolves with whether they still do. */
  readonly isStillRejected?: (() => Promise<boolean>) | undefined;
}

export interface SubscriberStatus {
  /** Absent before the first snapshot. */
  readonly running: ReleaseNumbers | undefined;
  /** Whether `running` was only delivered to a program. */
  readonly isUnconfirmed: boolean;
  /** The newest release, if it was not taken. */
  readonly failure: SubscriptionFailure | undefined;
  /** Set while the running release is rejected after all, and the one before it is not in force yet. */
  readonly retracted: SubscriptionFailure | undefined;
  /** The last release before the running one that did no harm. It is absent if the process has started on the running one. */
  readonly replaced: ReleaseNumbers | undefined;
  /** The process has its first release, and has yet to show that it can start on it. */
  readonly isStarting: boolean;
  /** Whether the rejected release failed in the process, and not only in its validation. */
  readonly isHarmed: boolean;
  readonly isDeferring: boolean;
  /** Whether the process passes its checks. */
  readonly isHealthy: boolean;
  /** Whether the wanted releases have been taken or rejected. */
  readonly hasJudged: boolean;
}

/** `Releases` names a release of the application and one of its defaults. The subscription only compares such values. */
export interface ReleaseSource<Releases> {
  /** What this instance is to run; `undefined` until that is known. The source calls `Subscriber.changed` after a change. */
  readonly wanted: Releases | undefined;
  /** Whether `wanted` may be out of date. */
  readonly isStale: boolean;
  /** Why the servers cannot be followed, while that is so. */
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
  /** The text without the secrets of the snapshot: every viewer can read a rejection. A platform masks those of `running` itself. It never rejects. */
  conceal(text: string, snapshot: ConfigSnapshot, running: ConfigSnapshot | undefined): string | Promise<string>;
  /** Makes `Subscriber.status` known in the background, and keeps it known over outages. */
  report(): void;
  /** `status.isHealthy` has changed. */
  healthChanged(): void;
  /** Resolves when `wanted` is not behind a release that has been made. Absent if a source cannot tell. */
  sync?(): Promise<void>;
  /** Ends the presence of the subscriber. */
  close(ending: 'left' | 'lost'): Promise<void>;
}

/** The subscription, as its source sees it. */
export interface Subscriber {
  readonly status: SubscriberStatus;
  readonly listeners: Pick<SubscriberCallbacks, 'hasValidators' | 'refusal'>;
  readonly requests: Pick<RequestCounter, 'answers' | 'ask'>;
  /** Aborts when the subscription is closed. */
  readonly closed: AbortSignal;
  /** Aborts when there is a first configuration, or none is wanted any more. */
  readonly starting: AbortSignal;
  /** `wanted` may have changed, or a rollout may have ended. */
  changed(): void;
  /** The source cannot tell what is wanted, for another reason than an outage. A cause is reported as a failure. */
  unreadable(cause?: unknown): void;
  /** Fails a start that waiting cannot help, and that the local copy would only hide. */
  denied(error: Error): void;
  /** Offers a possibly outdated snapshot for the start. @throws Error if it cannot be applied */
  offerStale(snapshot: ConfigSnapshot): Promise<void>;
  /** Resolves when every change so far has been taken or rejected. */
  settled(): Promise<void>;
  close(): Promise<void>;
}
