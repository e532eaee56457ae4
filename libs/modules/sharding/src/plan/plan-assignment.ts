import { createHash } from 'node:crypto';
import { shardsOf } from '../keys/shards-of.js';
import type { Assignment, Replica, ShardAssignment } from '../model/assignment.js';
import type { GroupDefinition } from '../model/group.js';
import type { LoadChange, Move, Plan, PlanInputs, Shortage } from '../model/plan.js';
import { Board, NONE } from './board.js';
import { type Claim, claimsOf, stateModelOf } from './claims.js';
import { AVERAGE_LOAD, demandOf } from './demand.js';
import { placeEvenly } from './even.js';
import { placeByHash } from './hashed.js';
import { Leads } from './leads.js';
import { compareTexts } from './order.js';
import { type Previous, previousOf } from './previous.js';
import { lostWorkersIn, type Roster, rosterOf } from './roster.js';

/**
 * Assigns the shards of a group to its workers. The same inputs give the same plan everywhere, in whatever order workers, pins and
 * assignments are listed. Planning again with the resulting assignment as `current` yields no moves.
 */
export function planAssignment(inputs: PlanInputs): Plan {
  const { current, group, workers } = inputs;
  const lostWorkers = lostWorkersIn(group, workers, current);
  const plan = planWith(inputs, lostWorkers);
  if (lostWorkers === undefined || lostWorkersIn(group, workers, plan.assignment) !== undefined) return plan;
  // So many lost workers lose their shards, to pins or because the wait for them is over, that the maintenance ends with this plan.
  return planWith(inputs, undefined);
}

function planWith(inputs: PlanInputs, lostWorkers: readonly string[] | undefined): Plan {
  const { current, group, nowMs, workers } = inputs;
  const shards = shardsOf(group.shards);
  const previous = previousOf(shards, current);
  const roster = rosterOf(group, workers, lostWorkers, nowMs);
  const board = new Board(group, roster, demandOf(group, roster, shards));
  const claims = claimsOf(inputs, roster, shards, previous);
  const rankOf = place(inputs, board, claims, shards);
  const assignment = assignmentOf(board, shards, rolesOf(group), rankOf, previous);
  const { expiresAtMs } = roster;
  return {
    hash: planHash(inputs, roster, previous, assignment),
    assignment,
    moves: movesBetween(previous, assignment),
    loads: loadChanges(board, previous),
    shortages: shortagesIn(board, assignment),
    ...(lostWorkers && { maintenance: { lostWorkers } }),
    ...(expiresAtMs !== undefined && { expiresAtMs }),
  };
}

/** Fills the board. Answers what decides about the roles of the replicas of a shard: the lowest rank has the most wanted role. */
function place(
  { group }: PlanInputs,
  board: Board,
  claims: readonly (readonly Claim[])[],
  shards: readonly string[],
): (shard: number, worker: number) => number {
  const { loadTolerance, replicas, strategy } = group;
  if (strategy === 'even' || board.roster.lostWorkers !== undefined) {
    const hasLeads = replicas > 1 && stateModelOf(group).roles[0]?.limit === 1;
    const leads = hasLeads ? new Leads(board, claims) : undefined;
    placeEvenly(board, claims, leads, loadTolerance);
    return rankByRole(claims, leads);
  }
  placeByHash(board, claims, shards, strategy === 'rendezvous' ? undefined : loadTolerance);
  return rankByPlace(board, claims);
}

/** What has to happen between two assignments. */
function movesBetween({ entries, released }: Previous, assignment: Assignment): Move[] {
  const moves: Move[] = [];
  for (const [number, entry] of assignment.entries()) {
    const last = entries[number];
    if (last !== entry) moves.push(...movesOf(entry.shard, last?.replicas ?? [], entry.replicas));
  }
  for (const { shard, replicas } of released) moves.push(...movesOf(shard, replicas, []));
  return moves;
}

/** Replicas that stay change their role only. Of the others, those with the same role are paired. */
function movesOf(shard: string, before: readonly Replica[], after: readonly Replica[]): Move[] {
  const moves: Move[] = [];
  const goes = before.filter(({ worker }) => !after.some((to) => to.worker === worker));
  for (const to of after) {
    const same = before.find(({ worker }) => worker === to.worker);
    if (same !== undefined) {
      if (same.role !== to.role) moves.push({ shard, from: same, to });
      continue;
    }
    const at = Math.max(
      0,
      goes.findIndex(({ role }) => role === to.role),
    );
    const [from] = goes.splice(at, 1);
    moves.push({ shard, ...(from && { from }), to });
  }
  return [...moves, ...goes.map((from) => ({ shard, from }))];
}

/** The load of every worker before and after, also of those that are no longer listed. */
function loadChanges({ demand, loads, roster, shares }: Board, { entries, released }: Previous): LoadChange[] {
  const before = new Float64Array(roster.workers.length);
  const unlisted = new Map<string, number>();
  const add = ({ replicas }: ShardAssignment, load: number): void => {
    for (const { worker } of replicas) {
      const number = roster.numbers.get(worker);
      if (number === undefined) unlisted.set(worker, (unlisted.get(worker) ?? 0) + load);
      else before[number]! += load;
    }
  };
  entries.forEach((entry, shard) => entry && add(entry, demand.loads[shard]!));
  for (const entry of released) add(entry, AVERAGE_LOAD);
  const listed = roster.workers.map(({ id }, number) => ({
    worker: id,
    before: before[number]! / AVERAGE_LOAD,
    after: loads[number]! / AVERAGE_LOAD,
    share: shares[number]! / AVERAGE_LOAD,
  }));
  const gone = [...unlisted].map(([worker, load]) => ({ worker, before: load / AVERAGE_LOAD, after: 0, share: 0 }));
  return [...listed, ...gone].sort((a, b) => compareTexts(a.worker, b.worker));
}

/** The shards with fewer replicas than the group asks for. */
function shortagesIn(board: Board, assignment: Assignment): Shortage[] {
  const active = board.roster.workers.filter((_, worker) => board.isActive(worker));
  return assignment.flatMap(({ shard, replicas }): Shortage[] => {
    const missing = board.width - replicas.length;
    if (missing <= 0) return [];
    const isFree = active.some(({ id }) => replicas.every(({ worker }) => worker !== id));
    return [{ shard, missing, reason: isFree ? 'capacity' : 'workers' }];
  });
}

/** Identifies a plan by its inputs and its result. The time and the reported loads affect the hash only through the result. */
function planHash(
  { group, pins }: PlanInputs,
  roster: Roster,
  { entries, released }: Previous,
  assignment: Assignment,
): string {
  const workers = roster.workers.map(({ id, zone, weight, tags, capacities }, number) => ({
    id,
    zone,
    weight,
    tags,
    capacities,
    standing: roster.standings[number],
  }));
  let text = canonicalText({ group, workers, pins: pins.map(canonicalText).sort(compareTexts) });
  for (const [number, entry] of assignment.entries()) {
    const last = entries[number];
    if (last !== undefined) text += textOf(last);
    if (last !== entry) text += `\n>${textOf(entry)}`;
  }
  for (const entry of released) text += `${textOf(entry)}\n>`;
  return createHash('sha256').update(text).digest('hex').slice(0, 32);
}

function textOf({ shard, replicas }: ShardAssignment): string {
  let text = `\n${shard}`;
  for (const { worker, role } of replicas) text += `\t${worker}\t${role}`;
  return text;
}

/** JSON with the keys of all objects in order. */
function canonicalText(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => compareTexts(a, b)))
      : part,
  );
}

/** The roles of the replicas of a shard: each role up to its limit, the last one for all others. */
export function rolesOf(group: GroupDefinition): string[] {
  const { roles } = stateModelOf(group);
  const names: string[] = [];
  for (const { name, limit } of roles) {
    const count = limit === undefined || limit === 'replicas' ? group.replicas : limit;
    for (let i = 0; i < count && names.length < group.replicas; i += 1) names.push(name);
  }
  return names;
}

/** Writes the board as an assignment. Entries that stay the same are those of the last one. */
function assignmentOf(
  board: Board,
  shards: readonly string[],
  roles: readonly string[],
  rankOf: (shard: number, worker: number) => number,
  { entries }: Previous,
): Assignment {
  const { workers } = board.roster;
  return shards.map((shard, number) => {
    const members: number[] = [];
    for (let place = number * board.width; place < (number + 1) * board.width; place += 1) {
      const worker = board.places[place]!;
      if (worker !== NONE) members.push(worker);
    }
    if (members.length > 1) members.sort((a, b) => rankOf(number, a) - rankOf(number, b) || a - b);
    const last = entries[number];
    const isSame =
      last?.replicas.length === members.length &&
      last.replicas.every(({ role, worker }, i) => role === roles[i] && worker === workers[members[i]!]!.id);
    if (isSame) return last;
    return { shard, replicas: members.map((worker, i): Replica => ({ worker: workers[worker]!.id, role: roles[i]! })) };
  });
}

/** What decides about the roles of replicas: the lead, what an operator pinned, and the roles that they have. */
function rankByRole(
  claims: readonly (readonly Claim[])[],
  leads: Leads | undefined,
): (shard: number, worker: number) => number {
  return (shard, worker) => {
    if (leads?.workers[shard] === worker) return -1;
    const claim = claims[shard]!.find((one) => one.worker === worker);
    return claim?.pinnedRank ?? claim?.rank ?? Infinity;
  };
}

/** The first choice of the hash has the most wanted role, unless it is away or an operator decided. */
function rankByPlace(board: Board, claims: readonly (readonly Claim[])[]): (shard: number, worker: number) => number {
  return (shard, worker) => {
    const { pinnedRank } = claims[shard]!.find((one) => one.worker === worker) ?? {};
    if (pinnedRank === 0) return -1;
    const isLater = pinnedRank !== undefined || !board.isActive(worker);
    return board.placeOf(shard, worker) + (isLater ? board.places.length : 0);
  };
}
