import type { GroupStatus, WorkerStatus } from '@corral/sharding';
import { withProcessColumns } from '../../output/process-columns.js';
import { tableOf } from '../../table.js';

const SHARDS_MAX = 10;

/** A group as an operator reads it: its workers, then what is wrong. */
export function statusLines({
  isPaused,
  maintenance,
  movingCount,
  pins,
  unserved,
  workers,
  ...status
}: GroupStatus): string[] {
  const problems = workers.flatMap(({ id, problems }) =>
    Object.entries(problems).map(([shard, problem]) => `${id}, shard ${shard}: ${problem}`),
  );
  const short = status.shortages.map(({ shard }) => shard).filter((shard) => !unserved.includes(shard));
  const notes = [
    workers.length === 0 && 'no worker has joined the group yet',
    isPaused && 'paused: nothing moves (corral shard resume)',
    maintenance &&
      `maintenance: ${maintenance.lostWorkers.length} workers are lost, and keep their shards for now (corral shard reassign)`,
    movingCount > 0 && `moving: ${movingCount} shards`,
    unserved.length > 0 && `not served: ${listOf(unserved)}`,
    short.length > 0 && `too few replicas: ${listOf(short)}`,
    pins.length > 0 && `pinned: ${pins.map(({ shard, worker }) => `${shard} to ${worker}`).join(', ')}`,
    ...problems,
  ].filter((note) => typeof note === 'string');
  if (workers.length === 0) return notes;
  const table = tableOf(
    withProcessColumns([['worker', 'state', 'shards', 'zone', 'weight'], ...workers.map(rowOf)], workers),
  );
  return notes.length === 0 ? table : [...table, '', ...notes];
}

function rowOf({
  awaySinceMs,
  id,
  isDraining = false,
  readiness,
  shardCount,
  weight = 1,
  zone = '',
}: WorkerStatus): string[] {
  const state =
    awaySinceMs === undefined
      ? isDraining
        ? 'draining'
        : (readiness ?? 'serving')
      : `away since ${new Date(awaySinceMs).toISOString()}`;
  return [id, state, String(shardCount), zone, String(weight)];
}

function listOf(shards: readonly string[]): string {
  const more = shards.length - SHARDS_MAX;
  return shards.slice(0, SHARDS_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
