import type { Clock } from '../legacy/clock-option.js';
import type { Logger } from '@corral/primitives';
import type { EffectiveConfig } from '../documents.js';
import type { KeyRing } from '../encryption/key-ring.js';
import type { Target } from '../names.js';
import type { ConfigValue } from '../values/tree.js';

/** Where a snapshot came from. `read-only-member`: a member without a quorum, with the client's option `staleReads`. */
export type SnapshotSource = 'ensemble' | 'local-copy' | 'read-only-member';

/** What a subscriber sees: one release, whole. Never changes; a new release is a new snapshot. */
export interface ConfigSnapshot extends EffectiveConfig {
  readonly source: SnapshotSource;
  /** Whether the application's release is one that is being rolled out. */
  readonly isCandidate: boolean;
  /** When a local copy was saved, wall clock; absent when it came from the ensemble. */
  readonly savedAtMs?: number | undefined;
  /** The same release with `{encrypted}` in the place of every secret. Absent if the subscriber has no keys. */
  readonly masked?: () => ConfigSnapshot;
  /** The value at a dotted path, `database.port`; undefined when there is none. */
  get<T extends ConfigValue = ConfigValue>(path: string): T | undefined;
}

/** Rejects a snapshot by throwing, or by returning what is wrong with it. */
export type SnapshotValidator = (snapshot: ConfigSnapshot) => SnapshotIssues | Promise<SnapshotIssues>;

/** The invalid values of a snapshot, each with what would be right. None, and the snapshot is accepted. */
export type SnapshotIssues = readonly { readonly path: string; readonly message: string }[] | void;

/**
 * Called after a snapshot has become current. A release is acknowledged when all handlers are done. If one throws, the release is
 * rejected: the previous snapshot becomes current again, and all handlers are called with it.
 */
export type SnapshotHandler = (snapshot: ConfigSnapshot, previous: ConfigSnapshot | undefined) => void | Promise<void>;

/** An application's release and that of its defaults. */
export interface ReleaseNumbers {
  readonly release: number;
  readonly defaultsRelease: number;
}

export const isSame = (one: ReleaseNumbers, other: ReleaseNumbers): boolean =>
  one.release === other.release && one.defaultsRelease === other.defaultsRelease;

/** A release that a subscriber did not apply, and why. */
export interface SubscriptionFailure extends ReleaseNumbers {
  readonly error: string;
}

/** `delivered`: the release was handed to a program that has given no evidence of loading it. */
export type ApplyOutcome = 'applied' | 'delivered';

/** How a subscription is set up. */
export interface SubscriptionOptions {
  /** @deprecated Only for `new ConfigSubscription(client, options)`. Use `subscribe(client, scope, { profiles })`. */
  readonly target?: Target;
  /** Their documents override the others, the last profile first. None by default. */
  readonly profiles?: readonly string[] | undefined;
  /** The name of this process. Unique among the subscribers of an application; a random one by default. */
  readonly instanceId?: string;
  /** The id of this process in the registry, if it differs from `instanceId`. Rollouts look up there whether it serves. Not used through a platform. */
  readonly registeredAs?: string | undefined;
  /** With `false`, the process has yet to start on its first release. Until `setHealthy(true)`, waits do not count it and the local copy is not written. */
  readonly isHealthy?: boolean | undefined;
  /** Identifies this run of the process, and is never reused. A random one by default. */
  readonly incarnation?: string;
  /** Shown to operators. The name of this machine by default. */
  readonly host?: string;
  /** What rollouts select by. */
  readonly labels?: Readonly<Record<string, string>>;
  /** `/corral/config` by default. */
  readonly root?: string;
  readonly keys?: KeyRing | undefined;
  readonly validators?: readonly SnapshotValidator[];
  /**
   * Puts a snapshot into effect before it becomes current, for changes that take longer than a handler may, such as a restart. It is called
   * for the first snapshot too, one call at a time and without a time limit. Throwing rejects the release; the function must have undone its
   * work by then. `superseded` aborts when another release is wanted: throwing its reason gives up without a rejection. It may resolve with
   * `delivered`, which is reported with the release.
   */
  readonly apply?: (snapshot: ConfigSnapshot, superseded: AbortSignal) => Promise<ApplyOutcome | void>;
  /** Changes are coalesced for this long after a reload. The first is never delayed. Default: 50 ms. */
  readonly debounceMs?: number;
  /** The maximum random delay of an acknowledgement, which avoids bursts. Default: 250 ms. */
  readonly ackSpreadMs?: number;
  /** Keeps the last valid state for a start without the ensemble. */
  readonly localCopy?: LocalCopyOptions;
  /** Whether to report releases. True by default; false for clients that may not write. */
  readonly acknowledge?: boolean;
  /** Gets log lines; by default, warnings go to standard error. */
  readonly logger?: Logger;
  readonly clock?: Clock;
  readonly random?: () => number;
}

export interface CloseOptions {
  /** The process ends because it has failed. It is recorded as lost, which fails a rollout that it takes part in. */
  readonly isFailure?: boolean | undefined;
}

/** How a platform reads on behalf of its callers. It shows the current release, whatever instances made of it. */
export interface SubscriptionView {
  /** For a caller without an instance id, whom no stage of a rollout can select. */
  readonly isStableOnly: boolean;
  /** Shows `{encrypted}` in the place of every secret. */
  readonly masksSecrets: boolean;
}

/** How `subscribe` waits for the first configuration. */
export interface SubscribeOptions extends SubscriptionOptions {
  readonly signal?: AbortSignal | undefined;
  /** The timeout for the first configuration. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
}

/** Where the local copy is, and when it is used. */
export interface LocalCopyOptions {
  readonly store: LocalCopyStore;
  /** How long a start waits for the ensemble before it uses the copy. Default: 3 s. */
  readonly afterMs?: number | undefined;
  /** Encrypts the copy with the key ring's first key. Values that are encrypted at rest are so in the copy in any case. */
  readonly encrypt?: boolean;
}

/** Storage for one byte array. Writing is atomic: a crash leaves the old bytes or the new ones. */
export interface LocalCopyStore {
  /** For errors and logs. */
  readonly name: string;
  read(): Promise<Uint8Array | undefined>;
  write(bytes: Uint8Array): Promise<void>;
}
