/** What the decision rests on. All of it can be read from the ensemble. */
import type { ProcessReference } from '@corral/recipes';
import type { ReportedPosition } from '../replication/position.js';
import type { ReplicaReport, ReplicaState, ReplicationRecord } from '../replication/replica-state.js';

/** A process that can be active. */
export interface Candidate extends ProcessReference {
  readonly id: string;
  /** The healthy candidate with the highest priority is preferred. @fractional */
  readonly priority: number;
  /** Where clients reach it, if it says so. */
  readonly address?: string;
  /** Why it cannot take over now: its health check fails, or it is still stopping. */
  readonly problem?: string;
  /** Why it cannot finish its takeover: the old active could not be fenced. */
  readonly fencingError?: string;
  /** Why no candidate takes over, while none is active: too few are healthy, or the group fails over too often. */
  readonly obstacle?: string;
  /** When its state changed last, by the wall clock of the ensemble's leader. */
  readonly changedAtMs: number;
  /** The role and position of its database, if it has a life cycle. */
  readonly replication?: ReplicaState;
  /** The last new copy that an operator has asked its process for. */
  readonly reseed?: Reseed;
  /** How far it is behind the active, in units of the offset. Only in a status. @fractional */
  readonly lag?: number;
  /** Why its data rules out a promotion now. Only in a status. */
  readonly ineligible?: string;
}

/** A new copy of the active's data that a standby is taking, or has taken. */
export interface Reseed {
  /** Identifies the request. */
  readonly token: number;
  readonly state: 'copying' | 'copied' | 'failed';
  readonly percent: number;
  readonly error?: string;
}

/** What candidates tell each other. A status leaves the additions out. */
export interface CandidateReport extends Candidate {
  readonly replication?: ReplicaReport;
  /** Set by the active, because only candidates know the policy: why its loss would not lead to a failover now. Earlier releases do not set it. */
  readonly afterLoss?: { readonly obstacle?: string };
  /** Set by the active before it follows an operator's request. From then on, deleting the request may not stop it. */
  readonly isHandingOver?: boolean;
  /** The last request to restart its database that it has finished, with the error if that failed. */
  readonly restart?: { readonly token: number; readonly error?: string };
}

/** Why another candidate became active. */
export type TransitionCause =
  /** The group had no active before. */
  | 'first-start'
  /** The last active is active again. */
  | 'restart'
  /** The session of the last active ended, or its action failed. */
  | 'crash'
  /** The health check of the last active failed. */
  | 'unhealthy'
  /** The last active shut down gracefully. */
  | 'shutdown'
  /** An operator asked for it. */
  | 'switchover'
  /** An operator forced it. */
  | 'failover'
  /** A candidate with a higher priority was healthy for long enough. */
  | 'fail-back';

/**
 * How an active's term ended. `stopped`: gracefully, so it needs no fencing. `fenced`: the hook succeeded, or an operator confirmed it.
 * `unfenced`: there is no hook, or it failed and the policy is to proceed.
 */
export type ActiveEnd = 'stopped' | 'fenced' | 'unfenced';

/** The candidate that became active last. */
export interface LastActive {
  readonly id: string;
  readonly address?: string;
  /** The fencing token of its grant. */
  readonly token: number;
  readonly sinceMs: number;
  /** Absent while it may still act. */
  readonly end?: ActiveEnd;
}

/** The decision of an active to step down. */
export interface Handover {
  /** The next active, if it was chosen. */
  readonly to?: string;
  readonly cause: TransitionCause;
  readonly askedBy?: string;
  readonly atMs: number;
}

/** One change of the active. Times are milliseconds since 1970. */
export interface Transition {
  readonly from?: string;
  readonly to: string;
  /** `restart`: the last active is active again. `crash`: its session ended or its action failed. `failover`: an operator forced it. */
  readonly cause: TransitionCause;
  /** The operator, for a switchover or a failover. */
  readonly askedBy?: string;
  /** How the old active ended. */
  readonly oldActive?: ActiveEnd;
  /** When the old active began to step down, or its loss was noticed. */
  readonly beganAtMs: number;
  readonly activeAtMs: number;
}

/** What the group remembers when all candidates are gone. */
export interface GroupRecord {
  readonly lastActive?: LastActive;
  readonly handover?: Handover;
  /** Dropped when a candidate without a life cycle becomes active. */
  readonly replication?: ReplicationRecord;
  /** The oldest first. */
  readonly transitions: readonly Transition[];
}

/** An operator's request for another active. */
export interface SwitchRequest {
  /** The next active; the best standby by default. */
  readonly to?: string;
  readonly askedBy: string;
  /** Also to a candidate with a problem, and when automatic failover is suspended. */
  readonly isForced: boolean;
  /** Also to a candidate that may lack acknowledged writes. */
  readonly acceptDataLoss?: boolean;
  /** The fencing token of the active that is to be replaced; the request is void once it has been. */
  readonly token: number;
}

/** An operator has paused automatic failover. */
export interface Pause {
  readonly askedBy: string;
  /** Milliseconds since 1970. */
  readonly sinceMs: number;
}

/** An operator has taken over the databases of a group. Its candidates only watch them. */
export interface Maintenance {
  readonly askedBy: string;
  /** Milliseconds since 1970. */
  readonly sinceMs: number;
  /** Where the active was when maintenance began. */
  readonly position?: ReportedPosition;
}

/** A place in the line for the grant that the active holds. */
export interface Contender {
  readonly id: string;
  readonly token: number;
}

/** A failover group as the ensemble has it. */
export interface GroupState {
  readonly candidates: readonly CandidateReport[];
  /** In the order of their tokens: the first one holds the grant. */
  readonly contenders: readonly Contender[];
  /** `damaged`: it cannot be read, so the last active is unknown. */
  readonly record: GroupRecord | 'damaged';
  readonly request?: SwitchRequest;
  readonly paused?: Pause;
  readonly maintenance?: Maintenance;
  /** An operator asks this standby for a new copy. */
  readonly reseed?: StandbyRequest;
  /** An operator asks this standby to restart its database. */
  readonly restart?: StandbyRequest;
}

/** An operator's request to one standby. */
export interface StandbyRequest {
  readonly id: string;
  /** The token grows with each request. */
  readonly token: number;
}

/** The active, while it holds its grant. */
export function activeIn({ contenders, record }: GroupState): LastActive | undefined {
  if (record === 'damaged') return undefined;
  const { lastActive } = record;
  const isActive =
    lastActive?.end === undefined &&
    contenders.some(({ id, token }) => token === lastActive?.token && id === lastActive.id);
  return isActive ? lastActive : undefined;
}
