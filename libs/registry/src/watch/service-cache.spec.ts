import { expect, it } from '@jest/globals';
import { collect, RegistryStage } from '../registry-stage.fake.js';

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
