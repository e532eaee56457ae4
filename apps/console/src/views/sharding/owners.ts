import type { OwnerView } from '../../common/api/types.js';
import type { WatchEvent } from '../../common/live/use-live.js';

/** The owners of all shards, by shard, in the order of the group. */
export type Owners = ReadonlyMap<string, readonly OwnerView[]>;

/** Returns the state after an event. */
export function foldOwners(
  before: Owners | undefined,
  { kind, data }: WatchEvent<'/v1/sharding/{group}/owners/watch'>,
): Owners {
  const { shards } = data;
  const next = new Map(kind === 'full' ? undefined : before);
  for (const { owners, shard } of shards) next.set(shard, owners);
  return next;
}

/** A shard where a worker has it. */
export interface Tile {
  readonly shard: string;
  /** Missing for a shard that no worker has. */
  readonly role?: string;
}

/** What each worker has; under an empty name what none has. */
export function tilesByWorker(owners: Owners, workers: readonly string[]): ReadonlyMap<string, readonly Tile[]> {
  const tiles = new Map<string, Tile[]>(['', ...workers].map((worker) => [worker, []]));
  for (const [shard, all] of owners) {
    if (all.length === 0) tiles.get('')?.push({ shard });
    for (const { instance, role } of all) {
      const own = tiles.get(instance);
      if (own === undefined) tiles.set(instance, [{ shard, role }]);
      else own.push({ shard, role });
    }
  }
  return tiles;
}
