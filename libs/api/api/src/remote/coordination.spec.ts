import type { PlatformClient } from '@corral/platform-client';
import { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { Connection } from './connection.js';
import { remoteCoordination } from './coordination.js';

it('tells who keeps the place of a revoked holder', async () => {
  const state = { holders: [], waiting: [], revoked: [{ id: 'job', token: 7 }] };
  const platform = { request: () => Promise.resolve({ name: 'report', revision: '1', ...state }) };
  const connection = new Connection(platform as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  expect(await remoteCoordination(connection).holders({ kind: 'lock', name: 'report' })).toEqual(state);
});
