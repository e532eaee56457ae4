import { RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';
import { REJOIN_GRACE_MS } from '../self-preservation/rejoin-grace.js';

const web = { service: 'web', address: '127.0.0.1', port: 80 };

/** A pool that knows the instance `live`, whose predecessor `old` is in a backup. */
async function deployedAfterBackup() {
  const stage = new RegistryStage();
  const [consumer, operator] = [await stage.actor({}, 20_000), await stage.actor()];
  const register = (id: string): Promise<unknown> => stage.result(operator.registry.registerStatic({ ...web, id }));
  const remove = (id: string): Promise<unknown> => stage.result(operator.registry.deregisterStatic('web', id));
  const path = `${operator.registry.layout.service('web')}/old`;
  await register('old');
  const record = JSON.parse(String((await stage.result(operator.client.get(path))).data));
  await register('live');
  await remove('old');
  const pool = consumer.registry.pool('web');
  await stage.result(pool.ready());
  const outage = async (meanwhile: () => Promise<unknown>): Promise<void> => {
    stage.ensemble.cut(consumer.client);
    await stage.ensemble.pass(5000);
    await remove('live');
    await meanwhile();
    stage.ensemble.heal(consumer.client);
    while (pool.isStale) await stage.ensemble.pass(100);
    await stage.ensemble.pass(2000);
  };
  const restoreOld = async (ageMs = 86_400_000): Promise<void> => {
    const backup = JSON.stringify({ ...record, registrationTimeUTC: record.registrationTimeUTC - ageMs });
    await stage.result(operator.client.ensurePath(operator.registry.layout.service('web')));
    await stage.result(operator.client.create(path, backup));
  };
  const ids = (): string[] => pool.instances.map(({ id }) => id);
  return { ids, outage, pool, register, remove, restoreOld, stage };
}

describe('a pool after an outage', () => {
  it('calls the instances that it knew while the list is empty, until the grace ends', async () => {
    const { ids, outage, pool, stage } = await deployedAfterBackup();
    await outage(() => Promise.resolve());
    expect(pool.pick().instance.id).toBe('live');
    await stage.ensemble.pass(REJOIN_GRACE_MS);
    expect(ids()).toEqual([]);
    expect(() => pool.pick()).toThrow('has no instance');
  });

  it('does not call the predecessors that a backup has brought back', async () => {
    const { ids, outage, register, restoreOld, stage } = await deployedAfterBackup();
    await outage(restoreOld);
    expect(ids()).toEqual(['live']);
    await register('live');
    expect(ids()).toEqual(['live']);
    await stage.ensemble.pass(REJOIN_GRACE_MS);
    expect(ids().sort()).toEqual(['live', 'old']);
  });

  it('calls a new instance whose clock is behind', async () => {
    const { ids, outage, restoreOld } = await deployedAfterBackup();
    await outage(() => restoreOld(40 * 60_000));
    expect(ids()).toEqual(['old']);
  });

  it('follows a deployment that it has missed at once, and later departures too', async () => {
    const { ids, outage, register, remove } = await deployedAfterBackup();
    await outage(() => register('next'));
    expect(ids()).toEqual(['next']);
    await remove('next');
    expect(ids()).toEqual([]);
  });
});
