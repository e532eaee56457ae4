import type { Approval, ConfigTree, ConfigValue, DocumentFormat, ReleaseInfo, ScopeStatus } from '@corral/live-config';
import type { DocumentInfo, SubscriberInfo } from '@corral/live-config/internal';

/** An effective configuration as JSON shows it. */
export interface EffectiveDocument {
  /** Says which release of the application and of the namespace's defaults this is. */
  readonly revision: string;
  readonly release: number;
  readonly defaultsRelease: number;
  readonly values: ConfigTree;
  readonly documents: readonly {
    readonly name: string;
    readonly format: DocumentFormat;
    readonly content: string;
    readonly value: ConfigValue;
  }[];
}

/** The documents of a release. */
export interface DocumentList {
  readonly documents: readonly DocumentInfo[];
}

/** Which namespaces there are. */
export interface NamespaceList {
  readonly namespaces: readonly string[];
}

/** Which applications there are. */
export interface ApplicationList {
  readonly applications: readonly string[];
}

export interface ApprovalList {
  readonly approvals: readonly Approval[];
}

/** A part of the history. */
export interface ReleaseList {
  readonly releases: readonly ReleaseInfo[];
}

/** How one application stands in Spring's layout. */
export interface SpringState {
  readonly application: string;
  readonly release: number;
  readonly contexts: readonly string[];
  /** Znodes that differ from the release still. */
  readonly pending: number;
  readonly skipped: Readonly<Record<string, string>>;
  readonly refused: Readonly<Record<string, string>>;
}

/** How all applications of a namespace stand in Spring's layout. */
export interface SpringStates {
  readonly root: string;
  readonly applications: readonly SpringState[];
}

/** What became of one application's contexts. */
export interface SpringTaken {
  readonly application: string;
  readonly contexts: readonly string[];
  readonly outcome: 'imported' | 'unchanged' | 'failed';
  readonly release?: number | undefined;
  readonly reason?: string | undefined;
}

/** What an import did. */
export interface SpringTakeover {
  readonly applications: readonly SpringTaken[];
  readonly skipped: Readonly<Record<string, string>>;
}

/** Gradual releases on their way. */
export interface RolloutList {
  readonly rollouts: readonly ScopeStatus[];
}

/** A live subscriber, and whether it is behind. */
export interface Subscriber extends SubscriberInfo {
  readonly lags: boolean;
}

/** Who runs with an application's configuration. */
export interface SubscriberList {
  readonly release: number;
  readonly subscribers: readonly Subscriber[];
}

export interface RevealedValue {
  readonly value: ConfigValue;
}
