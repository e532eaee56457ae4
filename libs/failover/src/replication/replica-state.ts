import type { Condition } from './lifecycle.js';
import type { TimelineMark } from './lineage.js';
import type { ReportedPosition } from './position.js';

/** `standby`: it receives data from the active. `joining`: it does not yet. `detached`: it waits for the next active. */
export type ReplicaRole = 'starting' | 'primary' | 'standby' | 'joining' | 'detached';

/** What a candidate with a life cycle reports about its database. */
export interface ReplicaState {
  readonly role: ReplicaRole;
  readonly position?: ReportedPosition;
  /** The timeline of the active whose history it shares. */
  readonly joined?: number;
  /** The token of the last active. It promises to accept nothing more from that active, so `position` is final. */
  readonly detachedFrom?: number;
  /** It has no position, but everything that it wrote as the primary. */
  readonly isComplete?: boolean;
  /** The last position that it saw the active report. */
  readonly activePosition?: ReportedPosition;
  /** It has lost its grant, and is still primary in failsafe mode. */
  readonly isHeldOver?: boolean;
  /** It is a standby of a primary that has not joined this new group. */
  readonly isForeign?: boolean;
  /** Its database is on a timeline that the group did not begin. `position` is where it left the group's history. */
  readonly isStray?: boolean;
  /** It is a primary that keeps running while the group is founded. */
  readonly isAdoptable?: boolean;
  /** Why the group's record may be older than its databases. */
  readonly outdatedRecord?: string;
  /** The highest timeline that it knows of. */
  readonly timelineMax?: number;
  /** Absent until its database has been examined in this role, and in reports of earlier releases. */
  readonly condition?: Condition;
  /** Whether its acknowledgements count for synchronous commits. */
  readonly acknowledges: boolean;
  readonly neverPromote?: boolean;
  /** It is not promoted with a greater lag. */
  readonly lagMax?: number;
  readonly failsafeAddress?: string;
}

/** What candidates tell each other. A status leaves the additions out. */
export interface ReplicaReport extends ReplicaState {
  /** The last timeline that the group gave it. */
  readonly mark?: TimelineMark;
}

/** A candidate that an active has admitted. Only members are promoted. */
export interface Member {
  readonly id: string;
  readonly acknowledges: boolean;
  readonly failsafeAddress?: string;
}

/** Invariant: every acknowledged write is on more than `synchronousCount` of the acknowledging members. */
export interface Membership {
  readonly synchronousCount: number;
  /** Sorted by id; includes the active. */
  readonly members: readonly Member[];
}

/** What a group of candidates with a life cycle remembers. */
export interface ReplicationRecord extends Membership {
  /** That of the last active. */
  readonly timeline: number;
  /** The highest that was handed to a promotion. */
  readonly timelineMax: number;
  /** The latest promotions, the oldest first. Earlier releases drop this and the next two. */
  readonly begun?: readonly TimelineMark[];
  readonly system?: string;
  /** Where the earlier timelines of the last active ended, the oldest first. */
  readonly history?: readonly ReportedPosition[];
  readonly isFailsafe?: boolean;
  /** The latest candidates that were members, or began a promotion. */
  readonly known?: readonly string[];
  /** Set once the last active has demoted its database. */
  readonly demoted?: { readonly position?: ReportedPosition };
}

export const NO_REPLICATION: ReplicationRecord = { timeline: 0, timelineMax: 0, synchronousCount: 0, members: [] };

const KNOWN_MAX = 100;

export const knowing = (record: ReplicationRecord, ids: readonly string[]): ReplicationRecord => ({
  ...record,
  known: [...(record.known ?? []).filter((id) => !ids.includes(id)), ...ids].slice(-KNOWN_MAX),
});
