import { collect, RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';
import type { ServiceInstance } from './instance/instance.js';
import { REJOIN_GRACE_MS } from './self-preservation/rejoin-grace.js';

const web = { service: 'web', address: '127.0.0.1', port: 80 };

const shown = (instances: readonly ServiceInstance[]): string[] =>
  instances.map(({ id, preserved }) => (preserved === true ? `${id} preserved` : id)).sort();

/** A consumer in `eu`, and an instance in each of two regions. */
async function twoRegions() {
  const stage = new RegistryStage();
  const [consumer, near, far] = [
    await stage.actor({ region: 'eu' }, 20_000),
    await stage.actor({ region: 'eu' }),
    await stage.actor({ region: 'us' }),
  ];
  const registration = await stage.result(near.registry.register({ ...web, id: 'near' }));
  await stage.result(far.registry.register({ ...web, id: 'far' }));
  const pool = consumer.registry.pool('web');
  await stage.result(pool.ready());
  /** Both instances lose their sessions while the consumer is cut off. */
  const outage = async (durationMs: number): Promise<void> => {
    for (const { client } of [consumer, near, far]) stage.ensemble.cut(client);
    await stage.ensemble.settle();
    for (const { client } of [near, far]) stage.ensemble.expire(client);
    await stage.ensemble.pass(durationMs);
    stage.ensemble.heal(consumer.client);
    while (pool.isStale) await stage.ensemble.pass(100);
  };
  return { stage, consumer, near, far, registration, pool, outage };
}

describe('a registry with a region', () => {
  it('keeps it in the metadata of its registrations, also when that is replaced', async () => {
    const { registration, stage } = await twoRegions();
    await stage.result(registration.update({ metadata: { team: 'shop' } }));
    expect(registration.instance.metadata).toEqual({ region: 'eu', team: 'shop' });
  });

  it('calls another region only when its own has no instance left', async () => {
    const { pool, registration, stage } = await twoRegions();
    expect([pool.pick(), pool.pick()].map(({ instance }) => instance.id)).toEqual(['near', 'near']);
    await stage.result(registration.update({ status: 'DOWN' }));
    expect(pool.pick().instance.id).toBe('far');
  });

  it('keeps only its own instances after a long outage, and only for a while', async () => {
    const { outage, pool, stage } = await twoRegions();
    await outage(10_000);
    await stage.ensemble.pass(REJOIN_GRACE_MS - 1000);
    expect(shown(pool.instances)).toEqual(['near preserved']);
    await stage.ensemble.pass(1000);
    expect(pool.instances).toEqual([]);
  });

  describe('whose link fails every few seconds', () => {
    const UP_MS = 8000;
    const OUTAGES = Math.ceil(REJOIN_GRACE_MS / UP_MS);

    /** What `look` returns after each outage and the time until the next. */
    async function flapping<T>({ consumer, pool, stage }: Awaited<ReturnType<typeof twoRegions>>, look: () => T) {
      const seen: T[] = [];
      while (seen.length < OUTAGES) {
        stage.ensemble.cut(consumer.client);
        await stage.ensemble.pass(4000);
        stage.ensemble.heal(consumer.client);
        while (pool.isStale) await stage.ensemble.pass(100);
        await stage.ensemble.pass(UP_MS);
        seen.push(look());
      }
      return seen;
    }

    it('drops a dead instance, and the name of a deleted service, after 30 s of connection in all', async () => {
      const world = await twoRegions();
      const { consumer, far, near, pool, stage } = world;
      await stage.result(far.client.create('/services/mail'));
      const updates = collect(consumer.registry.watchServices());
      await stage.ensemble.settle();
      for (const { client } of [consumer, near]) stage.ensemble.cut(client);
      stage.ensemble.expire(near.client);
      await stage.result(far.client.delete('/services/mail'));
      const seen = await flapping(world, () => [...shown(pool.instances), ...updates.at(-1)!.services].join());
      expect(seen).toEqual([...Array<string>(OUTAGES - 1).fill('far,near preserved,mail,web'), 'far,web']);
    });

    it('believes a failed check after that time', async () => {
      const world = await twoRegions();
      const { consumer, far, pool, stage } = world;
      stage.ensemble.cut(consumer.client);
      const record = far.registry.layout.record('web', 'health', 'near');
      await stage.result(far.client.ensurePath(record, { mode: 'persistent' }));
      await stage.result(far.client.set(record, '{"health":"failing"}'));
      expect(await flapping(world, () => pool.pick().instance.id)).toEqual(['near', 'near', 'near', 'far']);
    });

    it('gives the whole time to an instance that was registered until the last outage', async () => {
      const world = await twoRegions();
      await flapping(world, () => undefined);
      await world.outage(10_000);
      await world.stage.ensemble.pass(REJOIN_GRACE_MS - 1000);
      expect(shown(world.pool.instances)).toEqual(['near preserved']);
    });
  });

  it('keeps nothing after an outage as short as an election', async () => {
    const { outage, pool } = await twoRegions();
    await outage(500);
    expect(pool.instances).toEqual([]);
  });

  it('drops an instance at once that is back and then deregisters', async () => {
    const { near, outage, pool, registration, stage } = await twoRegions();
    await outage(10_000);
    stage.ensemble.heal(near.client);
    await stage.ensemble.pass(3000);
    expect(shown(pool.instances)).toEqual(['near']);
    await stage.result(registration.leave());
    expect(pool.instances).toEqual([]);
  });

  it('does not believe at first that its instances failed their checks during the outage', async () => {
    const { consumer, far, pool, stage } = await twoRegions();
    stage.ensemble.cut(consumer.client);
    const record = far.registry.layout.record('web', 'health', 'near');
    await stage.result(far.client.ensurePath(record, { mode: 'persistent' }));
    await stage.result(far.client.set(record, '{"health":"failing"}'));
    await stage.ensemble.pass(10_000);
    stage.ensemble.heal(consumer.client);
    await stage.ensemble.pass(3000);
    expect([pool.isStale, pool.pick().instance.id]).toEqual([false, 'near']);
    await stage.ensemble.pass(REJOIN_GRACE_MS);
    expect(pool.pick().instance.id).toBe('far');
  });

  it('keeps the name of a service whose znode was deleted during the outage', async () => {
    const { consumer, far, stage } = await twoRegions();
    await stage.result(far.client.create('/services/mail'));
    const updates = collect(consumer.registry.watchServices());
    await stage.ensemble.settle();
    stage.ensemble.cut(consumer.client);
    await stage.result(far.client.delete('/services/mail'));
    await stage.ensemble.pass(10_000);
    stage.ensemble.heal(consumer.client);
    await stage.ensemble.pass(3000);
    expect(updates.at(-1)).toEqual({ services: ['mail', 'web'], stale: false });
    await stage.ensemble.pass(REJOIN_GRACE_MS);
    expect(updates.at(-1)).toEqual({ services: ['web'], stale: false });
  });
});
