import type { CallOptions, Fence } from '@corral/client';
import type { Logger } from '@corral/primitives';
import type { Clock, WallClock } from '../legacy/clock-option.js';
import type { DocumentChange, DocumentFormat } from '../documents.js';
import type { KeyRing } from '../encryption/key-ring.js';
import type { DocumentKey, Scope } from '../names.js';
import type { ProcessFinder } from '../rollout/registered-process.js';
import type { RolloutSpec } from '../rollout/spec.js';
import type { RolloutOutcome, RolloutState } from '../rollout/state.js';
import type { ConfigValidator } from '../validation/validate.js';

/** How a `ConfigStore` is set up. Everything has a default. */
export interface ConfigStoreOptions {
  /** Where everything is kept. `/corral/config` by default. */
  readonly root?: string;
  /** Keys for encrypted values. Without them encrypted values can be carried along, not written or read. */
  readonly keys?: KeyRing | undefined;
  /** The default author of releases. */
  readonly author?: string;
  /** Custom validators, run on what every known combination of profiles would see, before anything is written. */
  readonly validators?: readonly ConfigValidator[];
  /** Custom validators by application name, in every namespace. */
  readonly applicationValidators?: ReadonlyMap<string, ConfigValidator>;
  /** The names of the gates that exist. If given, a rollout that names another is rejected. */
  readonly gates?: readonly string[] | undefined;
  /** Tells which subscribers are serving, so that a rollout begins with such canaries. Without it, a platform corrects the choice. */
  readonly findProcesses?: ProcessFinder | undefined;
  /** How many releases a scope keeps. The current one and one that is being rolled out are always kept. 200 by default. */
  readonly releasesRetained?: number;
  readonly logger?: Logger;
  /** For tests. */
  readonly clock?: Clock | WallClock;
}

/** Which step of a gradual release is meant; what is not said may be any. */
export interface PromoteOptions extends Pick<CallOptions, 'signal'> {
  /** The release that is being rolled out. */
  readonly release?: number | undefined;
  /** The stage that is to be left, from 0. */
  readonly stage?: number | undefined;
}

/** A release to be made. */
export interface ReleaseRequest {
  readonly scope: Scope | string;
  readonly changes: readonly DocumentChange[];
  /** JSON Schemas by document, or `*` for the merged tree, that the same release binds; `undefined` removes one. */
  readonly schemas?: Readonly<Record<string, unknown>> | undefined;
  readonly author?: string | undefined;
  readonly comment?: string | undefined;
  /** The release that the changes were made from. If another is current, nothing is written: `ConflictError`. */
  readonly expectedRelease?: number | undefined;
  /** The fence of a grant, such as a lock. Once it has passed on, nothing is written: `FencedError`. */
  readonly fence?: Fence | undefined;
  /** Releases in stages. Default: to all subscribers at once. */
  readonly rollout?: RolloutSpec | undefined;
  /** Releases in stages, by a named strategy of the namespace's policy. */
  readonly strategy?: string | undefined;
  readonly source?: ReleaseSource | undefined;
  /** The reason for releasing at once, without the approval or the strategy that the namespace requires. It aborts a running rollout. */
  readonly emergency?: string | undefined;
}

/** Marks a release that was applied from a folder. */
export interface ReleaseSource {
  /** The hash of the plan. */
  readonly plan: string;
  readonly commit?: string | undefined;
}

/** How long to wait for subscribers. `{}` has all defaults. */
export interface PublishWait {
  /** The share of the subscribers, present or lost, that must have applied the release, 0 to 1; 0.95. */
  readonly share?: number | undefined;
  /** 30 s. */
  readonly timeoutMs?: number | undefined;
  /** Does not count subscribers to which the release is only delivered, or that run a later one. */
  readonly confirmed?: boolean | undefined;
}

export interface PublishOptions extends Pick<CallOptions, 'signal'> {
  readonly wait?: PublishWait | undefined;
}

/** Who makes a release, why, and on what. */
export interface ReleaseNote extends Pick<CallOptions, 'signal'> {
  readonly author?: string | undefined;
  readonly comment?: string | undefined;
  /** If another release stands now, nothing is written. */
  readonly expectedRelease?: number | undefined;
  /** The fence of a grant, such as a lock. Once it has passed on, nothing is written: `FencedError`. */
  readonly fence?: Fence | undefined;
}

/** How a rollback is made: like a release, gradually if so wished. */
export interface RollbackOptions extends ReleaseNote {
  /** Also goes back to the schemas of that release. By default the current ones stay, and the old documents must satisfy them. */
  readonly withSchemas?: boolean | undefined;
  readonly rollout?: RolloutSpec | undefined;
  readonly strategy?: string | undefined;
  readonly wait?: PublishWait | undefined;
}

/** How a configuration is removed. */
export interface RemoveOptions extends ReleaseNote {
  /** Also while subscribers run with it: they are left with the defaults of the namespace. */
  readonly force?: boolean | undefined;
}

/** That a configuration was removed on purpose. */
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
  /** Only when `wait` was asked for. */
  readonly acknowledgement?: AcknowledgementReport | undefined;
  /** Why the release was not staged, although a strategy was named or is required. */
  readonly strategySkipped?: string | undefined;
  /** What was released, but is probably a mistake. Absent if there is nothing. */
  readonly warnings?: readonly string[] | undefined;
}

/** Which subscribers have applied a release. */
export interface AcknowledgementReport {
  /** A human-readable summary: who rejected the release, why, and what to do about it. */
  readonly summary: string;
  readonly release: number;
  /** Live subscribers that are meant to see it. */
  readonly subscribers: number;
  /** Those that run exactly this release. */
  readonly acknowledged: number;
  /** Those of `acknowledged` whose programs have given no evidence of loading it. Absent if there are none. */
  readonly delivered?: number | undefined;
  /** Those that run a later release, which has not been withdrawn. Absent if there are none. */
  readonly superseded?: number | undefined;
  /** Whether the share that was asked for runs it, or such a later release, in time. The lost subscribers count against it. */
  readonly reached: boolean;
  /** Subscribers that have not answered, at most 100 of them. */
  readonly lagging: readonly string[];
  /** Subscribers that rejected it, with the error, at most 100 of them. */
  readonly failed: readonly { readonly instanceId: string; readonly error: string }[];
  /** The newest release that subscribers still have which rejected this one; absent when there are none. */
  readonly rollbackTo?: number | undefined;
  readonly laggingCount: number;
  readonly failedCount: number;
  /** Subscribers that ended abruptly after they had got the release, at most 100 of them. Absent if there are none. */
  readonly lost?: readonly string[] | undefined;
  /** They are not among `subscribers`. Absent if there are none. */
  readonly lostCount?: number | undefined;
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
  /** The second identity, in a namespace that requires approval. */
  readonly approvedBy?: string | undefined;
  /** An emergency release or rollback, which the policy of the namespace does not apply to. */
  readonly emergency?: true | undefined;
}

/** A release as history shows it. */
export interface ReleaseInfo extends ReleaseOrigin {
  /** Counts from 1 within its scope. */
  readonly release: number;
  /** The release that it was made from; 0 for the first. */
  readonly parent: number;
  readonly author: string;
  readonly comment: string;
  readonly createdAtMs: number;
  /** The release that it repeats, when it is a rollback. */
  readonly rollbackOf?: number | undefined;
  /** It began as a rollout. */
  readonly staged?: true | undefined;
  /** Only in the history: why it was taken back, if its rollout failed or was aborted, or a rollback undid it. */
  readonly withdrawn?: string | undefined;
  readonly changes: readonly DocumentChangeInfo[];
  readonly documents: readonly DocumentInfo[];
  /** The names of its schemas. */
  readonly schemas: readonly string[];
}

/** The status of a scope. */
export interface ScopeStatus {
  readonly scope: Scope;
  /** The release that subscribers see, except those that a rollout has reached; 0 before the first. */
  readonly release: number;
  /** The highest release number so far. */
  readonly lastRelease: number;
  readonly rollout?: RolloutState | undefined;
  /** How the last rollout ended. */
  readonly lastRollout?: RolloutOutcome | undefined;
  /** Only while the configuration is removed. */
  readonly removal?: Removal | undefined;
}

/** One run of a process that has subscribed, and how it ended. */
export interface EndedSubscriber {
  readonly application: string;
  readonly instanceId: string;
  readonly profiles: readonly string[];
  readonly incarnation: string;
  readonly host?: string | undefined;
  /** `left`: it said so. `lost`: it failed, or its time to live passed. `replaced`: a new incarnation took its name before either. `revoked`: an admin removed it. */
  readonly ending: 'left' | 'lost' | 'replaced' | 'revoked';
  /** The releases that it had been given last. Absent if that is unknown, as after its session with the ensemble has expired. */
  readonly given?: { readonly release: number; readonly defaultsRelease: number } | undefined;
  /** Absent if its session with the ensemble expired. */
  readonly endedAtMs?: number | undefined;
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
  /** That release is only delivered: its program has given no evidence of loading it. */
  readonly unconfirmed?: boolean | undefined;
  /** The release that it refused, and why. */
  readonly failed?: { readonly release: number; readonly defaultsRelease: number; readonly error: string } | undefined;
  /** The token with which it watches through a platform; only the same one can acknowledge for it. */
  readonly owner?: string | undefined;
}
