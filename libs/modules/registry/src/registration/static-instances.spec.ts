import { silentLogger } from '@corral/primitives';
import { RegistryStage } from '@corral/registry/testing';
import { HealthChecker, LeaseKeeper } from '@corral/serving';
import { describe, expect, it } from '@jest/globals';
import { InstanceExistsError } from '../errors.js';

const db = { service: 'db', address: '127.0.0.5', port: 5432 };

describe('a static instance', () => {
  it('outlives its client, and registering it again is no change', async () => {
    const stage = new RegistryStage();
    const [operator, consumer] = [await stage.actor({ wallClockMs: () => 1 }), await stage.actor()];
    const instance = await stage.result(operator.registry.registerStatic(db));
    expect(instance).toMatchObject({ id: '127.0.0.5:5432', serviceType: 'PERMANENT' });
    await stage.result(operator.registry.close());
    await stage.result(operator.client.close());
    const view = consumer.registry.view('db');
    await stage.ensemble.pass(60_000);
    const listed = view.instances;
    expect(listed).toEqual([instance]);
    await stage.result(consumer.registry.registerStatic(db));
    expect(view.instances).toBe(listed);
    await stage.result(consumer.registry.registerStatic({ ...db, tags: ['primary'] }));
    expect(view.instances).toEqual([{ ...instance, tags: ['primary'] }]);
  });

  it('is not kept by self-preservation when all are removed at once', async () => {
    const stage = new RegistryStage();
    const { registry } = await stage.actor();
    const ids = ['a', 'b', 'c', 'd'];
    await stage.result(Promise.all(ids.map((id) => registry.registerStatic({ ...db, id }))));
    const view = (await stage.actor()).registry.view('db');
    await stage.result(view.ready());
    const removed = await stage.result(Promise.all([...ids, 'e'].map((id) => registry.deregisterStatic('db', id))));
    expect(removed).toEqual([true, true, true, true, false]);
    expect(view.instances).toEqual([]);
  });

  it('neither takes the id of a running process nor loses its own to one', async () => {
    const stage = new RegistryStage();
    const { client, registry } = await stage.actor();
    const leases = new LeaseKeeper(client, registry, { timers: stage.ensemble.timers, logger: silentLogger });
    await stage.result(leases.start());
    await stage.result(registry.register({ ...db, id: 'session' }));
    await stage.result(leases.grant({ ...db, id: 'leased' }, 60_000));
    await stage.result(registry.registerStatic({ ...db, id: 'static' }));
    const before = await stage.result(registry.instances('db'));
    for (const id of ['session', 'leased']) {
      await expect(stage.result(registry.registerStatic({ ...db, id }))).rejects.toThrow(InstanceExistsError);
      await expect(stage.result(registry.deregisterStatic('db', id))).rejects.toThrow('it is not static');
    }
    await expect(stage.result(registry.register({ ...db, id: 'static' }))).rejects.toThrow('it is static');
    await expect(stage.result(leases.grant({ ...db, id: 'static' }, 60_000))).rejects.toThrow('it is static');
    expect(await stage.result(registry.instances('db'))).toEqual(before);
  });

  it('is checked, and no longer fails once its check is removed', async () => {
    const stage = new RegistryStage();
    const { client, registry } = await stage.actor();
    const probes = { tcp: () => Promise.reject(new Error('connection refused')) };
    await stage.result(new HealthChecker(client, registry, { probes, timers: stage.ensemble.timers }).start());
    await stage.result(registry.registerStatic({ ...db, check: { kind: 'tcp', intervalMs: 500 } }));
    const view = registry.view('db');
    await stage.ensemble.pass(5000);
    expect(view.instances).toMatchObject([{ health: 'failing' }]);
    await stage.result(registry.registerStatic(db));
    await stage.ensemble.pass(1000);
    expect(view.instances).toMatchObject([{ health: 'unknown' }]);
  });
});
