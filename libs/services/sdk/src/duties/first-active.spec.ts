import { HostClock } from '@corral/timing';
import { expect, it, jest } from '@jest/globals';
import type { Coordination, Discovery } from '../ports/ports.js';
import { RoleHolders } from './role-holders.js';

it.each([
  ['succeeds', 100, 1],
  ['is given up by its sender', 99, 2],
  ['is refused', 0, 1],
])('shares the first read of a group among parallel calls, if it %s', async (outcome, foundCount, readCount) => {
  const sender = new AbortController();
  const activeOf = jest.fn(async () => ({ id: 'a' }));
  if (outcome === 'is refused') activeOf.mockRejectedValue(new Error('forbidden'));
  if (outcome.includes('given up')) activeOf.mockRejectedValueOnce(new Error('aborted'));
  const holders = new RoleHolders(
    { actives: { activeOf } } as unknown as Coordination,
    {} as Discovery,
    HostClock.system,
  );
  const calls = Array.from({ length: 100 }, (_, at) =>
    holders.activeOf('orders', at === 0 ? sender : {}).catch(() => undefined),
  );
  if (outcome.includes('given up')) sender.abort();
  expect((await Promise.all(calls)).filter((active) => active?.id === 'a')).toHaveLength(foundCount);
  expect(activeOf).toHaveBeenCalledTimes(readCount);
});
