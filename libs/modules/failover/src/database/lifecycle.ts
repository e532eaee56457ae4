import type { Lineage, TimelineMark } from './lineage.js';
import type { Position } from './position.js';

/** The active that a standby replicates from. */
export interface Upstream {
  readonly id: string;
  readonly address?: string;
  /** The timeline that its promotion began. Absent if the active has no life cycle. */
  readonly timeline?: number;
  /**
   * Whether the group's record knows the standby and its data. If it does not, data that the active lacks may be the real data, and must be
   * kept.
   */
  readonly isKnown: boolean;
}

/** The standbys of a primary. No other may acknowledge its writes. */
export interface Standbys {
  /** How many of `acknowledging` must have a write before the primary acknowledges it. 0 means asynchronous replication. */
  readonly synchronousCount: number;
  readonly acknowledging: readonly string[];
  /**
   * Whether the group has recorded that the primary continues alone. Commits must then wait for no standby, not even for one that the
   * primary had before its adoption.
   */
  readonly isAlone?: boolean;
}

export interface Promotion {
  /** The new timeline. It is higher than that of every earlier promotion, including those that failed, unless `isResumed` is set. */
  readonly timeline: number;
  /** The standbys, which must be in force before the first write. A running primary that is adopted keeps its own until `setStandbys`. */
  readonly standbys: Standbys;
  /** The database continues on its own timeline. Set only after `adopt`, or if `detach` has reported `canResume`. */
  readonly isResumed?: boolean;
  /** The last active stopped gracefully, so a short delay is acceptable, such as a restart that applies settings. */
  readonly isPlanned?: boolean;
}

/**
 * What a detached database holds. `unknown`: it is empty, or may have lost data that it once acknowledged. `complete`: it cannot tell its position, but
 * has everything that it wrote as the primary.
 */
export type Holdings = (Position & Lineage & Pick<Inspection, 'writtenOffset'>) | 'unknown' | 'complete';

/** The data that a database has read back from its files in a restart. It may lack the last writes that the database had before. */
export interface Reload {
  /** A `log` lacks at most the writes of the last seconds. A `snapshot` may be of any age. */
  readonly source: 'log' | 'snapshot';
  /** The data reaches at least this far. A snapshot ends here. */
  readonly position?: Position;
  /** Whether the database was a primary whose standbys had all left, and has every write that they confirmed. */
  readonly isAheadOfStandbys?: boolean;
}

/**
 * The work that waits inside a database at the moment of an inspection. Each field is present only while something waits for that resource, and holds
 * the offset up to which the resource has finished its work. Waiting is normal, so a field counts as a stall only if every inspection reports it and
 * its offset does not grow. A driver must leave out what waits for anything else, such as a lock, a client or a checkpoint.
 */
export interface Waiting {
  /** A write waits for the local disk. The offset is the end of what is durable there. */
  readonly storage?: bigint;
  /** On a primary: a commit waits because too few standbys have received it. The offset is the end of what enough of them have received. */
  readonly standbys?: bigint;
  /** On a standby: it has received data that it has not applied, and `detach` could not remove the cause. The offset is the end of what it has applied. */
  readonly replay?: bigint;
}

/** The result of `inspect`. `system` and `history` are read only once, after a promotion. */
export interface Inspection extends Pick<Lineage, 'system' | 'history'> {
  readonly position?: Position;
  /** On a primary whose offset also grows without writes, as with pings: the end of its last write. Default: the offset of `position`. */
  readonly writtenOffset?: bigint;
  /** Whether a standby receives data from the active. Default: true. */
  readonly isStreaming?: boolean;
  /**
   * On a standby: the end of what it has received and stored, whether or not it has applied that. A connection can look open although nothing arrives,
   * so a standby counts as cut off while this stands still behind the primary's position.
   */
  readonly receivedOffset?: bigint;
  /**
   * On a standby: why it could not store what it receives, such as a full disk. Such a standby looks as if it were cut off from its primary, so without
   * this field a healthy primary would step down in its favour.
   */
  readonly storageProblem?: string;
  /**
   * The work that is waiting. Without this field, a database that answers inspections counts as making progress, unless its life cycle has
   * `commitsRequireStandbys` and it reports too low an `acknowledgingCount`.
   */
  readonly waiting?: Waiting;
  /**
   * On a primary whose life cycle has `commitsRequireStandbys`, this maps the id of each connected standby that counts for a commit to a
   * value that changes whenever that standby sends a message. The value must change about once a second, even while nothing is written. The
   * field is absent unless the last `setStandbys` is in force.
   */
  readonly standbyReplies?: Readonly<Record<string, string>>;
}

/** What `observe` has found. */
export interface Observation extends Pick<Lineage, 'system' | 'history'> {
  readonly state: 'primary' | 'standby' | 'stopped' | 'empty';
  /** The end of its data, including what it has received and not replayed. It is absent if the database cannot tell without being changed. */
  readonly position?: Position;
  /** Whether a standby receives data from a primary. */
  readonly isStreaming?: boolean;
}

/** Another candidate or member of the group. */
export interface Peer {
  readonly id: string;
  /** The peer's address. It is absent while the peer's candidate is not running. */
  readonly address?: string;
  /** Whether it is the primary or replicates from it. */
  readonly isServing: boolean;
  /** Whether it has reported that it would do its part in a failover. */
  readonly isReady: boolean;
}

/** The desired state of a running database. */
export interface Duty {
  readonly role: 'primary' | 'standby';
  readonly peers: readonly Peer[];
  /** For a standby: the `notes` of the primary's last `Condition`. */
  readonly activeNotes?: string;
}

/** What `maintain` has observed and could not repair. Each text names the cause and the remedy. */
export interface Condition {
  /** Why this database would not do its part in a failover. */
  readonly unready?: string;
  /** What an operator should know, although a failover would succeed. */
  readonly warnings?: readonly string[];
  /** For a primary: how many standbys the database counts for a commit right now. */
  readonly acknowledgingCount?: number;
  /** For a primary: why acknowledged writes may be on fewer standbys than `setStandbys` asked for. */
  readonly notSynchronous?: string;
  /** For a primary: why it answers every write with an error, although a failover would not help. */
  readonly refusesWrites?: string;
  /** For a primary: a short text for the `maintain` of its standbys. Responses omit it. @hidden */
  readonly notes?: string;
  /** The highest timeline that exists anywhere, as far as this database knows. The group issues only higher ones. */
  readonly timelineMax?: number;
}

/** Durable storage on the database's host. It lets the group notice a promotion by hand, and a record that is older than the databases. */
export interface TimelineMemory {
  read(): TimelineMark | undefined;
  write(mark: TimelineMark): void;
}

/**
 * The steps that change the role of a database. They run one at a time, except that `inspect` may overlap another. Each must be idempotent, start from
 * whatever a crash left behind, and end soon after its signal aborts.
 *
 * In failsafe mode, a grant's `signal` aborts as usual; only `demote` is deferred.
 */
export interface Lifecycle {
  /**
   * Returns the role that the database last had, without changing it. The method is called only until the candidate has been a member. A
   * `standby` does not found a group, and a `primary` does not follow another primary.
   */
  origin?(signal: AbortSignal): Promise<'primary' | 'standby' | 'empty'>;
  /**
   * Returns the position of a database that is running as a primary, without changing it. In a group that has never had an active, such a
   * primary keeps running, and `promote` gets `isResumed`. The same holds for a primary that `letGo` has left running. Otherwise the method
   * is called only until the candidate has been a member, and the primary is left alone.
   */
  adopt?(signal: AbortSignal): Promise<(Position & Lineage) | undefined>;
  /** Makes the database the primary. The candidate is announced as active only after this resolves. */
  promote(promotion: Promotion, signal: AbortSignal): Promise<unknown>;
  /** Resolves when the database accepts no writes; does nothing on a standby. If `isGraceful`, the standbys receive its last writes first. */
  demote(demotion: { readonly isGraceful: boolean }, signal: AbortSignal): Promise<unknown>;
  /**
   * Stops accepting data from any primary until the next `follow`, then reads the position. Without this step, priority alone decides the
   * next active.
   *
   * A database that has to replay before it knows its position may call `onReceived` earlier, so that the others need not wait for it. The call promises
   * that the database acknowledges nothing more, that it has never acknowledged anything beyond `offset`, and that it holds all data up to there.
   */
  detach?(signal: AbortSignal, onReceived?: (offset: bigint) => void): Promise<Holdings>;
  /** Runs after `detach` has reported no position, and tells what a restart has left. It resolves with `undefined` if the database is empty. */
  describeReload?(signal: AbortSignal): Promise<Reload | undefined>;
  /** Runs before `follow`: sets aside data that the active does not have, and copies what replication cannot deliver. */
  rejoin?(active: Upstream, signal: AbortSignal): Promise<unknown>;
  /**
   * Replaces the data with a new copy of the active's, at an operator's request. It must delete nothing unless the copy can begin. Until the copy is
   * whole, `detach` must report `unknown`. `rejoin` and `follow` run afterwards.
   */
  reseed?(active: Upstream, onProgress: (percent: number) => void, signal: AbortSignal): Promise<unknown>;
  /**
   * Stops and starts a standby at an operator's request, so that it reads its settings again. It must stop nothing if it can tell that the start would
   * fail. A rolling restart reaches the primary through a switchover, so a graceful `demote` must have the same effect there, unless
   * `demotesInPlace` is set.
   */
  restart?(signal: AbortSignal): Promise<unknown>;
  /** Whether `demote` leaves the database's process running. A rolling restart then restarts the former primary after the switchover. */
  readonly demotesInPlace?: boolean;
  /** Starts replicating from the active. */
  follow?(active: Upstream, signal: AbortSignal): Promise<unknown>;
  /** Rejects if the database is down or not in this role. A primary is then replaced at once. */
  inspect?(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection>;
  /** Changes the standbys of the primary, and resolves when that is in force. */
  setStandbys?(standbys: Standbys, signal: AbortSignal): Promise<unknown>;
  /** Runs every second on a primary and on a standby that follows one: compares the database with what it should be, and repairs what it can. */
  maintain?(duty: Duty, signal: AbortSignal): Promise<Condition>;
  /**
   * Ends all management of the database, and leaves it running as it is: for maintenance mode, or for a restart of this process. Later steps must
   * assume nothing about the database. On a primary that is left for a restart, `demoteAfterMs` is set: unless the next process has adopted or demoted
   * the database by then, a watchdog must demote it. Requires `adopt`.
   */
  letGo?(terms: { readonly demoteAfterMs?: number }): Promise<unknown>;
  /** Runs every second in maintenance mode, and changes nothing. Maintenance mode requires it and `letGo`. */
  observe?(signal: AbortSignal): Promise<Observation>;
  /**
   * Whether the database itself refuses to acknowledge a write that too few of its `Standbys` have. Such a primary keeps running without the ensemble
   * for as long as `inspect` reports fresh `standbyReplies`.
   */
  readonly commitsRequireStandbys?: boolean;
  /** For a database that answers writes without its standbys: a standby that lacks an older write than this is not promoted by itself. */
  readonly lossMsMax?: number;
  readonly memory?: TimelineMemory;
  /**
   * Tells the life cycle how long from now the database may remain primary. Use it to feed a watchdog that demotes the database if this
   * process stalls.
   */
  renewLease?(remainingMs: number, terms?: LeaseTerms): void;
  /**
   * Returns the last `crashNote` of an earlier process on this host, if that process is certainly dead. This process then takes its place
   * without waiting for its session to expire, and adopts its primary. Requires `adopt`.
   */
  readCrashNote?(): string | undefined;
}

/** What a watchdog needs to keep a primary running after its candidate's process has died. */
export interface LeaseTerms {
  /** A text for `readCrashNote` of the next process. Without it, the next process cannot adopt the primary. */
  readonly crashNote?: string;
  /** The database may also remain primary for `renewalMs` after any moment at which `count` of its synchronous standbys were attached. */
  readonly replies?: { readonly count: number; readonly renewalMs: number };
}

/** A primary asks a standby not to take part in a failover for a while. */
export interface FailsafeRequest {
  readonly id: string;
  readonly timeline: number;
  readonly durationMs: number;
}

/** How candidates reach each other without the ensemble. The connection must be authenticated in both directions. */
export interface Failsafe {
  /** Where the other candidates reach this one. */
  readonly address: string;
  /** A public key of this candidate. The record keeps it, and the other candidates get it from `FailoverGroup.failsafeKeyOf`. */
  readonly key?: string | undefined;
  /** Delivers the request to `FailoverGroup.confirmPrimary` of the candidate at `peer.address`, and resolves with its result. */
  ask(
    peer: { readonly id: string; readonly address: string },
    request: FailsafeRequest,
    signal: AbortSignal,
  ): Promise<boolean>;
}

/** How a candidate with a life cycle replicates. */
export interface ReplicationOptions {
  /** How many standbys acknowledge each write. Default: 0, asynchronous replication. */
  readonly synchronousCount?: number;
  /** This candidate is not promoted while it is further behind the active, in units of the offset. Default: no limit. */
  readonly lagMax?: number;
  readonly neverPromote?: boolean;
  /** Whether this candidate's acknowledgements count. Default: true, unless `neverPromote` is set. */
  readonly acknowledges?: boolean;
  /** How often `inspect` runs. Default: 250. */
  readonly inspectIntervalMs?: number;
  /** A database that does not answer for this long has failed. Default: the session timeout. */
  readonly inspectTimeoutMs?: number;
  /** A promotion that takes longer has failed. Default: 60,000. */
  readonly promoteTimeoutMs?: number;
  /**
   * A standby that is absent, or whose database is down, for this long is dropped, so that a failover does not wait for its answer.
   * Default: 60,000.
   */
  readonly dropAfterMs?: number;
  /**
   * When commits have waited this long for a standby, the primary continues without one, and no standby is promoted until one has caught up again.
   * Requires a `synchronousCount` of 1. Default: commits wait.
   */
  readonly continueAloneAfterMs?: number;
  /** Keeps the primary writable while the ensemble is unreachable and every other candidate confirms it. */
  readonly failsafe?: Failsafe;
}
