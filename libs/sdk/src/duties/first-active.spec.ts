import { HostClock } from '@corral/client/internal';
import { expect, it, jest } from '@jest/globals';
import type { Coordination } from '../ports/coordination.js';
import type { Discovery } from '../ports/discovery.js';
import { RoleHolders } from './role-holders.js';

it.each([0, 1])(
  'shares the first read of a group among parallel calls, after %d of them gave up',
  async (failedCount) => {
    const activeOf = jest.fn(async () => ({ id: 'a' }));
    if (failedCount > 0) activeOf.mockRejectedValueOnce(new Error('aborted'));
    const holders = new RoleHolders(
      { actives: { activeOf } } as unknown as Coordination,
      {} as Discovery,
      HostClock.system,
    );
    const actives = await Promise.all(
      Array.from({ length: 100 }, () => holders.activeOf('orders').catch(() => undefined)),
    );
    expect(actives.filter((active) => active?.id === 'a')).toHaveLength(100 - failedCount);
    expect(activeOf).toHaveBeenCalledTimes(1 + failedCount);
  },
);
