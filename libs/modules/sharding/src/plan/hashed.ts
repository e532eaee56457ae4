import { mixBits, murmur3 } from '../keys/murmur3.js';
import { type Board, NONE } from './board.js';
import type { Claim } from './claims.js';
import { AVERAGE_LOAD } from './demand.js';
import { fillMissing } from './fill.js';
import { keepUntilTheEnd, putPinned } from './keep.js';
import { spreadOverZones } from './spread.js';

/** The workers of a shard in the order in which its hash prefers them. */
type Preference = (shard: number) => Iterable<number>;

/**
 * Rendezvous hashing: a shard prefers the worker with the highest hash of both. Each worker's part is its weight's, on average. With bounds, one that is at its
 * highest load takes no more. The last assignment has no effect.
 */
export function placeByHash(
  board: Board,
  claims: readonly (readonly Claim[])[],
  shards: readonly string[],
  loadTolerance: number | undefined,
): void {
  const bounds = loadTolerance === undefined ? undefined : loadBounds(board, loadTolerance);
  const preference = preferenceIn(board, shards);
  place(board, claims, bounds, preference);
  if (bounds !== undefined && !board.demand.isReported) raiseLowest(board, bounds, preference);
}

function preferenceIn({ roster: { weights, workers } }: Board, shards: readonly string[]): Preference {
  const seeds = workers.map(({ id }) => murmur3(id));
  const costs = new Float64Array(workers.length);
  const order = workers.map((_, worker) => worker).filter((worker) => weights[worker]! > 0);
  return (shard) => {
    const hash = murmur3(shards[shard]!);
    for (const worker of order) {
      costs[worker] = (32 * Math.LN2 - naturalLog(mixBits(hash ^ seeds[worker]!) || 1)) / weights[worker]!;
    }
    return lowestFirst(order, costs);
  };
}

/** Most shards need the first ones only, so the list is not sorted. The costs are used up. */
function* lowestFirst(workers: readonly number[], costs: Float64Array): Generator<number> {
  for (let left = workers.length; left > 0; left -= 1) {
    let lowest = workers[0]!;
    for (const worker of workers) if (costs[worker]! < costs[lowest]!) lowest = worker;
    yield lowest;
    costs[lowest] = Infinity;
  }
}

/** Gives each shard to the workers that it prefers, in different zones while there is a choice. */
function place(
  board: Board,
  claims: readonly (readonly Claim[])[],
  bounds: LoadBounds | undefined,
  preference: Preference,
): void {
  const { standings, workers, zones } = board.roster;
  const openZones = [...new Set(workers.flatMap((_, worker) => (board.isActive(worker) ? [zones[worker]!] : [])))];
  putPinned(board, claims);
  for (let shard = 0; shard < board.shardCount; shard += 1) {
    const isAllowed = (worker: number): boolean =>
      (standings[worker] === 'active' ||
        (standings[worker] === 'away' && claims[shard]!.some((claim) => claim.worker === worker))) &&
      (bounds === undefined || board.loads[worker]! + board.demand.loads[shard]! <= bounds.max[worker]!) &&
      board.placeOf(shard, worker) === NONE &&
      board.hasRoom(shard, worker);
    /** Those that were passed over because another zone is still empty. */
    const passed: number[] = [];
    for (const worker of preference(shard)) {
      if (board.countOf(shard) === board.width) break;
      if (!isAllowed(worker)) continue;
      const isUsed = board.countInZone(shard, zones[worker]!) > 0;
      if (isUsed && openZones.some((zone) => board.countInZone(shard, zone) === 0)) passed.push(worker);
      else board.put(shard, worker);
    }
    for (const worker of passed) if (board.countOf(shard) < board.width) board.put(shard, worker);
  }
  fillMissing(board, board.width);
  // A worker that has its share takes more if no other one is in its zone.
  spreadOverZones(board);
  keepUntilTheEnd(board, claims);
}

/** Workers that few shards prefer take some of those that have more than their share: each shard goes to the next worker on its way that is too low. */
function raiseLowest(board: Board, { min }: LoadBounds, preference: Preference): void {
  const { zones } = board.roster;
  const isLow = (worker: number): boolean => board.isActive(worker) && board.loads[worker]! < min[worker]!;
  let lowCount = board.roster.workers.filter((_, worker) => isLow(worker)).length;
  for (let shard = 0; shard < board.shardCount && lowCount > 0; shard += 1) {
    const end = (shard + 1) * board.width;
    for (let place = end - board.width; place < end; place += 1) {
      const owner = board.places[place]!;
      if (owner === NONE || board.pinned[place] === 1 || !board.isActive(owner) || board.excessOf(owner) <= 0) continue;
      for (const worker of preference(shard)) {
        if (!isLow(worker) || board.placeOf(shard, worker) !== NONE || !board.hasRoom(shard, worker)) continue;
        if (board.countInZone(shard, zones[worker]!, place) > board.countInZone(shard, zones[owner]!, place)) continue;
        board.clear(shard, place);
        board.put(shard, worker);
        if (!isLow(worker)) lowCount -= 1;
        break;
      }
    }
  }
}

/** The loads between which a worker is to be: its share and the tolerance, in whole shards. */
interface LoadBounds {
  readonly min: Float64Array;
  readonly max: Float64Array;
}

/** All workers at their highest load can have all shards, and at their lowest one they leave some. */
function loadBounds({ shares }: Board, tolerance: number): LoadBounds {
  const shards = (load: number, round: (value: number) => number): number => round(load / AVERAGE_LOAD) * AVERAGE_LOAD;
  return {
    min: shares.map((share) => Math.min(shards(share, Math.floor), shards((1 - tolerance) * share, Math.ceil))),
    max: shares.map((share) => Math.max(shards(share, Math.ceil), shards((1 + tolerance) * share, Math.floor))),
  };
}

/**
 * The natural logarithm of a number from 1 to 2^32, to nine digits. `Math.log` may differ in the last digit between engines, and then two controllers
 * would have different plans. Sums and products are the same everywhere.
 */
function naturalLog(value: number): number {
  const exponent = 31 - Math.clz32(value);
  const mantissa = value / ((1 << exponent) >>> 0);
  const s = (mantissa - 1) / (mantissa + 1);
  const square = s * s;
  let sum = 0;
  for (let power = 17; power > 0; power -= 2) sum = sum * square + 1 / power;
  return exponent * Math.LN2 + 2 * s * sum;
}
