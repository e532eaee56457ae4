import { TestEnsemble } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import { expect, it } from '@jest/globals';
import { PlatformMembership } from '@corral/presence';
import { Presence } from './presence.js';

const TTL_MS = 1000;

it('a lone platform rests while it times no lease, and ends the next lease neither early nor late', async () => {
  const ensemble = new TestEnsemble({}, { memberCount: 1 });
  const client = await ensemble.connect();
  const membership = new PlatformMembership(client, { platforms: '/platforms' }, 'one', silentLogger);
  await ensemble.result(membership.start());
  const lost: string[] = [];
  let tickCount = 0;
  const presence = new Presence(
    { client, membership, timers: client.lifetime.timers, logger: silentLogger },
    {
      name: 'test',
      ttlMsMax: TTL_MS,
      search: () => undefined,
      isBehind: () => false,
      onLost: (leaseId) => lost.push(leaseId),
      onTick: () => (tickCount += 1),
    },
  );
  await ensemble.pass(21_000);
  expect(tickCount).toBeLessThan(10);
  expect(presence.nowMs).toBeCloseTo(21_000);
  presence.hear('a', TTL_MS);
  await ensemble.pass(TTL_MS - 10);
  expect(lost).toEqual([]);
  await ensemble.pass(270);
  expect(lost).toEqual(['a']);
  presence.stop();
  await ensemble.result(membership.stop());
  await ensemble.result(client.close());
});
