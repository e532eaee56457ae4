import { collect, RegistryStage } from '@corral/registry/testing';
import { expect, it } from '@jest/globals';

it('a consumer never misses an instance that another session replaces', async () => {
  const stage = new RegistryStage();
  const spec = { service: 'web', id: 'a', address: '127.0.0.1', port: 80 };
  const actors = [await stage.actor(), await stage.actor(), await stage.actor()];
  await stage.result(actors[0]!.registry.register(spec));
  const updates = actors.map(({ registry }) => collect(registry.watch('web')));
  await stage.ensemble.settle();
  await stage.result(actors[1]!.registry.register({ ...spec, port: 81 }));
  await stage.ensemble.pass(1000);
  for (const seen of updates) expect(seen.slice(1)).toMatchObject([{ removed: [], updated: [{ port: 81 }] }]);
});

it('a consumer never misses an instance that gets a new session after a long outage', async () => {
  const stage = new RegistryStage();
  const actors = [await stage.actor(), await stage.actor()];
  for (const [index, { registry }] of actors.entries()) {
    await stage.result(registry.register({ service: 'web', id: `w${index}`, address: '127.0.0.1', port: 80 + index }));
  }
  const updates = actors.map(({ registry }) => collect(registry.watch('web')));
  await stage.ensemble.settle();
  for (let outage = 0; outage < 3; outage += 1) {
    stage.ensemble.stop();
    await stage.ensemble.pass(60_000);
    stage.ensemble.restart();
    await stage.ensemble.pass(30_000);
  }
  expect(updates.flat().flatMap((update) => (update.kind === 'full' ? [] : update.removed))).toEqual([]);
  expect(updates.map((seen) => seen.at(-1)?.stale)).toEqual([false, false]);
});

it('a consumer that begins to follow a service just after a long outage misses no such instance either', async () => {
  const stage = new RegistryStage();
  const [consumer, old, renewed] = [await stage.actor(), await stage.actor({}, 40_000), await stage.actor({}, 40_000)];
  const spec = { service: 'web', id: 'a', address: '127.0.0.1', port: 80 };
  await stage.result(old.registry.register(spec));
  stage.ensemble.cut(consumer.client);
  await stage.ensemble.pass(10_000);
  stage.ensemble.heal(consumer.client);
  await stage.ensemble.pass(5000);
  const updates = collect(consumer.registry.watch('web'));
  await stage.ensemble.settle();
  await stage.result(old.client.close());
  await stage.ensemble.pass(200);
  await stage.result(renewed.registry.register(spec));
  await stage.ensemble.pass(2000);
  expect(updates[0]).toMatchObject({ instances: [{ id: 'a' }] });
  expect(updates.flatMap((update) => (update.kind === 'full' ? [] : update.removed))).toEqual([]);
});

it('a consumer that was cut off does not take the leases that have ended meanwhile for a mass loss', async () => {
  const stage = new RegistryStage();
  const [consumer, platform] = [await stage.actor(), await stage.actor()];
  const paths = ['a', 'b', 'c', 'd'].map((id) => `/services/web/${id}`);
  for (const [index, path] of paths.entries()) {
    const instance = {
      name: 'web',
      id: path.slice(-1),
      address: '127.0.0.1',
      port: 80 + index,
      serviceType: 'DYNAMIC',
    };
    await stage.result(platform.client.create(path, JSON.stringify(instance), { createParents: true }));
  }
  const view = consumer.registry.view('web');
  await stage.result(view.ready());
  expect(view.instances).toHaveLength(4);
  stage.ensemble.cut(consumer.client);
  for (const path of paths.slice(1)) {
    await stage.result(platform.client.delete(path));
    await stage.ensemble.pass(20_000);
  }
  stage.ensemble.heal(consumer.client);
  await stage.ensemble.pass(20_000);
  expect([view.isStale, view.instances.map(({ id }) => id)]).toEqual([false, ['a']]);
});
