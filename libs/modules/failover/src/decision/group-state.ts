/** The state on which the decision rests. All of it can be read from the ensemble. */
import type { ProcessReference } from '@corral/recipes';
import type { ReportedPosition } from '../database/position.js';
import type { ReplicaReport, ReplicaState, ReplicationRecord } from '../database/replica-state.js';

/** The problem of a candidate whose action has been told to end, and is still running. */
export const STOPPING = 'it is stopping';

/** A process that can be active. */
export interface Candidate extends ProcessReference {
  readonly id: string;
  /** The healthy candidate with the highest priority is preferred. @fractional */
  readonly priority: number;
  /** The address at which clients reach the candidate, if it has given one. */
  readonly address?: string;
  /** Why the candidate cannot take over now, for example because its health check fails or it is still stopping. */
  readonly problem?: string;
  /** Why the candidate's process is not ready. This counts as a `problem` while a standby is ready, or if standbys can pass their check. */
  readonly notReady?: string;
  /** Why the candidate could not fence the old active, which keeps it from finishing its takeover. */
  readonly fencingError?: string;
  /** Why no candidate takes over, while none is active: too few are healthy, or the group fails over too often. */
  readonly obstacle?: string;
  /** When the candidate's state last changed, by the wall clock of the ensemble's leader. */
  readonly changedAtMs: number;
  /** The role and position of its database, if it has a life cycle. */
  readonly replication?: ReplicaState;
  /** The state of the last new copy that an operator has asked this candidate's process to take. */
  readonly reseed?: Reseed;
  /** How far the candidate is behind the active, in units of the offset. Only a status has this field. @fractional */
  readonly lag?: number;
  /** Why the candidate's data rules out a promotion now. Only a status has this field. */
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

/** The report that a candidate writes for the other candidates. A status omits the fields that this type adds. */
export interface CandidateReport extends Candidate {
  readonly replication?: ReplicaReport;
  /**
   * Why the loss of the active would not lead to a failover now. The active sets this field, because only candidates know the policy.
   */
  readonly afterLoss?: { readonly obstacle?: string };
  /** Whether the candidate has passed its check without being active, which shows that the service is not ready only while active. */
  readonly hasPassedAsStandby?: boolean;
  /** The active sets this flag before it follows an operator's request. From then on, deleting the request may not stop the handover. */
  readonly isHandingOver?: boolean;
  /** When this candidate's last term ended, if it lost its grant and so could not record that. */
  readonly lostTerm?: { readonly token: number; readonly atMs: number };
  /** The last restart request that the candidate has finished, with the error if the restart failed. */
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
  readonly ports?: Readonly<Record<string, number>>;
  /** The fencing token of its grant. */
  readonly token: number;
  readonly sinceMs: number;
  /** When the term was last known to be alive. The active renews this every few seconds. A record of 0.7.0 lacks it. */
  readonly aliveAtMs?: number;
  /** The process that holds the term, since a restarted one has the same id. A database outlives its agent, so it has none. */
  readonly incarnation?: string;
  /** How long the grant outlasts the last renewal, if a lease holds it. */
  readonly leaseMs?: number;
  /** How the term ended. It is absent while this candidate may still act. */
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
  /** Set if the new active is another process with the id of the old one. */
  readonly isNewProcess?: boolean;
  /** When the old active began to step down, or was last known to be alive. */
  readonly beganAtMs: number;
  readonly activeAtMs: number;
  /**
   * How long no candidate was active. After a crash it can be a few seconds too long, because it counts from the last sign of life. It is
   * absent for the first active, and if an earlier release has not recorded that sign.
   */
  readonly gapMs?: number;
}

/** What the group remembers when all candidates are gone. */
export interface GroupRecord {
  readonly lastActive?: LastActive;
  readonly handover?: Handover;
  /** The state of the replication. It is dropped when a candidate without a life cycle becomes active. */
  readonly replication?: ReplicationRecord;
  /** The latest changes of the active, oldest first. */
  readonly transitions: readonly Transition[];
}

/** An operator's request for another active. */
export interface SwitchRequest {
  /** The next active; the best standby by default. */
  readonly to?: string;
  readonly askedBy: string;
  /** Whether to switch even to a candidate with a problem, and even while automatic failover is suspended. */
  readonly isForced: boolean;
  /** Whether to switch even to a candidate that may lack acknowledged writes. */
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
  /** The replication position of the active when the maintenance began. */
  readonly position?: ReportedPosition;
}

/** A candidate that holds the grant of the group, or waits in line for it. */
export interface Contender {
  readonly id: string;
  readonly token: number;
}

/** A failover group as the ensemble has it. */
export interface GroupState {
  readonly candidates: readonly CandidateReport[];
  /** The contenders in the order of their tokens. The first one holds the grant. */
  readonly contenders: readonly Contender[];
  /** The record is `damaged` if it cannot be read, so that the last active is unknown. */
  readonly record: GroupRecord | 'damaged';
  readonly request?: SwitchRequest;
  readonly paused?: Pause;
  readonly maintenance?: Maintenance;
  /** The last report of each candidate whose database was a primary when it was last seen in this maintenance. */
  readonly sightedPrimaries?: readonly CandidateReport[];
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

/** Says so if the active's process is no longer listed. A long lease outlasts the listing, which a restarted process may have taken. */
export function silenceOf(group: GroupState): string | undefined {
  const { id, incarnation, leaseMs } = activeIn(group) ?? {};
  const isListed = group.candidates.some((each) => each.id === id && each.incarnation === incarnation);
  if (leaseMs === undefined || isListed) return undefined;
  return `it is silent, and keeps the role until its lease ends, in ${Math.ceil(leaseMs / 1000)} s at the latest`;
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
