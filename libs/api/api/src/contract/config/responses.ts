import type {
  Approval,
  ConfigTree,
  ConfigValue,
  DocumentFormat,
  EndedSubscriber,
  ReleaseInfo,
  ReleasePlan,
  ScheduledChange,
  ScopeStatus,
  SubscriberInfo,
} from '@corral/live-config';
import type { CountQuestion, DocumentInfo, Referrer, Soak, StoredDocument } from '@corral/live-config/internal';
import type { ProblemKind } from '../problem.js';

/** An effective configuration as JSON. */
export interface EffectiveDocument {
  /** Identifies the releases of the application and of the namespace's defaults. */
  readonly revision: string;
  /** The application's release; 0 before the first. */
  readonly release: number;
  /** The release of the namespace's defaults; 0 before the first. */
  readonly defaultsRelease: number;
  /** The values of all documents, merged into one tree. */
  readonly values: ConfigTree;
  readonly documents: readonly {
    readonly name: string;
    readonly format: DocumentFormat;
    /** The text of the level with the highest precedence. */
    readonly content: string;
    /** The value of the document with all of its levels merged. For the format `text`, it is the text. */
    readonly value: ConfigValue;
    /** The keys and values, such as `OFF` and `1.0`, that weaker levels in YAML have written without quotes. */
    readonly inheritedSpellings?:
      { readonly values: Readonly<Record<string, string>>; readonly keys: readonly string[] } | undefined;
  }[];
}

/**
 * The soak times that a subscriber is asked to confirm. Each list replaces the previous one. A soak whose key is in both keeps the time
 * that has already passed.
 */
export interface SoakQuestion {
  readonly soaks: readonly Soak[];
  /** The request counts that the gate `requests` asks this subscriber for. The field is absent while the gate asks for none. */
  readonly counts?: readonly CountQuestion[] | undefined;
}

/** A configuration that a subscriber is asked to validate, and not to apply. */
export interface PreflightQuestion {
  readonly id: string;
  readonly config: EffectiveDocument;
}

/** A document that has a value for a key, and the release that put it there. */
export interface KeySetting extends Pick<
  ReleaseInfo,
  'approvedBy' | 'author' | 'comment' | 'createdAtMs' | 'release' | 'source'
> {
  readonly scope: string;
  readonly document: string;
  readonly value: ConfigValue;
}

/** Where the value of a key comes from. */
export interface KeyExplanation {
  readonly name: string;
  readonly setBy: KeySetting;
  /** The settings that it overrides, the strongest first. */
  readonly overrides: readonly KeySetting[];
  /** The subscriber whose value is explained, if the request has named one. */
  readonly instance?: SubscriberInfo | undefined;
  /** What may make instances see another value. */
  readonly caveats: readonly string[];
  /** The value with its references resolved and its secrets masked, if it has references. */
  readonly resolved?: ConfigValue | undefined;
  /** The keys that refer to this one. */
  readonly referrers?: readonly Referrer[] | undefined;
}

/** The documents of a release. */
export interface DocumentList {
  readonly documents: readonly DocumentInfo[];
}

/** A list of namespaces. */
export interface NamespaceList {
  readonly namespaces: readonly string[];
}

/** A list of applications. */
export interface ApplicationList {
  readonly applications: readonly string[];
}

export interface ApprovalList {
  readonly approvals: readonly Approval[];
}

/** A page of the release history. */
export interface ReleaseList {
  readonly releases: readonly ReleaseInfo[];
}

/** The status of one application in the Spring mirror. */
export interface SpringState {
  /** The name of the application, or `_defaults` for the namespace's defaults. */
  readonly application: string;
  readonly release: number;
  readonly contexts: readonly string[];
  /** The number of znodes that still differ from the release. */
  readonly pending: number;
  /** Properties that the layout cannot hold, and why. */
  readonly skipped: Readonly<Record<string, string>>;
  /** Contexts that would lose data, and what they would lose. */
  readonly refused: Readonly<Record<string, string>>;
}

/** The status of a namespace's applications in the Spring mirror. */
export interface SpringStates {
  readonly root: string;
  readonly applications: readonly SpringState[];
}

/** The import result for one application. */
export interface SpringTaken {
  readonly application: string;
  readonly contexts: readonly string[];
  readonly outcome: 'imported' | 'unchanged' | 'failed';
  readonly release?: number | undefined;
  readonly reason?: string | undefined;
}

/** The result of an import. */
export interface SpringTakeover {
  readonly applications: readonly SpringTaken[];
  /** Contexts that were not imported, and why. */
  readonly skipped: Readonly<Record<string, string>>;
}

/** Rollouts in progress. */
export interface RolloutList {
  readonly rollouts: readonly ScopeStatus[];
}

/** A present subscriber, and whether it is behind. */
export interface Subscriber extends SubscriberInfo {
  /** Whether the subscriber runs neither the current release nor the one that is being rolled out. */
  readonly lags: boolean;
}

/** The subscribers of an application. */
export interface SubscriberList {
  readonly release: number;
  readonly subscribers: readonly Subscriber[];
  /** The last 100 subscribers of each application that have ended, the latest first. */
  readonly ended?: readonly EndedSubscriber[];
}

export interface RevealedValue {
  readonly value: ConfigValue;
}

export interface Reencryption {
  /** The release that has the re-encrypted values. It is absent if no value was encrypted with an earlier key. */
  readonly release?: ReleaseInfo | undefined;
  /** Why the release was not staged, although a strategy is required. */
  readonly strategySkipped?: string | undefined;
}

export interface RevealedKey {
  /** The value as an edit takes it, with `{encrypt}` before each secret. */
  readonly text: string;
}

/** The keys that a subscriber has declared. */
export interface StoredDeclaration {
  /** Equal declarations have the same id. */
  readonly id: string;
}

/** A subscriber that rejects a release. */
export interface Rejection {
  readonly instanceId: string;
  readonly error: string;
}

/** The scopes that the caller may read, and that have had a release. */
export interface ScopeList {
  readonly scopes: readonly (ScopeStatus & { readonly rejectedBy?: readonly Rejection[] | undefined })[];
}

/** The documents and schemas of the release in force, as they are stored. */
export interface ScopeContents {
  /** This is absent for the defaults of the namespace. */
  readonly application?: string | undefined;
  /** This is 0 if no release is in force. */
  readonly release: number;
  readonly documents: readonly StoredDocument[];
  readonly schemas: Readonly<Record<string, unknown>>;
}

/** A scope's contents, with the rule of its namespace that a copy of them must follow. */
export interface ScopeSnapshot extends ScopeContents {
  /** The patterns of the keys that belong to their environment, from the namespace's policy. */
  readonly environmentKeys: readonly string[];
}

/** What one of several releases would do. It has either a plan or the reason for its refusal. */
export interface PlanOutcome {
  readonly plan?: ReleasePlan | undefined;
  readonly refusal?: { readonly kind: ProblemKind; readonly detail: string } | undefined;
}

export interface PlanOutcomeList {
  /** The outcomes have the order of the releases in the request. */
  readonly outcomes: readonly PlanOutcome[];
}

export interface NamespaceContents {
  readonly scopes: readonly ScopeContents[];
  /** The value of `after` for the next page, if there is one. */
  readonly next?: string | undefined;
}

/** The changes of a scope that have a time. */
export interface ScheduledChangeList {
  readonly changes: readonly ScheduledChange[];
}
