import { type Board, NONE } from './board.js';
import type { Claim } from './claims.js';
import { AVERAGE_LOAD } from './demand.js';
import { fillMissing } from './fill.js';
import { keepClaimed, keepUntilTheEnd, putPinned } from './keep.js';
import type { Leads } from './leads.js';
import { spreadOverZones } from './spread.js';

/** As few moves as possible for a balanced load: shards stay where they are unless a rule or a load that is off moves them. */
export function placeEvenly(
  board: Board,
  claims: readonly (readonly Claim[])[],
  leads: Leads | undefined,
  loadTolerance: number,
): void {
  const isMaintenance = board.roster.lostWorkers !== undefined;
  putPinned(board, claims);
  keepClaimed(board, claims);
  // Replicas that have the shard already can lead it sooner than new ones.
  leads?.elect();
  fillMissing(board, isMaintenance ? 1 : board.width);
  keepUntilTheEnd(board, claims);
  leads?.elect();
  if (isMaintenance) return;
  spreadOverZones(board);
  leads?.elect();
  balanceLoads(board, leads, loadTolerance);
  const isNew = claims.every(({ length }) => length === 0);
  leads?.balance(isNew ? 0 : loadTolerance);
}

/** Shares are fractions; their rounding must not move a shard. */
const ROUNDING = AVERAGE_LOAD / 1e6;

/**
 * Moves shards from workers with too much load for their share to workers with too little, until no move helps. Shards move only to or from workers that are
 * off by more than the tolerance, and by a shard or more. A move never puts more replicas of a shard into one zone.
 */
function balanceLoads(board: Board, leads: Leads | undefined, loadTolerance: number): void {
  const balancing = new Balancing(board, leads, loadTolerance);
  while (balancing.run()) continue;
}

class Balancing {
  readonly #shards: number[][];
  /** By worker and zone: whether none of the worker's shards may move there. */
  readonly #isClosed: Uint8Array;
  /** Whether a worker has too much for its share (1), too little (-1), or about its share (0). */
  readonly #off: number[] = [];

  constructor(
    private readonly board: Board,
    private readonly leads: Leads | undefined,
    private readonly tolerance: number,
  ) {
    const { workers, zoneCount } = board.roster;
    this.#shards = workers.map(() => []);
    this.#isClosed = new Uint8Array(workers.length * zoneCount);
    board.places.forEach((worker, place) => {
      if (worker !== NONE && board.pinned[place] === 0) this.#shards[worker]!.push(Math.floor(place / board.width));
    });
  }

  /** Answers whether anything has moved. */
  run(): boolean {
    const { board } = this;
    const { length } = board.roster.workers;
    let hasMoved = false;
    this.#isClosed.fill(0);
    for (let worker = 0; worker < length; worker += 1) {
      const threshold = this.tolerance * board.shares[worker]!;
      const least = board.demand.isReported ? 0 : AVERAGE_LOAD - ROUNDING;
      const excess = board.excessOf(worker);
      this.#off[worker] = Math.abs(excess) >= Math.max(least, threshold) ? Math.sign(excess) : 0;
    }
    if (this.#off.every((off) => off === 0)) return false;
    const isDone = new Uint8Array(length);
    for (let from = this.#highest(isDone); from !== NONE; from = this.#highest(isDone)) {
      if (this.#relieve(from)) hasMoved = true;
      else isDone[from] = 1;
    }
    return hasMoved;
  }

  #highest(isDone: Uint8Array): number {
    let highest = NONE;
    for (let worker = 0; worker < isDone.length; worker += 1) {
      if (isDone[worker] === 1 || !this.board.isActive(worker)) continue;
      if (highest === NONE || this.board.levelOf(worker) > this.board.levelOf(highest)) highest = worker;
    }
    return highest;
  }

  /** Moves one shard away from a worker, to the one with the lowest load that can take one. */
  #relieve(from: number): boolean {
    const { board } = this;
    const tried = new Uint8Array(board.roster.workers.length);
    for (;;) {
      let to = NONE;
      for (let worker = 0; worker < tried.length; worker += 1) {
        if (tried[worker] === 1 || !board.isActive(worker) || !(this.#off[from]! > 0 || this.#off[worker]! < 0))
          continue;
        if (this.#isClosed[from * board.roster.zoneCount + board.roster.zones[worker]!] === 1) continue;
        if (to === NONE || board.levelOf(worker) < board.levelOf(to)) to = worker;
      }
      if (to === NONE || this.#gapOf(from, to) <= 0) return false;
      const at = this.#bestShard(from, to);
      if (at !== NONE) {
        this.#move(at, from, to);
        return true;
      }
      tried[to] = 1;
    }
  }

  /** A shard improves the balance between two workers if its load is below this. One with half of it makes them equal. */
  #gapOf(from: number, to: number): number {
    const { board } = this;
    const [a, b] = [board.shares[from]!, board.shares[to]!];
    // Reported loads change all the time, so that a small gain is none.
    const margin = board.demand.isReported ? this.tolerance / 2 : 0;
    return (2 * (board.levelOf(from) - board.levelOf(to) - margin) * a * b) / (a + b) - ROUNDING;
  }

  /** The shard that brings two workers closest together, by its place in the list of the first one. */
  #bestShard(from: number, to: number): number {
    const { board, leads } = this;
    const { zoneCount, zones } = board.roster;
    const gap = this.#gapOf(from, to);
    const prefersLead = leads !== undefined && leads.gapOf(from, to) > 1;
    const shards = this.#shards[from]!;
    let best = NONE;
    let bestCost = Infinity;
    let isZoneOpen = false;
    for (let at = 0; at < shards.length; at += 1) {
      const shard = shards[at]!;
      if (!this.#keepsZonesApart(shard, from, zones[to]!)) continue;
      isZoneOpen = true;
      const load = board.demand.loads[shard]!;
      if (load >= gap) continue;
      const isLead = leads !== undefined && leads.workers[shard] === from;
      // The lead decides between equals only, and then the lower number.
      const cost = Math.abs(gap / 2 - load) + (isLead === prefersLead ? 0 : 0.5);
      if (cost > bestCost || (cost === bestCost && shard > shards[best]!)) continue;
      if (board.placeOf(shard, to) !== NONE || !board.hasRoom(shard, to)) continue;
      best = at;
      bestCost = cost;
    }
    if (!isZoneOpen) this.#isClosed[from * zoneCount + zones[to]!] = 1;
    return best;
  }

  #keepsZonesApart(shard: number, from: number, zone: number): boolean {
    const { board } = this;
    const own = board.roster.zones[from]!;
    if (own === zone || board.width === 1) return true;
    const place = board.placeOf(shard, from);
    return board.countInZone(shard, zone, place) <= board.countInZone(shard, own, place);
  }

  #move(at: number, from: number, to: number): void {
    const { board, leads } = this;
    const shards = this.#shards[from]!;
    const shard = shards[at]!;
    board.clear(shard, board.placeOf(shard, from));
    board.put(shard, to);
    if (leads?.workers[shard] === from) leads.set(shard, to);
    shards[at] = shards.at(-1)!;
    shards.pop();
    this.#shards[to]!.push(shard);
  }
}
