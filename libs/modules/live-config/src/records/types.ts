import type { CallOptions, Fence } from '@corral/client';
import type { Logger } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import type { DocumentChange, DocumentFormat } from '../values/documents.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import type { KeyEdit } from '../values/keys/types.js';
import type { DocumentKey, Scope, DocumentKeyName } from '../values/names.js';
import type { ConfigValidator } from '../values/validation/validate.js';
import type { RejectionReason, ReleaseNumbers } from './acknowledgement.js';
import type { PlannedGroup } from './planned-group.js';
import type { ProcessFinder } from './registered-process.js';
import type { JudgingOptions, ReleaseWatch } from './release-watch.js';
import type { ScheduledChange } from './scheduled-change.js';
import type { RolloutSpec } from './rollout-spec.js';
import type { RolloutOutcome, RolloutState } from './rollout-state.js';

/** The options of a `ConfigStore`. All of them have a default. */
export interface ConfigStoreOptions {
  /** The znode below which configuration is stored. Default: `/corral/config`. */
  readonly root?: string;
  /** The keys for encrypted values. Without keys, a release keeps existing encrypted values, but cannot write or read any. */
  readonly keys?: KeyRing | undefined;
  /** The default author of releases. */
  readonly author?: string;
  /** Custom validators. Before anything is written, they run on the configuration of every known combination of profiles. */
  readonly validators?: readonly ConfigValidator[];
  /** Custom validators by application name, in every namespace. */
  readonly applicationValidators?: ReadonlyMap<string, ConfigValidator>;
  /** The names of the gates that exist. If they are given, a rollout that names another gate is rejected. */
  readonly gates?: readonly string[] | undefined;
  /**
   * Tells which subscribers are serving, so that a rollout begins with serving canaries. Without this option, a platform corrects the
   * choice later.
   */
  readonly findProcesses?: ProcessFinder | undefined;
  /** How many releases a scope keeps. The current release and one that is being rolled out are always kept. Default: 200. */
  readonly releasesRetained?: number;
  readonly logger?: Logger;
  /** Tests can replace the clock with this option. */
  readonly clock?: HostClock;
}

/** The state in which the caller expects the rollout to be. A field that is left out matches any value. */
export interface PromoteOptions extends Pick<CallOptions, 'signal'> {
  /** The release that is being rolled out. */
  readonly release?: number | undefined;
  /** The stage that is to be left, counted from 0. */
  readonly stage?: number | undefined;
}

/** How a file or a folder is merged with the present values. */
export interface MergeOptions {
  /** Makes the values equal to those of the file or folder, also where they were changed elsewhere. */
  readonly reapply?: boolean | undefined;
  /** The earlier name of the file or folder, whose keys it takes over. */
  readonly renamedFrom?: string | undefined;
  /** The keys whose conflicts are resolved with the value of the file or folder. */
  readonly take?: readonly string[] | undefined;
  /** The keys whose conflicts are resolved with the present value. */
  readonly keep?: readonly string[] | undefined;
}

/** A release to be made. */
export interface ReleaseRequest extends JudgingOptions, MergeOptions {
  readonly scope: Scope | string;
  readonly changes: readonly DocumentChange[];
  /** Changes of single keys, which apply after `changes`. */
  readonly edits?: readonly KeyEdit[] | undefined;
  /** Where the values come from, such as `staging:shop/cart release 7`. The history keeps this text. */
  readonly promotedFrom?: string | undefined;
  /** The JSON Schemas that the same release binds, by document name or `*` for the merged tree. `undefined` removes a schema. */
  readonly schemas?: Readonly<Record<string, unknown>> | undefined;
  readonly author?: string | undefined;
  readonly comment?: string | undefined;
  /** The release that the changes are based on. If another release is current, nothing is written and `ConflictError` is thrown. */
  readonly expectedRelease?: number | undefined;
  /** The fence of a grant, such as a lock. Once the grant has ended, nothing is written and `FencedError` is thrown. */
  readonly fence?: Fence | undefined;
  /** The stages in which the release is rolled out. By default, all subscribers get it at once. */
  readonly rollout?: RolloutSpec | undefined;
  /** The strategy by which the release is rolled out in stages: `canary`, or one of the namespace's policy. */
  readonly strategy?: string | undefined;
  /**
   * The name of the file that `changes` come from, in which directories do not count. Only what has changed in that file since its last
   * release is then released. Without `file` or `source`, each change replaces its document whole.
   */
  readonly file?: string | undefined;
  /** Says that `changes` come from the folder of the scope, which is remembered as a `file` is. */
  readonly source?: ReleaseSource | undefined;
  /** The release whose keys get their earlier values back. The request must have no other change. */
  readonly revert?: number | undefined;
  /** Releases a change that seems unable to take effect, such as one that running replicas reject. Schemas and the policy still apply. */
  readonly force?: boolean | undefined;
  /** @internal Says that the readers parse the text themselves, as Consul's clients do, so `1.10` and `off` reach them as written. */
  readonly isVerbatim?: boolean | undefined;
  /** The reason for releasing at once, without the approval or the strategy that the namespace requires. It aborts a running rollout. */
  readonly emergency?: string | undefined;
  /** After this time, a platform gives the keys their earlier values, unless someone has changed them since. By default, they stay. */
  readonly forMs?: number | undefined;
}

/** Marks a release that was applied from a folder. */
export interface ReleaseSource {
  /** The hash of the plan. */
  readonly plan: string;
  readonly commit?: string | undefined;
  /** The name of the folder. Default: `folder`. */
  readonly name?: string | undefined;
}

/** An earlier release whose change is at stake. */
export interface OutsideEdit {
  readonly release: number;
  readonly author: string;
  readonly comment: string;
  /** The keys that lose the values of that release. After ten names, the last item gives the number of the others. */
  readonly keys?: readonly string[] | undefined;
}

/** How long to wait for subscribers. Pass `{}` to use all defaults. */
export interface PublishWait {
  /** The share of the subscribers, present or lost, that must have applied the release, from 0 to 1. Default: 0.95. */
  readonly share?: number | undefined;
  /** The timeout of the wait. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /** If true, a subscriber does not count if the release has only been delivered to it, or if it runs a later release. */
  readonly confirmed?: boolean | undefined;
}

export interface PublishOptions extends Pick<CallOptions, 'signal'> {
  readonly wait?: PublishWait | undefined;
}

/** The author, the reason and the preconditions of a release. */
export interface ReleaseNote extends Pick<CallOptions, 'signal'> {
  readonly author?: string | undefined;
  readonly comment?: string | undefined;
  /** If another release is current, nothing is written. */
  readonly expectedRelease?: number | undefined;
  /** The fence of a grant, such as a lock. Once the grant has ended, nothing is written and `FencedError` is thrown. */
  readonly fence?: Fence | undefined;
}

/** The options of a rollback. Like any release, it can be rolled out in stages. */
export interface RollbackOptions extends ReleaseNote, JudgingOptions {
  /**
   * If true, the schemas of that release are restored too. By default the current schemas stay, unless they came with the last
   * change and reject the previous release.
   */
  readonly withSchemas?: boolean | undefined;
  /** If true, the secrets that were changed after that release are restored too. By default they stay, unless only their change is undone. */
  readonly withSecrets?: boolean | undefined;
  /** If true, the rollback may undo the emergency of another author. */
  readonly force?: boolean | undefined;
  readonly rollout?: RolloutSpec | undefined;
  readonly strategy?: string | undefined;
  readonly wait?: PublishWait | undefined;
}

/** The options of a revert, which is released like any other change. */
export interface RevertOptions
  extends
    ReleaseNote,
    JudgingOptions,
    PublishOptions,
    Pick<ReleaseRequest, 'emergency' | 'force' | 'rollout' | 'strategy'> {}

/** How a configuration is removed. */
export interface RemoveOptions extends ReleaseNote {
  /** If true, the configuration is removed even while it has live subscribers. They are left with the defaults of the namespace. */
  readonly force?: boolean | undefined;
}

/** The record of a configuration that was removed on purpose. */
export interface Removal {
  /** The last release before the removal. A rollback to it restores the configuration. */
  readonly release: number;
  readonly author: string;
  readonly comment: string;
  readonly atMs: number;
}

/** The result of a release. */
export interface ReleaseResult {
  readonly release: ReleaseInfo;
  /** Set if the request has changed nothing. No release was made then, and `release` is the one that has these values already. */
  readonly isUnchanged?: true | undefined;
  /** With `isUnchanged`: the last release of the file, if that has failed and was taken back. A wait then reports that release. */
  readonly failedRelease?: number | undefined;
  /** The report of the wait. It is present only if `wait` was given. */
  readonly acknowledgement?: AcknowledgementReport | undefined;
  /** Why the release was not staged, although a strategy was named or is required. */
  readonly strategySkipped?: string | undefined;
  /** The affected groups with their canaries, if the release is staged. */
  readonly groups?: readonly PlannedGroup[] | undefined;
  /** The keys that differ from the file, and stay as they are because the file has not changed them. */
  readonly kept?: readonly DocumentKeyName[] | undefined;
  /** With `forMs`: the revert that ends the change. */
  readonly end?: ScheduledChange | undefined;
  /** Warnings about parts of the release that are probably a mistake. The field is absent if there are none. */
  readonly warnings?: readonly string[] | undefined;
}

/** Which subscribers have applied a release. */
export interface AcknowledgementReport {
  /** A human-readable summary: who rejected the release, why, and what to do about it. */
  readonly summary: string;
  readonly release: number;
  /** The number of live subscribers that are meant to see the release. */
  readonly subscribers: number;
  /** The number of subscribers that run exactly this release. */
  readonly acknowledged: number;
  /** How many of `acknowledged` have given no evidence that their program has loaded the release. The field is absent if there are none. */
  readonly delivered?: number | undefined;
  /** The number of subscribers that run a later release, which has not been withdrawn. The field is absent if there are none. */
  readonly superseded?: number | undefined;
  /**
   * Whether the required share of subscribers runs the release, or a later one that has not been withdrawn, in time, and none has
   * rejected it. Lost subscribers count against that share.
   */
  readonly reached: boolean;
  /** Subscribers that have not answered, at most 100 of them. */
  readonly lagging: readonly string[];
  /** Subscribers that rejected the release, each with its error, at most 100 of them. */
  readonly failed: readonly RejectingSubscriber[];
  /** The newest earlier release that the rejecting subscribers still run. The field is absent if there is none. */
  readonly rollbackTo?: number | undefined;
  readonly laggingCount: number;
  readonly failedCount: number;
  /** Subscribers that ended abruptly after they had received the release, at most 100 of them. The field is absent if there are none. */
  readonly lost?: readonly string[] | undefined;
  /** The number of lost subscribers, which `subscribers` does not include. The field is absent if there are none. */
  readonly lostCount?: number | undefined;
  /** The keys that the release has changed, if no running replica reads any of them. */
  readonly unreadKeys?: readonly string[];
}

/** One document of a release, without its content. */
export interface DocumentInfo extends DocumentKey {
  readonly format: DocumentFormat;
  /** SHA-256 of the stored content, in hex. */
  readonly hash: string;
  readonly sizeBytes: number;
  /** Whether the whole document is one encrypted token. */
  readonly encrypted: boolean;
}

/** What a release did to one document. */
export interface DocumentChangeInfo extends DocumentKey {
  readonly kind: 'added' | 'changed' | 'removed';
}

/** How a release came about. */
export interface ReleaseOrigin {
  readonly source?: ReleaseSource | undefined;
  /** Where promoted values came from, as their publisher has stated it. */
  readonly promotedFrom?: string | undefined;
  /** The identity that approved the release, in a namespace that requires approval. */
  readonly approvedBy?: string | undefined;
  /** The id of the scheduled change that the release carries out. */
  readonly scheduled?: string | undefined;
  /** Set for an emergency release or rollback, to which the policy of the namespace does not apply. */
  readonly emergency?: true | undefined;
}

/** A release as history shows it. */
export interface ReleaseInfo extends ReleaseOrigin {
  /** The number of the release, which counts from 1 within its scope. */
  readonly release: number;
  /** The release that this one was made from, or 0 for the first. */
  readonly parent: number;
  readonly author: string;
  readonly comment: string;
  readonly createdAtMs: number;
  /** The release that this one repeats, if it is a rollback. */
  readonly rollbackOf?: number | undefined;
  /** The release whose keys this one takes back, if it is a revert. */
  readonly revertOf?: number | undefined;
  /** Set if the release began as a rollout. */
  readonly staged?: true | undefined;
  /** Why the release was withdrawn, if its rollout failed or was aborted, or if a rollback undid it. Only the history has this field. */
  readonly withdrawn?: string | undefined;
  readonly changes: readonly DocumentChangeInfo[];
  readonly documents: readonly DocumentInfo[];
  /** The names of its schemas. */
  readonly schemas: readonly string[];
}

/** The status of a scope. */
export interface ScopeStatus {
  readonly scope: Scope;
  /** The release that subscribers see, unless a rollout has reached them. It is 0 before the first release. */
  readonly release: number;
  /** The highest release number so far. */
  readonly lastRelease: number;
  readonly rollout?: RolloutState | undefined;
  /** How the last rollout ended. */
  readonly lastRollout?: RolloutOutcome | undefined;
  /** The watch of the release in force. */
  readonly watch?: ReleaseWatch | undefined;
  /** The record of the removal. It is present only while the configuration is removed. */
  readonly removal?: Removal | undefined;
}

/** One run of a process that has subscribed, and how it ended. */
export interface EndedSubscriber {
  readonly application: string;
  readonly instanceId: string;
  readonly profiles: readonly string[];
  readonly incarnation: string;
  readonly host?: string | undefined;
  /**
   * `left` means that the process said it was leaving, and `lost` that it failed or its time to live passed. `replaced` means that a new
   * incarnation took its name before either happened, and `revoked` that an admin removed it.
   */
  readonly ending: 'left' | 'lost' | 'replaced' | 'revoked';
  /**
   * The releases that the subscriber had been given last. The field is absent if that is unknown, as after its session with the ensemble
   * has expired.
   */
  readonly given?: { readonly release: number; readonly defaultsRelease: number } | undefined;
  /** When the subscriber ended. The field is absent if its session with the ensemble expired. */
  readonly endedAtMs?: number | undefined;
}

/** A release that a subscriber did not apply, and why. */
export interface SubscriptionFailure extends ReleaseNumbers, RejectionReason {}

/** A subscriber that has not applied a release, and why. */
export interface RejectingSubscriber extends RejectionReason {
  readonly instanceId: string;
}

/** A present subscriber, as it last reported. */
export interface SubscriberInfo {
  /** The name of the process, which may survive its restarts. */
  readonly instanceId: string;
  /** Identifies one run of the process. Clients of earlier releases have none. */
  readonly incarnation?: string | undefined;
  readonly host?: string | undefined;
  readonly profiles: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** The release that it runs. */
  readonly release: number;
  readonly defaultsRelease: number;
  /** If true, the release has only been delivered, and the subscriber's program has given no evidence of loading it. */
  readonly unconfirmed?: boolean | undefined;
  /** Whether a value of this release or an earlier one waits for a restart. */
  readonly restartPending?: boolean | undefined;
  /** The keys, sections or variables of those values. */
  readonly waitingKeys?: readonly string[] | undefined;
  /** The variables of its release for which its own environment has another value, which wins. */
  readonly hiddenVariables?: readonly string[] | undefined;
  /** The release that the subscriber rejected, and why. */
  readonly failed?: SubscriptionFailure | undefined;
  /** The token with which the subscriber watches through a platform. Only the same token can acknowledge for it. */
  readonly owner?: string | undefined;
}
