import { expect, it } from '@jest/globals';
import { foldOwners, tilesByWorker } from './owners.js';

const online = (instance: string) => [{ instance, role: 'online', epoch: 1 }];
const at = { group: 'visits', revision: '1', keys: { kind: 'hashed', count: 2 } } as const;

it('the grid follows the watch of the owners', () => {
  const full = foldOwners(undefined, {
    kind: 'full',
    data: { ...at, shards: [{ shard: '0', owners: online('a') }, { shard: '1', owners: online('a') }] }, // prettier-ignore
  });
  const moving = foldOwners(full, { kind: 'delta', data: { ...at, shards: [{ shard: '1', owners: [] }] } });
  const moved = foldOwners(moving, { kind: 'delta', data: { ...at, shards: [{ shard: '1', owners: online('b') }] } });
  const shardsOf = (owners: typeof full, worker: string) =>
    tilesByWorker(owners, ['a', 'b'])
      .get(worker)
      ?.map(({ shard }) => shard);
  expect([shardsOf(full, 'a'), shardsOf(moving, ''), shardsOf(moved, 'a'), shardsOf(moved, 'b')]).toEqual([
    ...[['0', '1'], ['1'], ['0'], ['1']],
  ]);
});
