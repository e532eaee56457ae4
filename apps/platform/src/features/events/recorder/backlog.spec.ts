import { expect, it } from '@jest/globals';
import { Backlog } from './backlog.js';

function after(...arrivals: (readonly [zxid: number, fact?: string])[]): object {
  const backlog = new Backlog();
  for (const [zxid, fact] of arrivals)
    backlog.add({ path: '/a', names: [], source: {}, fact, zxid, atMs: 0, seenAtMs: 0, isWitnessed: true }, !fact);
  return { facts: backlog.through(Infinity).changes.map(({ fact }) => fact), latest: backlog.latest.get('/a')?.fact };
}

it('puts a read that arrives after the deletion in the place of its stand-in', () => {
  expect(after([1, 'unread'], [2], [1, 'read'])).toEqual({ facts: ['read', undefined], latest: undefined });
});

it('takes a deletion and a creation in one transaction as one change, whichever arrives first', () => {
  expect(after([1, 'old'], [2], [2, 'new'])).toEqual({ facts: ['old', 'new'], latest: 'new' });
  expect(after([1, 'old'], [2, 'new'], [2])).toEqual({ facts: ['old', 'new'], latest: 'new' });
});
