import type { Assignment, Pin, Replica } from './assignment.js';
import type { GroupDefinition } from './group.js';
import type { Worker } from './worker.js';

/** All that a plan depends on. The order of workers and pins has no effect. */
export interface PlanInputs {
  readonly group: GroupDefinition;
  readonly workers: readonly Worker[];
  /** The last assignment; empty for a new group. Shards that the group no longer has are released. */
  readonly current: Assignment;
  readonly pins: readonly Pin[];
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

/** One replica that changes. Without `from` it is new, without `to` it goes. With one worker in both, only its role changes. */
export interface Move {
  readonly shard: string;
  readonly from?: Replica;
  readonly to?: Replica;
}

/** The load of a worker, in units of an average shard. */
export interface LoadChange {
  readonly worker: string;
  /** @fractional */
  readonly before: number;
  /** @fractional */
  readonly after: number;
  /** What it would have if the load were divided by weight alone. @fractional */
  readonly share: number;
}

/** A shard that has fewer replicas than the group asks for. */
export interface Shortage {
  readonly shard: string;
  readonly missing: number;
  /** `workers`: there are too few. `capacity`: they have no room for it. */
  readonly reason: 'workers' | 'capacity';
}

/** A new assignment, and what it changes. */
export interface Plan {
  /** Differs when an input differs, or what the plan does. Time and reported loads count only by what they change in the plan. */
  readonly hash: string;
  readonly assignment: Assignment;
  readonly moves: readonly Move[];
  /** By the id of the worker. */
  readonly loads: readonly LoadChange[];
  readonly shortages: readonly Shortage[];
  /** The vanished workers, if there are enough of them to suspend all moves. */
  readonly maintenance?: { readonly lostWorkers: readonly string[] };
  /** When the `patienceMs` of a disconnected worker ends, which may change the plan. */
  readonly expiresAtMs?: number;
}
