import type { ApplyOutcome, CloseOptions, ConfigSnapshot, KeyRing, SubscriptionFailure } from '@corral/live-config';
import type { Logger } from '@corral/primitives';

/** One release, whole. `source` is `ensemble` also when a platform has sent it. */
export type SubscribedConfig = Omit<ConfigSnapshot, 'isCandidate' | 'masked'>;

export interface ConfigSubscribeOptions {
  /** Their documents override the others, the last profile first. */
  readonly profiles?: readonly string[] | undefined;
  /** Unique among the subscribers of an application. Default: a random one. */
  readonly instanceId?: string | undefined;
  /** Identifies this run of the process, and is never reused. Default: a random one. */
  readonly incarnation?: string | undefined;
  /** Shown to operators. Default: the name of this machine. */
  readonly host?: string | undefined;
  /** What the stages of a rollout select by. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Follows the stable release, and does not count as a subscriber. */
  readonly stableOnly?: boolean | undefined;
  /** Rejects a release by throwing. It must have no other effect. As `apply`, it has no time limit. */
  readonly validate?: ((config: SubscribedConfig) => void | Promise<void>) | undefined;
  /**
   * Puts a release into effect, one call at a time and without a time limit. Throwing rejects the release; the function must have undone
   * its work by then. `superseded` aborts when another release is wanted: throwing its reason gives up without a rejection.
   * It may resolve with `delivered`, which is reported with the release.
   */
  readonly apply?: ((config: SubscribedConfig, superseded: AbortSignal) => Promise<ApplyOutcome | void>) | undefined;
  /** Keeps the last good release, and starts from it if the servers give none within `afterMs` (default: 3000). */
  readonly localCopy?: { readonly directory: string; readonly afterMs?: number | undefined } | undefined;
  /** Decrypts secrets that come from the ensemble, also those in a local copy. A platform sends them decrypted. */
  readonly keys?: KeyRing | undefined;
  /** Called, possibly with the same value again, when the servers lose or regain the ensemble. */
  readonly onStale?: ((isStale: boolean) => void) | undefined;
  readonly logger?: Logger | undefined;
}

/** Follows the releases of an application, and reports each as applied or rejected. Secrets are masked in the reason of a rejection. */
export interface ConfigSubscriptionHandle extends AsyncDisposable {
  /** Resolves when the first release is applied. Rejects if none is acceptable, or if access is denied; it waits during an outage. */
  started(call?: { readonly signal?: AbortSignal | undefined }): Promise<SubscribedConfig>;
  /** The current release, then each new one; a slow loop skips to the newest. Ends when closed or aborted. */
  snapshots(call?: { readonly signal?: AbortSignal | undefined }): AsyncIterable<SubscribedConfig>;
  /** If the release in force is still being rolled out, rejects it after all and applies the one before. Requires `apply`. */
  rejectCandidate(error: string): Promise<void>;
  /** Says whether the process passes its checks, as it does by default. The soak time of a rollout starts from zero after each `false`. */
  setHealthy(isHealthy: boolean): void;
  /** Counts a request that the process has served, for the gate `requests`. It only adds to two numbers, so call it for each. */
  countRequest(isFailure: boolean): void;
  /** Validates the newest release again, if `validate` has rejected it. Call it when the cause may have passed. */
  retry(): void;
  /** The newest release, if it was rejected. */
  readonly lastFailure: SubscriptionFailure | undefined;
  /** Whether the release in force may be out of date. */
  readonly isStale: boolean;
  /** Why the servers cannot be followed, while that is so. */
  readonly outage: string | undefined;
  close(options?: CloseOptions): Promise<void>;
}
