import { isSameKeys, keysIn } from '../keys/shard-keys.js';
import { greatestCommonDivisor, sharesKeys } from '../keys/shared-keys.js';
import type { Assignment, Ownership, Replica, Transition } from '../model/assignment.js';
import type { GroupDefinition, HandoffLimits } from '../model/group.js';
import { OFFLINE, type StateModel } from '../model/state-model.js';
import type { Worker } from '../model/worker.js';
import { stateModelOf } from '../plan/claims.js';
import { compareTexts } from '../plan/order.js';
import { type NextRole, nextRoleIn } from './role-graph.js';

/** What the next transitions depend on. */
export interface ScheduleInputs {
  readonly group: GroupDefinition;
  readonly workers: readonly Worker[];
  /** The target roles of the workers. */
  readonly assignment: Assignment;
  /** The current roles of the workers. A worker whose session has ended has no role. */
  readonly ownerships: readonly Ownership[];
}

/**
 * Returns the transitions that may start now. A shard is in hand-off while one of its workers changes its role, and the group's hand-off
 * limits count such shards. Shards that no worker serves come first. No role ever has more workers than its limit. When the group is
 * resharded, a shard is acquired only after all former shards that had any of its keys are released.
 */
export function nextTransitions({ assignment, group, ownerships, workers }: ScheduleInputs): Transition[] {
  const live = new Map(workers.filter(({ awaySinceMs }) => awaySinceMs === undefined).map((one) => [one.id, one]));
  const steps = new ShardSteps(stateModelOf(group), group.replicas, (worker) => live.has(worker));
  const limiter = new Limiter(group.handoffs, (worker) => live.get(worker)?.zone ?? '');
  const transitions: Transition[] = [];
  const waiting: { readonly state: ShardState; readonly workers: readonly string[] }[] = [];
  for (const state of statesOf(group, assignment, ownerships)) {
    const changing = steps.changing(state);
    if (changing.length === 0) continue;
    if (state.ownerships.some(({ nextRole }) => nextRole !== undefined)) {
      limiter.add(changing);
      transitions.push(...steps.next(state));
    } else waiting.push({ state, workers: changing });
  }
  const [urgent, others] = [true, false].map((is) => waiting.filter(({ state }) => isUnserved(state) === is));
  for (const { state, workers: changing } of [...urgent!, ...others!]) {
    if (limiter.isFull) break;
    if (!limiter.allows(changing)) continue;
    const next = steps.next(state);
    if (next.length === 0) continue;
    limiter.add(changing);
    transitions.push(...next);
  }
  return transitions;
}

/** Whether no worker has the most wanted role. */
function isUnserved({ ownerships, wanted: [first] }: ShardState): boolean {
  return first !== undefined && ownerships.every(({ role }) => role !== first.role);
}

/** All shards that are assigned or that workers have: first those that have to go, then the others in the order of the assignment. */
function statesOf(group: GroupDefinition, assignment: Assignment, ownerships: readonly Ownership[]): ShardState[] {
  const keysOf = keysIn(group.shards);
  const current = new Map<string, Ownership[]>();
  const former = new Map<string, Ownership[]>();
  for (const ownership of ownerships) {
    const byShard = isSameKeys(ownership.keys, keysOf(ownership.shard)) ? current : former;
    const list = byShard.get(ownership.shard);
    if (list === undefined) byShard.set(ownership.shard, [ownership]);
    else list.push(ownership);
  }
  const isBlocked = sharesKeys(
    group.shards,
    [...former.values()].map(([first]) => first!),
  );
  const assigned = assignment.flatMap(({ replicas, shard }): ShardState[] =>
    keysOf(shard) === undefined
      ? []
      : [{ shard, ownerships: current.get(shard) ?? [], wanted: replicas, isBlocked: isBlocked(shard) }],
  );
  const known = new Set(assignment.map(({ shard }) => shard));
  const others = [...current.keys()].filter((shard) => !known.has(shard)).sort(compareTexts);
  return [
    ...releases(group, [...former.values()]),
    ...others.map((shard) => ({ shard, ownerships: current.get(shard)!, wanted: [], isBlocked: false })),
    ...assigned,
  ];
}

/** Former shards whose keys go to the same shards follow each other, so that these can be acquired soon. */
function releases({ shards }: GroupDefinition, former: readonly Ownership[][]): ShardState[] {
  const placeOf = ({ keys, shard }: Ownership): number =>
    shards.kind === 'hashed' && keys.kind === 'hashed'
      ? Number(shard) % greatestCommonDivisor(shards.count, keys.count)
      : 0;
  return former
    .map((ownerships) => ({ place: placeOf(ownerships[0]!), shard: ownerships[0]!.shard, ownerships }))
    .sort((a, b) => a.place - b.place || compareTexts(a.shard, b.shard))
    .map(({ ownerships, shard }) => ({ shard, ownerships, wanted: [], isBlocked: false }));
}

/** Counts the shards that are on their way. */
class Limiter {
  #total = 0;
  readonly #byWorker = new Map<string, number>();
  readonly #byZone = new Map<string, number>();

  constructor(
    private readonly limits: HandoffLimits,
    private readonly zoneOf: (worker: string) => string,
  ) {}

  get isFull(): boolean {
    return this.#total >= this.limits.total;
  }

  allows(workers: readonly string[]): boolean {
    return (
      !this.isFull &&
      workers.every((worker) => (this.#byWorker.get(worker) ?? 0) < this.limits.perWorker) &&
      workers.every((worker) => (this.#byZone.get(this.zoneOf(worker)) ?? 0) < this.limits.perZone)
    );
  }

  add(workers: readonly string[]): void {
    this.#total += 1;
    for (const worker of workers) this.#byWorker.set(worker, (this.#byWorker.get(worker) ?? 0) + 1);
    for (const zone of new Set(workers.map(this.zoneOf))) this.#byZone.set(zone, (this.#byZone.get(zone) ?? 0) + 1);
  }
}

/** One shard on its way from what workers are to what they are to be. */
interface ShardState {
  readonly shard: string;
  readonly ownerships: readonly Ownership[];
  /** Its replicas in the assignment. */
  readonly wanted: readonly Replica[];
  /** Whether workers still have former shards with keys of this one. */
  readonly isBlocked: boolean;
}

/** Which transitions of a single shard may start. */
class ShardSteps {
  readonly #nextRole: NextRole;
  /** The place of each role, the most wanted one first. */
  readonly #ranks: ReadonlyMap<string, number>;
  readonly #limits: ReadonlyMap<string, number>;

  constructor(
    model: StateModel,
    replicas: number,
    /** Whether a worker can obey an order now. */
    private readonly isLive: (worker: string) => boolean,
  ) {
    const { roles } = model;
    this.#nextRole = nextRoleIn(model);
    this.#ranks = new Map([...roles.map(({ name }) => name), OFFLINE].map((role, rank) => [role, rank]));
    this.#limits = new Map(roles.map(({ limit = Infinity, name }) => [name, limit === 'replicas' ? replicas : limit]));
  }

  /** The workers that change, or have to. */
  changing({ ownerships, wanted }: ShardState): string[] {
    const workers: string[] = [];
    for (const { nextRole, role, worker } of ownerships) {
      if (nextRole !== undefined || role !== roleIn(wanted, worker)) workers.push(worker);
    }
    for (const { worker } of wanted) {
      if (this.isLive(worker) && !ownerships.some((own) => own.worker === worker)) workers.push(worker);
    }
    return workers;
  }

  /**
   * A worker takes a better role as soon as the limit of that role allows. It gives up a role when another worker waits for it and for nothing else, or
   * when all others have the roles that they are to have. So a new replica gets ready while the old one serves.
   */
  next(state: ShardState): Transition[] {
    const { ownerships, shard, wanted } = state;
    const occupied = new Counts();
    for (const { nextRole, role } of ownerships) {
      occupied.add(role);
      if (nextRole !== undefined && nextRole !== role) occupied.add(nextRole);
    }
    const hasRoom = (role: string): boolean => occupied.of(role) < (this.#limits.get(role) ?? Infinity);
    const transitions: Transition[] = [];
    const start = (worker: string, from: string, to: string): void => {
      transitions.push({ shard, worker, from, to });
      occupied.add(to);
    };

    /** How many workers wait for a role. */
    const awaited = new Counts();
    let isComplete = true;
    for (const { role: target, worker } of wanted) {
      const { nextRole, role } = ownerships.find((own) => own.worker === worker) ?? { role: OFFLINE };
      if (nextRole === undefined && this.#ranks.has(role) && this.#rank(role) <= this.#rank(target)) continue;
      isComplete = false;
      if (nextRole !== undefined || state.isBlocked || !this.isLive(worker)) continue;
      const next = this.#nextRole(role, target);
      if (next === undefined) continue;
      if (hasRoom(next)) start(worker, role, next);
      else awaited.add(next);
    }
    for (const { nextRole, role } of ownerships) if (nextRole !== undefined && nextRole !== role) awaited.add(role, -1);

    for (const { nextRole, role, worker } of ownerships) {
      const target = roleIn(wanted, worker);
      if (nextRole !== undefined || this.#rank(role) >= this.#rank(target) || !this.isLive(worker)) continue;
      const isKnown = this.#ranks.has(role);
      if (isKnown && !isComplete && awaited.of(role) <= 0) continue;
      const next = this.#nextRole(role, target);
      start(worker, role, next !== undefined && hasRoom(next) ? next : (this.#nextRole(role, OFFLINE) ?? OFFLINE));
      awaited.add(role, -1);
    }
    return transitions;
  }

  /** A role that the state model no longer has is given up at once. */
  #rank(role: string): number {
    return this.#ranks.get(role) ?? -1;
  }
}

class Counts {
  readonly #counts = new Map<string, number>();

  of(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  add(name: string, count = 1): void {
    this.#counts.set(name, this.of(name) + count);
  }
}

function roleIn(replicas: readonly Replica[], worker: string): string {
  return replicas.find((replica) => replica.worker === worker)?.role ?? OFFLINE;
}
