import type { InstanceSpec } from '@corral/registry';
import { RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';
import { LeaseKeeper } from './lease-keeper.js';

const spec: InstanceSpec = { service: 'web', id: 'a', address: '127.0.0.1', port: 80 };
const TTL_MS = 10_000;
/** Turns of the loop after which the trouble comes: before the write, while it is on its way, while its answer is. */
const TURNS = [2, 4, 8, 12, 16];

type Call = (leases: LeaseKeeper, leaseId: string) => Promise<unknown>;
const changes: [name: string, call: Call, shown: object | undefined][] = [
  ['an update', (leases, leaseId) => leases.update(leaseId, { weight: 5 }), { weight: 5 }],
  ['a drain', (leases, leaseId) => leases.drain(leaseId, 60_000), { status: 'DRAINING' }],
  ['a revocation', (leases, leaseId) => leases.revoke(leaseId), undefined],
];
const troubles: [name: string, trouble: (stage: RegistryStage, platform: Platform) => void][] = [
  ['the connection breaks', ({ ensemble }, { client }) => ensemble.drop(client)],
  ['the leader changes', ({ ensemble }) => ensemble.restart()],
];

type Platform = Awaited<ReturnType<typeof platformOn>>;

async function platformOn(stage: RegistryStage) {
  const { client, registry } = await stage.actor();
  const leases = new LeaseKeeper(client, registry, { timers: stage.ensemble.timers });
  await stage.result(leases.start());
  return { client, registry, leases };
}

/** Lets the call go on for so many turns, then brings the trouble. */
async function interrupted<T>(
  stage: RegistryStage,
  turns: number,
  trouble: () => void,
  call: () => Promise<T>,
): Promise<T> {
  const result = call();
  result.catch(() => undefined);
  stage.ensemble.automatic();
  for (let turn = 0; turn < turns; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  stage.ensemble.stopAutomatic();
  trouble();
  await stage.ensemble.pass(5000);
  return result;
}

describe.each(troubles)('when %s', (_name, trouble) => {
  it('a new lease is granted once, and is no conflict with itself', async () => {
    for (const turns of TURNS) {
      const stage = new RegistryStage();
      const platform = await platformOn(stage);
      const bring = (): void => trouble(stage, platform);
      const lease = await interrupted(stage, turns, bring, () => platform.leases.grant(spec, TTL_MS));
      const instances = await stage.result(platform.registry.instances('web'));
      expect(instances.map((instance) => instance.lease?.leaseId)).toEqual([lease.leaseId]);
    }
  });

  it.each(changes)('%s goes through', async (_change, call, shown) => {
    for (const turns of TURNS) {
      const stage = new RegistryStage();
      const platform = await platformOn(stage);
      const { leaseId } = await stage.result(platform.leases.grant(spec, TTL_MS));
      const bring = (): void => trouble(stage, platform);
      await interrupted(stage, turns, bring, () => call(platform.leases, leaseId));
      const instances = await stage.result(platform.registry.instances('web'));
      expect(instances).toMatchObject(shown === undefined ? [] : [shown]);
    }
  });
});
