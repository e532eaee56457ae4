import type { Condition, Observation, Reload, Standbys } from './lifecycle.js';
import type { TimelineMark } from './lineage.js';
import type { ReportedPosition } from './position.js';

/**
 * The role of a candidate's database. A `standby` receives data from the active, a `joining` database does not receive any yet, and a
 * `detached` one waits for the next active.
 */
export type ReplicaRole = 'starting' | 'primary' | 'standby' | 'joining' | 'detached';

/** What a candidate with a life cycle reports about its database. */
export interface ReplicaState {
  readonly role: ReplicaRole;
  readonly position?: ReportedPosition;
  /** The timeline of the active whose history this database shares. */
  readonly joined?: number;
  /**
   * The token of the last active, from which this database has detached. The database promises to accept nothing more from that active, so
   * `position` is final.
   */
  readonly detachedFrom?: number;
  /** Whether the database has everything that it wrote as the primary, although it cannot tell its position. */
  readonly isComplete?: boolean;
  /** The last position of the active that this candidate has seen. */
  readonly activePosition?: ReportedPosition;
  /**
   * Whether the database is still the primary although its candidate has no grant. That happens after an outage of the ensemble, a restart
   * of the agent, or maintenance.
   */
  readonly isHeldOver?: boolean;
  /** Whether the database is a standby of a primary that has not joined this new group. */
  readonly isForeign?: boolean;
  /** Whether the database is on a timeline that the group did not begin. `position` is then where it left the group's history. */
  readonly isStray?: boolean;
  /** Whether the database is a primary that keeps running while the group is founded. */
  readonly isAdoptable?: boolean;
  /** Why the group's record may be older than its databases. */
  readonly outdatedRecord?: string;
  /** The highest timeline that the database knows of. */
  readonly timelineMax?: number;
  /**
   * The result of the last examination of the database. Absent until the database has been examined in this role, and in reports of earlier
   * releases.
   */
  readonly condition?: Condition;
  /** Why its database makes no progress, although it answers. On a primary, this means that commits are blocked. */
  readonly stall?: string;
  /**
   * Why this standby could not store more data. No primary steps down in favour of such a standby, because it could neither commit nor
   * acknowledge.
   */
  readonly storageProblem?: string;
  /** Whether its acknowledgements count for synchronous commits. */
  readonly acknowledges: boolean;
  readonly neverPromote?: boolean;
  /** The greatest lag with which this candidate may be promoted. */
  readonly lagMax?: number;
  readonly failsafeAddress?: string;
  /** Whether a switchover leaves the process of the former primary running. */
  readonly demotesInPlace?: boolean;
}

/** The report that a candidate writes for the other candidates. A status omits the fields that this type adds. */
export interface ReplicaReport extends ReplicaState {
  readonly failsafeKey?: string;
  /** The last timeline that the group gave this database. */
  readonly mark?: TimelineMark;
  /** The standby receives nothing from the active, but its own database answers and has room, so it would take part in a failover. */
  readonly isCutOff?: boolean;
  /** The standby's database or disk has not answered for a while, although not yet for long enough to count as a failure. */
  readonly isSlow?: boolean;
  /** Why the standby keeps replicating from a primary that has no grant. */
  readonly keepsPrimary?: string;
  /** The token of the last primary that the standby has kept in that way. */
  readonly keptToken?: number;
  /** The end of what a standby has stored, in decimal. It may lie beyond `position`, which shows only what the standby has replayed. */
  readonly storedOffset?: string;
  /**
   * The database accepts nothing more from the active with this token, and has acknowledged nothing beyond this position. Its replay may
   * still be running.
   */
  readonly received?: { readonly token: number; readonly position: ReportedPosition };
  /** What a detached database without a `position` has read back from its files. */
  readonly reload?: Omit<Reload, 'position'> & { readonly position?: ReportedPosition };
  /** The last write that this candidate saw before its primary failed. It is reported for as long as the database may soon be back. */
  readonly lastWrite?: ReportedPosition;
  /** This field is set in maintenance mode, while the candidate only watches its database. */
  readonly watched?: WatchedDatabase;
  /** What the candidate supports. */
  readonly abilities?: {
    readonly canWatch: boolean;
    readonly canReseed: boolean;
    readonly canRestart: boolean;
    readonly continuesAlone: boolean;
    /** Whether the database answers writes that no standby has, whatever its `synchronousCount`. */
    readonly answersAlone?: boolean;
    /** How many standbys the candidate's commits would wait for. */
    readonly synchronousCount: number;
  };
}

/** The part of a candidate's report that never changes. */
export type ReplicaTraits = Pick<
  ReplicaReport,
  'acknowledges' | 'neverPromote' | 'lagMax' | 'failsafeAddress' | 'failsafeKey' | 'demotesInPlace' | 'abilities'
>;

/**
 * An `Observation` in a form that fits JSON. Its position is that of the report. The state is `unknown` if the database could not be
 * observed.
 */
export interface WatchedDatabase {
  readonly state: Observation['state'] | 'unknown';
  readonly system?: string;
  readonly history?: readonly ReportedPosition[];
  /** The database was put back to an older copy, and has then run as a primary without beginning a new timeline. */
  readonly hasReusedTimeline?: boolean;
  /** How far the database had come before it changed its timeline in this maintenance. */
  readonly left?: ReportedPosition;
}

/** The last active's database is still running as the primary, and its candidate is to adopt it. Standbys keep replicating from it meanwhile. */
export interface Reservation {
  /** A database that is behind this position is not the one that was left running. */
  readonly position: ReportedPosition;
  /** The record's `timelineMax` when the reservation was made. Any later promotion raises that value, and so voids the reservation. */
  readonly timelineMax: number;
  /** How long each standby waits. A watchdog demotes the primary before that time is over. Without a limit, only an operator ends the wait. */
  readonly durationMs?: number;
}

/** A former primary that may still be committing, because a failover was forced before enough of its standbys had detached. */
export interface Rival {
  readonly id: string;
  /** The standbys of the former primary that are not known to have left it. */
  readonly standbys: readonly string[];
  /** The former primary stops committing when fewer standbys than this are left. */
  readonly requiredCount: number;
}

/** A candidate that an active has admitted. Only members are promoted. */
export interface Member {
  readonly id: string;
  readonly acknowledges: boolean;
  readonly failsafeAddress?: string;
  readonly failsafeKey?: string;
}

/** Invariant: every acknowledged write is on more than `synchronousCount` of the acknowledging members. */
export interface Membership {
  readonly synchronousCount: number;
  /** The members, including the active, sorted by id. */
  readonly members: readonly Member[];
}

/** What a group of candidates with a life cycle remembers. */
export interface ReplicationRecord extends Membership {
  /** The timeline of the last active. */
  readonly timeline: number;
  /** The highest timeline that was given to any promotion. */
  readonly timelineMax: number;
  /** The latest promotions, oldest first. A record of 0.1.0 lacks this field, `system` and `history`. */
  readonly begun?: readonly TimelineMark[];
  readonly system?: string;
  /** Where the earlier timelines of the last active ended, the oldest first. */
  readonly history?: readonly ReportedPosition[];
  readonly isFailsafe?: boolean;
  /** The last active may keep running without a grant, for as long as its standbys replicate from it. */
  readonly mayOutlastGrant?: boolean;
  readonly reservation?: Reservation;
  /** While this is set, the active acknowledges no write. */
  readonly rival?: Rival;
  /**
   * A standby that is behind this position is not promoted. It is the primary's position when an operator handed it back, because no standby
   * is known to have the writes before that, or the one that `LossFloor` has set.
   */
  readonly floor?: ReportedPosition;
  /** If `LossFloor` has set the floor: the write that ends there was older than this while the primary still ran. */
  readonly floorAgeMs?: number;
  /** The latest candidates that were members, or began a promotion. */
  readonly known?: readonly string[];
  /** Set once the last active has demoted its database. */
  readonly demoted?: { readonly position?: ReportedPosition };
}

export const NO_REPLICATION: ReplicationRecord = { timeline: 0, timelineMax: 0, synchronousCount: 0, members: [] };

/** The record's reservation, unless the primary was demoted or another promotion has begun since. */
export function reservationIn(record: ReplicationRecord | undefined): Reservation | undefined {
  const { demoted, reservation, timelineMax } = record ?? NO_REPLICATION;
  return demoted === undefined && reservation?.timelineMax === timelineMax ? reservation : undefined;
}

const KNOWN_MAX = 100;

export const withKnownMembers = (record: ReplicationRecord, ids: readonly string[]): ReplicationRecord => ({
  ...record,
  known: [...(record.known ?? []).filter((id) => !ids.includes(id)), ...ids].slice(-KNOWN_MAX),
});

export function standbysOf({ members, synchronousCount }: Membership, activeId: string): Standbys {
  const acknowledging = members.filter(({ acknowledges, id }) => acknowledges && id !== activeId).map(({ id }) => id);
  return { synchronousCount, acknowledging };
}

/**
 * Returns how many standbys must answer. The silent ones must also be too few to form a primary with standbys of its own, so that not even
 * a forced failover behind a partition yields a second primary that commits. A primary that may continue alone needs no standby, so in that
 * case none may be silent.
 */
export function countRequiredReplies({ members, synchronousCount }: Membership, continuesAlone: boolean): number {
  if (synchronousCount === 0) return Infinity;
  const standbyCount = members.filter(({ acknowledges }) => acknowledges).length - 1;
  return Math.max(synchronousCount, standbyCount - (continuesAlone ? 0 : synchronousCount));
}
