import type { ConnectionState } from '@corral/client';
import type { Grant } from '@corral/serving';

/** The caller and its roles. */
export interface Me {
  readonly name: string;
  /** False if authentication is off; every caller may then do everything. */
  readonly isAuthenticated: boolean;
  /** Whether the caller may read and change znodes and sessions. */
  readonly isAdminOfEverything: boolean;
  readonly grants: readonly Grant[];
}

/** The process answers. */
export interface Liveness {
  readonly status: 'live';
}

/** The platform is ready to serve requests. */
export interface Readiness {
  readonly status: 'ready';
  readonly ensemble: ConnectionState;
}

/** The role or condition of a member. */
export type MemberState =
  'leader' | 'follower' | 'observer' | 'standalone' | 'read-only' | 'looking' | 'unreachable' | 'unknown';

/** A member of the ensemble. Its statistics are absent while it reports none. */
export interface MemberView {
  readonly id?: number;
  readonly address: string;
  /** A `read-only` member has no quorum, or its disk has failed. A `looking` member has no leader. For `unknown`, see `problem`. */
  readonly state: MemberState;
  /** Why the member reports no statistics, and the remedy. */
  readonly problem?: string;
  /** Why the member does not do its work. It is absent if the member does, or if that is unknown. */
  readonly trouble?: string;
  /** How many transactions the member is behind the leader. */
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
  /** The rate of requests that all members have received since the previous point. @fractional */
  readonly requestsPerSecond?: number;
  /** How long a `sync` took, from this platform through a member to the leader and back. @fractional */
  readonly latencyMs?: number;
}

/** The request rate and the latency of the ensemble in the last 15 minutes. */
export interface EnsembleSeries {
  readonly intervalMs: number;
  /** The points, oldest first. There are none from before this platform started. */
  readonly points: readonly SeriesPoint[];
}

/** What a change is about. */
export type ChangedKind = 'application' | 'service' | 'failover-group' | 'shard-group' | 'job' | 'znode' | 'session';

/** A recent change. */
export interface ChangeView {
  readonly atMs: number;
  readonly kind: ChangedKind;
  /** `namespace/application` for an application, the path for a znode. */
  readonly name: string;
  readonly text: string;
  readonly by?: string;
}

/** Recent changes. */
export interface ChangeList {
  readonly changes: readonly ChangeView[];
}

export interface ProblemView {
  readonly kind: 'application' | 'failover-group' | 'job' | 'service' | 'shard-group';
  /** `namespace/application` for an application. */
  readonly name: string;
  readonly text: string;
  /** False if the problem affects only some subscribers or instances, a job, or a future failover. */
  readonly isCritical: boolean;
  /** Set if something has got worse after a release, and still is. */
  readonly isSuspicion?: boolean;
  /** Set if callers report that all their recent calls to the service have failed. */
  readonly failsCalls?: boolean;
}

export interface ProblemList {
  /** The problems, critical ones first. */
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
  /** The matches, at most 10 of each kind. */
  readonly matches: readonly SearchMatch[];
}

/** The encoding of znode data in JSON. */
export type DataEncoding = 'utf8' | 'base64';

/** The metadata of a znode. */
export interface ZnodeStat {
  readonly version: number;
  readonly childrenVersion: number;
  readonly aclVersion: number;
  readonly createdAtMs: number;
  readonly changedAtMs: number;
  readonly createdZxid: string;
  readonly changedZxid: string;
  readonly childrenZxid: string;
  readonly sizeBytes: number;
  readonly childCount: number;
  /** The session that owns an ephemeral znode. */
  readonly session?: string;
}

/** The state of a path, whether or not a znode exists there. */
export interface ZnodeState {
  readonly path: string;
  readonly stat?: ZnodeStat;
  readonly encoding?: DataEncoding;
  /** Absent if there is no znode. */
  readonly data?: string;
  /** Absent if the platform may not read it. */
  readonly acl?: readonly string[];
}

/** A znode with its data, metadata and ACL. */
export interface ZnodeView extends ZnodeState {
  readonly revision: string;
}

/** A child in a list. */
export interface ChildView {
  readonly name: string;
  readonly childCount: number;
  readonly sizeBytes: number;
  readonly isEphemeral: boolean;
}

/** A page of child names. */
export interface ChildPage {
  /** The number of children. With `contains`, only those that match are counted. */
  readonly total: number;
  readonly children: readonly ChildView[];
}

/** A znode that a request has written. */
export interface WrittenZnode {
  /** The path of the znode, including its sequence number if it has one. */
  readonly path: string;
  readonly version: number;
}

/** How many znodes are below a path. */
export interface DescendantCount {
  /** The number of znodes at any depth below the path, not counting the znode itself. */
  readonly descendants: number;
}

/** How the client of a session is connected. */
export interface ConnectionView {
  readonly member: string;
  readonly address: string;
  readonly connectedAtMs: number;
  readonly requestCount: number;
  readonly outstandingRequests: number;
  /** @fractional */
  readonly latencyMsAvg: number;
  /** @fractional */
  readonly latencyMsMax: number;
  /** The identities of the client. Only Corral members report them. */
  readonly identities?: readonly string[];
  /** The number of the client's watches. Only Corral members report it. */
  readonly watchCount?: number;
}

/** A session. */
export interface SessionView {
  readonly id: string;
  readonly timeoutMs: number;
  readonly ephemeralCount: number;
  /** The paths of the first few ephemeral znodes. */
  readonly ephemerals: readonly string[];
  /** True if the session is that of a platform, on which all clients of that platform depend. */
  readonly isPlatform?: boolean;
  readonly connection?: ConnectionView;
}

/** A member that did not report its sessions. */
export interface SilentMember {
  readonly address: string;
  readonly problem: string;
}

/** A page of sessions. */
export interface SessionPage {
  readonly total: number;
  readonly sessions: readonly SessionView[];
  readonly silent: readonly SilentMember[];
}

/** The sessions that watch a znode. */
export interface WatcherList {
  /** The number of watching sessions, not counting this platform's own. */
  readonly total: number;
  /** The ids of the first few watching sessions of each member. */
  readonly sessions: readonly string[];
  readonly silent: readonly SilentMember[];
}

/** How instances of a service have ended, according to the timeline. */
export interface ServiceDepartures {
  readonly service: string;
  /** The number of instances that were lost in the last 15 minutes and have no successor. */
  readonly lost: number;
  /** The hosts of the lost instances. */
  readonly hosts: readonly string[];
  /**
   * True if no instance is lost, and the latest arrival or departure was a deregistration. If no instance is left either, the service was
   * stopped on purpose.
   */
  readonly isStopped: boolean;
}

/** A service that does not simply serve. */
export interface ServiceCondition {
  readonly service: string;
  /** An `idle` service was stopped or drained on purpose, and is no problem. */
  readonly state: 'unserved' | 'degraded' | 'idle';
  readonly text: string;
}

export interface ConditionList {
  readonly services: readonly ServiceCondition[];
}

export interface DepartureList {
  readonly services: readonly ServiceDepartures[];
}

export interface HostView {
  /** The name of the host. Instances that name no host are listed under their address. */
  readonly host: string;
  readonly instances: number;
  readonly healthy: number;
  /** Whether an instance was lost here in the last 15 minutes, and has no successor. */
  readonly hasLosses?: boolean;
  /** The services on this host, including those whose instances were lost here in the last 15 minutes. */
  readonly services: readonly string[];
}

export interface HostList {
  readonly hosts: readonly HostView[];
}
