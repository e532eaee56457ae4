import { expect, it } from '@jest/globals';
import { leavesOf } from './leaves.js';

it('names each value by its path, and takes an empty list for a value', () => {
  expect(Object.fromEntries(leavesOf({ db: { hosts: ['a'], tags: [] } }))).toEqual({
    'db.hosts.0': 'a',
    'db.tags': [],
  });
});
