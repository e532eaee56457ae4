export interface ProblemView {
  readonly kind: 'application' | 'failover-group' | 'shard-group';
  /** `namespace/application` for an application. */
  readonly name: string;
  readonly text: string;
  /** False if it affects only some subscribers, or only a future failover. */
  readonly isCritical: boolean;
}

export interface ProblemList {
  /** Critical ones first. */
  readonly problems: readonly ProblemView[];
}

export interface ApplicationSummary {
  readonly namespace: string;
  /** `_defaults` for the namespace's defaults. */
  readonly application: string;
  readonly last?: {
    readonly release: number;
    readonly author: string;
    readonly comment: string;
    readonly createdAtMs: number;
  };
}

export interface ApplicationSummaries {
  readonly applications: readonly ApplicationSummary[];
}

export interface SearchMatch {
  readonly kind: 'application' | 'instance';
  /** `namespace/application` for an application, the service for an instance. */
  readonly name: string;
  readonly id?: string;
  readonly address?: string;
}

export interface SearchMatches {
  /** At most 10 of each kind. */
  readonly matches: readonly SearchMatch[];
}
