import type {
  CloseOptions,
  ConfigSnapshot,
  ConfigSubscription,
  SnapshotHandler,
  SnapshotValidator,
  SubscribeOptions,
  SubscriptionFailure,
} from '@corral/live-config';
import type { Declaration } from '@corral/live-config/internal';

/** The part of `ConfigSubscription` that this package uses. */
export interface ConfigSource {
  /** The current release. */
  readonly current: ConfigSnapshot;
  /** Whether the ensemble is unreachable, so that there may be a newer release. */
  readonly isStale: boolean;
  /** The newest release that was not applied, and why. */
  readonly lastFailure: SubscriptionFailure | undefined;
  /** Calls the handler after each new snapshot. An error rejects the release. */
  onChange(handler: SnapshotHandler): () => void;
  /** @internal Lets a further validator judge the releases from now on, and returns a function that removes it. */
  addValidator?(validator: SnapshotValidator): () => void;
  /** @internal Declares the keys that the process reads, in the background. */
  declare?(declaration: Declaration): void;
  /** @internal A platform's snapshots do not say whether they are in a rollout, so this method asks. */
  isCandidate?(release: ConfigSnapshot): Promise<boolean>;
  /** @internal Whether other replicas try a release, and should therefore get the jobs. */
  readonly yieldsJobs?: boolean | undefined;
  /** Ends the subscription. */
  close?(options?: CloseOptions): Promise<void>;
}

/** A subscription that has its first release. */
export type Subscription = ConfigSource & Pick<ConfigSubscription, 'countRequest' | 'setHealthy' | 'setReservations'>;

/** A supervisor needs these methods too, because it restarts the program that uses the values. */
export type FullSubscription = Subscription & Pick<ConfigSubscription, 'applyAgain' | 'setBlocked' | 'rejectCandidate'>;

/** Subscribes to the configuration of an application. */
export abstract class Configuration {
  /** Resolves with the first release that the validators accept. @throws ConfigNotReadyError */
  abstract subscribe(
    scope: { readonly namespace: string; readonly application: string },
    options: SubscribeOptions,
  ): Promise<FullSubscription>;
}
