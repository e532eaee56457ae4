import { describe, expect, it, jest } from '@jest/globals';
import { ops } from '@corral/client';
import { type Actor, collect, RegistryStage } from '../registry-stage.fake.js';
import { LeaseKeeper } from './lease-keeper.js';
import { kill, platformOn } from './platforms.fake.js';

const spec = { service: 'web', id: 'a', address: '127.0.0.1', port: 80 };
const INSTANCE = '/services/web/a';
const TTL_MS = 10_000;

const recordPath = (leaseId: string): string => `/corral/registry/leases/${leaseId}`;

async function keeperOf(stage: RegistryStage, { client }: Actor, leaseId: string): Promise<unknown> {
  const { data } = await stage.result(client.get(recordPath(leaseId)));
  return (JSON.parse(data.toString()) as { keeper: unknown }).keeper;
}

describe('a leased instance whose keeper is gone', () => {
  it.each(['dies', 'stops'])('keeps its znode when the keeper %s and heartbeats continue elsewhere', async (how) => {
    const stage = new RegistryStage();
    const [keeper, heir, consumer] = [await platformOn(stage), await platformOn(stage), await stage.actor()];
    const { leaseId } = await stage.result(keeper.leases.grant(spec, TTL_MS));
    const before = await stage.result(consumer.client.exists(INSTANCE));
    const updates = collect(consumer.registry.watch('web'));
    await stage.result(heir.leases.renew(leaseId));

    if (how === 'dies') kill(stage, keeper);
    else await stage.result(keeper.leases.stop().then(() => keeper.client.close()));
    await stage.ensemble.settle();
    for (let beat = 0; beat < 10; beat += 1) {
      await stage.ensemble.pass(3000);
      await stage.result(heir.leases.renew(leaseId));
    }
    expect(updates.map(({ kind }) => kind)).toEqual(['full']);
    expect(await stage.result(consumer.client.exists(INSTANCE))).toEqual(before);

    await stage.ensemble.pass(TTL_MS + 500);
    expect(await stage.result(consumer.client.exists(INSTANCE))).toBeUndefined();
  });

  it('stays listed without any platform, and expires one TTL after the next platform starts', async () => {
    const stage = new RegistryStage();
    const [keeper, consumer] = [await platformOn(stage), await stage.actor()];
    await stage.result(keeper.leases.grant(spec, TTL_MS));
    kill(stage, keeper);
    await stage.ensemble.pass(3 * TTL_MS);
    expect(await stage.result(consumer.registry.instances('web'))).toHaveLength(1);
    await platformOn(stage);
    await stage.ensemble.pass(TTL_MS - 1000);
    expect(await stage.result(consumer.registry.instances('web'))).toHaveLength(1);
    await stage.ensemble.pass(2000);
    expect(await stage.result(consumer.registry.instances('web'))).toEqual([]);
  });

  it.each(['deleted', 'damaged'])('gets a new record if the old one was %s, and still expires', async (fault) => {
    const stage = new RegistryStage();
    const [keeper, { client }] = [await platformOn(stage), await stage.actor()];
    const { leaseId } = await stage.result(keeper.leases.grant(spec, TTL_MS));
    kill(stage, keeper);
    const path = recordPath(leaseId);
    await stage.result(client.multi([fault === 'deleted' ? ops.delete(path) : ops.set(path, '{')]));
    const heir = await platformOn(stage);
    await stage.ensemble.pass(TTL_MS / 2);
    expect((await stage.result(heir.leases.renew(leaseId))).instance.id).toBe('a');
    // The write that repairs a damaged record counts as a renewal.
    await stage.ensemble.pass((fault === 'damaged' ? 2 : 1) * (TTL_MS + 500));
    expect(await stage.result(client.exists(INSTANCE))).toBeUndefined();
    expect(await stage.result(client.exists(path))).toBeUndefined();
  });

  /** Leaves what a stopped platform of an early release does: an instance that is an ephemeral of its session, which has not expired yet. */
  async function leftByEarlyRelease() {
    const stage = new RegistryStage();
    const [earlier, granter] = [await stage.actor(), await platformOn(stage)];
    const { leaseId } = await stage.result(granter.leases.grant(spec, TTL_MS));
    const { data } = await stage.result(granter.client.get(INSTANCE));
    kill(stage, granter);
    const instance: unknown = JSON.parse(data.toString());
    const record = JSON.stringify({ service: 'web', id: 'a', ttlMs: TTL_MS, keeper: 'earlier', instance });
    await stage.result(
      earlier.client.multi([
        ops.set(recordPath(leaseId), record),
        ops.delete(INSTANCE),
        ops.create(INSTANCE, data, { mode: 'ephemeral' }),
      ]),
    );
    return { stage, earlier, leaseId, data };
  }

  it('is taken over from an early release, whose keeper held it as an ephemeral', async () => {
    const { stage, leaseId, data } = await leftByEarlyRelease();
    const heir = await platformOn(stage);
    await stage.ensemble.settle();
    expect(await keeperOf(stage, heir, leaseId)).toBe(heir.registry.membership.id);
    expect(await stage.result(heir.client.get(INSTANCE))).toMatchObject({ data, stat: { ephemeralOwner: 0n } });
  });

  it.each([1, 2])('is back after a takeover if that ephemeral goes before write %i of it', async (write) => {
    const { stage, earlier, data } = await leftByEarlyRelease();
    const { client, registry } = await stage.actor();
    const multi = client.multi.bind(client);
    let writes = 0;
    jest.spyOn(client, 'multi').mockImplementation(async (...args) => {
      if ((writes += 1) === write) await earlier.client.delete(INSTANCE);
      return multi(...args);
    });
    await stage.result(new LeaseKeeper(client, registry, { timers: stage.ensemble.timers }).takenOver(spec));
    expect(writes).toBeGreaterThanOrEqual(write);
    expect(await stage.result(client.get(INSTANCE))).toMatchObject({ data, stat: { ephemeralOwner: 0n } });
  });

  it('is restored by a platform that starts after that ephemeral has gone', async () => {
    const { stage, earlier, leaseId, data } = await leftByEarlyRelease();
    kill(stage, earlier);
    const asked = await platformOn(stage);

    const answers = await stage.result(Promise.all([asked.leases.takenOver(spec), asked.leases.takenOver(spec)]));
    expect(await stage.result(asked.client.get(INSTANCE))).toMatchObject({ data, stat: { ephemeralOwner: 0n } });
    expect(answers).toMatchObject([{ leaseId }, { leaseId }]);
    await stage.ensemble.pass(2 * TTL_MS);
    expect(await stage.result(asked.client.exists(INSTANCE))).toBeUndefined();
    expect(await stage.result(asked.leases.takenOver(spec))).toBeUndefined();
  });

  it('is restored on request if it goes only after a search', async () => {
    const { stage, earlier, leaseId } = await leftByEarlyRelease();
    const asked = await platformOn(stage);
    expect(await stage.result(asked.leases.takenOver({ ...spec, id: 'other' }))).toBeUndefined();
    await stage.result(earlier.client.delete(INSTANCE));
    expect(await stage.result(asked.leases.takenOver(spec))).toMatchObject({ leaseId });
  });

  it('is not searched for again, however many unknown instances are asked for', async () => {
    const { stage } = await leftByEarlyRelease();
    const heir = await platformOn(stage);
    await stage.ensemble.pass(1000);
    const children = jest.spyOn(heir.client, 'children');
    for (const id of ['x', 'y', 'z']) await stage.result(heir.leases.takenOver({ ...spec, id }));
    expect(children).not.toHaveBeenCalledWith('/corral/registry/leases');
  });
});

describe('a lease that moves while its keeper has no connection', () => {
  it.each(['reconnects', 'loses its session'])(
    'lasts a TTL after a renewal that the keeper has confirmed, if the keeper %s',
    async (how) => {
      const stage = new RegistryStage();
      const [keeper, other] = [await platformOn(stage), await platformOn(stage)];
      const { leaseId } = await stage.result(keeper.leases.grant(spec, TTL_MS));
      stage.ensemble.cut(keeper.client);
      await stage.result(other.leases.renew(leaseId));
      await stage.ensemble.pass(2000);
      expect(keeper.leases.renewHeld(spec)).toMatchObject({ leaseId });

      if (how === 'reconnects') stage.ensemble.heal(keeper.client);
      await stage.ensemble.pass(TTL_MS - 500);
      expect(other.registry.membership.living).toHaveLength(how === 'reconnects' ? 2 : 1);
      expect(await stage.result(other.client.exists(INSTANCE))).toBeDefined();
      await stage.ensemble.pass(4000);
      expect(await stage.result(other.client.exists(INSTANCE))).toBeUndefined();
    },
  );
});
