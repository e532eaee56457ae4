import { expect, it } from '@jest/globals';
import { checkWorkerOptions, type ShardWorkerOptions } from './shard-worker.js';

it.each([
  [undefined, "id: is missing: give the worker a name, such as { id: 'w1' }"],
  [{ id: 'a/b' }, 'id: must be a name'],
  [{ id: 'w1', weigth: 2 }, 'weigth: there is no such option; did you mean weight?'],
  [{ id: 'w1', weight: '2' }, 'weight: must be a number from 0 on, not "2"'],
  [{ id: 'w1', capacities: null }, 'capacities: must be amounts such as { memoryMb: 512 }, not null'],
  [{ id: 'w1', shardLoads: { 3: NaN } }, 'shardLoads.3: must be a number from 0 on, not NaN'],
  [{ id: 'w1', controls: 'no' }, 'controls: must be true or false, not "no"'],
  [{ id: 'w1', isDraining: 'no' }, 'isDraining: must be true or false, not "no"'],
])('the options %j of a worker are rejected with what would be right', (options, message) => {
  expect(() => checkWorkerOptions(options as unknown as ShardWorkerOptions)).toThrow(message);
});
