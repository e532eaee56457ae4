/** What a member does. */
export type MemberState =
  'leader' | 'follower' | 'observer' | 'standalone' | 'read-only' | 'looking' | 'unreachable' | 'unknown';

/** A member of the ensemble. Figures are missing while it gives none. */
export interface MemberView {
  readonly id?: number;
  readonly address: string;
  /** `read-only`: it has no quorum, or its disk failed. `looking`: it has no leader. `unknown`: see `problem`. */
  readonly state: MemberState;
  /** Why it reports no statistics, and the remedy. */
  readonly problem?: string;
  /** Transactions behind the leader. */
  readonly lag?: number;
  readonly zxid?: string;
  readonly connections?: number;
  readonly outstandingRequests?: number;
  readonly znodes?: number;
  readonly version?: string;
}

/** The ensemble as a platform sees it. */
export interface EnsembleView {
  readonly revision: string;
  readonly members: readonly MemberView[];
}

/** The ensemble at one moment. */
export interface SeriesPoint {
  readonly atMs: number;
  /** Received by all members, since the previous point. @fractional */
  readonly requestsPerSecond?: number;
  /** How long a `sync` took, from this platform through a member to the leader and back. @fractional */
  readonly latencyMs?: number;
}

/** The last 15 minutes. */
export interface EnsembleSeries {
  readonly intervalMs: number;
  /** Oldest first, since this platform started. */
  readonly points: readonly SeriesPoint[];
}
