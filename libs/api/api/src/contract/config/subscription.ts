import type {
  ApplyOutcome,
  CloseOptions,
  ConfigSnapshot,
  KeyRing,
  RejectionReason,
  RequestOutcome,
  SubscriptionFailure,
} from '@corral/live-config';
import type { Logger } from '@corral/primitives';

/** The complete configuration of one release. Its `source` is `ensemble` even when it came through a platform. */
export type SubscribedConfig = Omit<ConfigSnapshot, 'isCandidate' | 'masked'>;

export interface ConfigSubscribeOptions {
  /** The profiles whose documents override the others. The last profile has the highest precedence. */
  readonly profiles?: readonly string[] | undefined;
  /** The name of this subscriber, which must be unique within the application. Default: a random name. */
  readonly instanceId?: string | undefined;
  /** Identifies this run of the process, and is never reused. Default: a random one. */
  readonly incarnation?: string | undefined;
  /** The host name that operators see. Default: the name of this machine. */
  readonly host?: string | undefined;
  /** The labels by which the stages of a rollout select this subscriber. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** If true, the subscription follows only the stable release, and does not count as a subscriber. */
  readonly stableOnly?: boolean | undefined;
  /** Checks a release, and rejects it by throwing. The function must have no side effects. Like `apply`, it has no time limit. */
  readonly validate?: ((config: SubscribedConfig) => void | Promise<void>) | undefined;
  /** Set this if `validate` cannot tell whether the program would accept the values. A preflight then lists the subscriber as unknown. */
  readonly isValidationPartial?: boolean | undefined;
  /**
   * Puts a release into effect. Calls never overlap, and have no time limit. To reject the release, the function must undo its work and
   * throw. `superseded` aborts when another release is wanted; throwing the reason of that signal gives up without rejecting the release.
   * The function may resolve with `delivered`, which is reported with the release.
   */
  readonly apply?: ((config: SubscribedConfig, superseded: AbortSignal) => Promise<ApplyOutcome | void>) | undefined;
  /**
   * Keeps a copy of the last good release in a directory. The subscription starts from that copy if the servers send no release within
   * `afterMs` (default: 3000).
   */
  readonly localCopy?: { readonly directory: string; readonly afterMs?: number | undefined } | undefined;
  /** The keys that decrypt secrets from the ensemble or from a local copy. A platform sends secrets already decrypted. */
  readonly keys?: KeyRing | undefined;
  /** Called when the servers lose or regain the ensemble. The same value may be passed twice in a row. */
  readonly onStale?: ((isStale: boolean) => void) | undefined;
  readonly logger?: Logger | undefined;
}

/** Follows the releases of an application, and reports each as applied or rejected. Secrets are masked in the reason of a rejection. */
export interface ConfigSubscriptionHandle extends AsyncDisposable {
  /**
   * Resolves when the first release is applied, and keeps waiting during an outage. Rejects if no release is acceptable, or if access is
   * denied.
   */
  started(call?: { readonly signal?: AbortSignal | undefined }): Promise<SubscribedConfig>;
  /**
   * Yields the current release, and then each new one. A slow loop skips to the newest release. The loop ends when the subscription is
   * closed or the signal aborts.
   */
  snapshots(call?: { readonly signal?: AbortSignal | undefined }): AsyncIterable<SubscribedConfig>;
  /**
   * Rejects the release in force and applies the previous one, provided that the release is still being rolled out. This requires the
   * option `apply`.
   */
  rejectCandidate(error: string): Promise<void>;
  /** Returns a text with the encrypted values of a release masked. It masks every value if it cannot learn which are encrypted. */
  conceal(text: string, config: SubscribedConfig): string | Promise<string>;
  /**
   * Reports whether the process passes its health checks. It counts as healthy by default. Each `false` restarts the soak time of a rollout
   * from zero.
   */
  setHealthy(isHealthy: boolean): void;
  /**
   * Counts a request that the process has answered, for the gates of rollouts. `true` means `failed`, and `false` `served`. It only
   * increments counters, so it can be called for every request. A `count` of 0 tells plans that an idle process can count. `route` is the method
   * and the template, such as `GET /orders/:id`, and `durationMs` is how long each request took, or `Infinity` for one that
   * has no answer after 14 s.
   */
  countRequest(outcome: RequestOutcome | boolean, count?: number, route?: string, durationMs?: number): void;
  /** Says why the process cannot count its requests, which plans and outcomes then show. `undefined` says that it can again. */
  setCountProblem?(problem: string | undefined): void;
  /** Lets the process say that it runs a release, but cannot use all of its values. @hidden */
  setReservations?(
    reservationsOf: (config: SubscribedConfig) => {
      readonly restartReason?: RejectionReason | undefined;
      readonly hiddenVariables?: readonly string[];
    },
  ): void;
  /** Offers the release in force to `apply` again, and reports the outcome, after a reservation has ended. @hidden */
  applyAgain?(): void;
  /** Says which drain holds back the restart of the process, or `undefined` if none does any more. @hidden */
  setPutOff?(reason: 'drained' | 'last-serving' | undefined): void;
  /** Whether a gate is reading the counts now. A process that has to fetch its counts should then do so every second. */
  readonly isAskedForCounts?: boolean;
  /** Validates the newest release again, if `validate` has rejected it. Call it when the cause may have passed. */
  retry(): void;
  /** The newest release, if it was rejected. */
  readonly lastFailure: SubscriptionFailure | undefined;
  /** Whether the release in force may be out of date. */
  readonly isStale: boolean;
  /** Why the subscription cannot follow the servers, or `undefined` while it can. */
  readonly outage: string | undefined;
  close(options?: CloseOptions): Promise<void>;
}
