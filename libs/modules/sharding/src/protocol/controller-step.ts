/**
 * A shard must move between workers without having two owners at once. So workers never take shards themselves. An elected controller
 * writes orders, and each worker reports what it holds. The controller first orders the old owner to release the shard, and orders the new
 * one to acquire it only when the release is reported or the old owner's session or lease has ended. Each new holding has a higher epoch,
 * by which other systems can reject a former owner. Every decision is stored before it takes effect, so the next controller continues where
 * this one stopped. Without a controller, workers keep their shards.
 *
 * `../plan/plan-assignment.ts` says where the shards should be, `ownerships.ts` where they are, and `../schedule/next-transitions.ts` which
 * moves may start now. `../controller/` stores the result, and `../worker/shard-runs.ts` is the worker's half of the protocol.
 */

import type { Assignment, Pin, Transition } from '../model/assignment.js';
import type { GroupDefinition } from '../model/group.js';
import { OFFLINE } from '../model/state-model.js';
import type { Worker } from '../model/worker.js';
import { stateModelOf } from '../plan/claims.js';
import { planAssignment } from '../plan/plan-assignment.js';
import { nextTransitions } from '../schedule/next-transitions.js';
import type { ControllerRecord, GroupState } from './group-state.js';
import { ordersWith, ownershipsIn } from './ownerships.js';
import { rosterOf, rosterToKeep } from './roster.js';

/** Loads change all the time: so often at most they lead to a new plan. */
const LOADS_INTERVAL_MS = 10_000;

/** The last plan of a controller and what it was made from, so that an acknowledgement does not lead to a new one. */
export interface LastPlan {
  readonly group: GroupDefinition;
  readonly pins: readonly Pin[];
  /** As JSON, without their loads. */
  readonly workers: string;
  readonly assignment: Assignment;
  /** In milliseconds since 1970. */
  readonly expiresAtMs: number;
}

export interface Now {
  /** Milliseconds since 1970. */
  readonly ms: number;
  /** Higher than the epoch of every holding so far. */
  readonly epoch: number;
}

/** What a controller decides. */
export interface ControllerStep {
  /** What is the same object as before need not be written. */
  readonly record: ControllerRecord;
  /** None while the group is paused. */
  readonly plan: LastPlan | undefined;
  /** When to decide again, though nothing has changed. */
  readonly wakeAtMs: number;
}

/** The next step of the group. It depends on nothing but its arguments, and can be repeated by another controller. */
export function controllerStep(state: GroupState, now: Now, last: LastPlan | undefined): ControllerStep {
  const { group, record, settings } = state;
  const roster = rosterOf(state, now.ms);
  const plan = settings.isPaused ? undefined : planFor(state, roster, now.ms, last);
  const { assignment } = plan ?? record;
  const transitions = nextTransitions({ group, workers: roster, assignment, ownerships: ownershipsIn(state) });
  const allowed = settings.isPaused ? transitions.filter((one) => !takesAway(group, one)) : transitions;
  return {
    record: {
      roster: unlessSame(rosterToKeep(roster, assignment, now.ms), record.roster),
      assignment,
      orders: ordersWith(state, allowed, now.epoch),
    },
    plan,
    wakeAtMs: plan?.expiresAtMs ?? Infinity,
  };
}

function planFor(
  { group, record, settings: { pins } }: GroupState,
  roster: readonly Worker[],
  nowMs: number,
  last: LastPlan | undefined,
): LastPlan {
  const workers = JSON.stringify(roster.map(({ shardLoads: _, ...worker }) => worker));
  const isSame = last?.group === group && last.pins === pins && last.workers === workers;
  const loadsAtMs = roster.some(({ shardLoads }) => shardLoads !== undefined) ? nowMs + LOADS_INTERVAL_MS : Infinity;
  if (isSame && last.assignment === record.assignment && nowMs < last.expiresAtMs) {
    // After the first report, the other workers have time for theirs.
    return loadsAtMs < last.expiresAtMs ? { ...last, expiresAtMs: loadsAtMs } : last;
  }
  const next = planAssignment({ group, workers: roster, current: record.assignment, pins, nowMs });
  return {
    group,
    pins,
    workers,
    assignment: unlessSame(next.assignment, record.assignment),
    expiresAtMs: Math.min(next.expiresAtMs ?? Infinity, loadsAtMs),
  };
}

/** The old value if it says the same: then it need not be written again. */
const unlessSame = <T>(next: T, old: T): T => (JSON.stringify(next) === JSON.stringify(old) ? old : next);

/** Whether the worker is to get a role that is wanted less than the one it has. */
function takesAway(group: GroupDefinition, { from, to }: Transition): boolean {
  const { roles } = stateModelOf(group);
  const rank = (role: string): number =>
    role === OFFLINE ? roles.length : roles.findIndex(({ name }) => name === role);
  return rank(to) > rank(from);
}
