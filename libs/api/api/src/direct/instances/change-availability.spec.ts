import { RegistryStage } from '@corral/registry/testing';
import { LeaseKeeper } from '@corral/serving';
import { expect, it } from '@jest/globals';
import { changeAvailability } from './change-availability.js';

const TTL_MS = 10_000;

it('an operator changes instances with a session and with a lease, and a renewal keeps that', async () => {
  const stage = new RegistryStage();
  const [platform, service, operator] = [await stage.actor({}), await stage.actor({}), await stage.actor({})];
  const leases = new LeaseKeeper(platform.client, platform.registry, { timers: stage.ensemble.timers });
  await stage.result(leases.start());
  const spec = { service: 'web', address: '127.0.0.1', port: 80 };
  const { leaseId } = await stage.result(leases.grant({ ...spec, id: 'leased' }, TTL_MS));
  await stage.result(service.registry.register({ ...spec, id: 'own' }));
  const journal: string[] = [];
  const change = (id: string): Promise<boolean> =>
    stage.result(
      changeAvailability(
        operator.client,
        operator.registry,
        { service: 'web', id },
        { status: 'DRAINING', weight: 3 },
        ({ text }) => journal.push(text),
      ),
    );
  expect([await change('leased'), await change('own'), await change('none')]).toEqual([true, true, false]);
  expect(journal).toEqual(['leased', 'own'].map((id) => `drained and set the weight 3 for instance ${id}`));
  await stage.ensemble.pass(TTL_MS / 2);
  expect((await stage.result(leases.renew(leaseId))).instance).toMatchObject({ status: 'DRAINING', weight: 3 });
  const instances = await stage.result(operator.registry.instances('web'));
  expect(instances.map(({ id, status, weight }) => [id, status, weight])).toEqual([
    ['leased', 'DRAINING', 3],
    ['own', 'DRAINING', 3],
  ]);
});

it("a holder that resumes its lease with its whole registration does not undo an operator's drain", async () => {
  const stage = new RegistryStage();
  const { client, registry } = await stage.actor({});
  const leases = new LeaseKeeper(client, registry, { timers: stage.ensemble.timers });
  const spec = { service: 'web', id: 'a', address: '127.0.0.1', port: 80 };
  const { leaseId } = await stage.result(leases.grant(spec, TTL_MS));
  await stage.result(changeAvailability(client, registry, spec, { status: 'DRAINING' }, () => undefined));
  await stage.ensemble.settle();
  const { instance } = await stage.result(leases.resume(leaseId, { status: 'UP', version: '2' }));
  expect(instance).toMatchObject({ status: 'DRAINING', version: '2' });
});
