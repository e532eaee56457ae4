import { ops } from '@corral/client';
import { type Actor, collect, RegistryStage } from '@corral/registry/testing';
import { kill, listAsEarlierPlatform, platformOn } from '@corral/serving/testing';
import { describe, expect, it, jest } from '@jest/globals';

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

  async function keptByEarlierRelease() {
    const stage = new RegistryStage();
    const [earlier, heir] = [await stage.actor(), await platformOn(stage)];
    const { leaseId } = await stage.result(heir.leases.grant(spec, TTL_MS));
    const { data } = await stage.result(heir.client.get(INSTANCE));
    await listAsEarlierPlatform(stage, earlier.client);
    const instance: unknown = JSON.parse(data.toString());
    const record = JSON.stringify({ service: 'web', id: 'a', ttlMs: TTL_MS, keeper: 'earlier', instance });
    await stage.result(
      earlier.client.multi([
        ops.set(recordPath(leaseId), record),
        ops.delete(INSTANCE),
        ops.create(INSTANCE, data, { mode: 'ephemeral' }),
      ]),
    );
    await stage.ensemble.pass(1000);
    expect(await keeperOf(stage, heir, leaseId)).toBe('earlier');
    return { stage, earlier, heir, leaseId, data };
  }

  it.each(['was running', 'starts afterwards', 'has looked for it before'])(
    'is restored by a platform that %s',
    async (when) => {
      const { stage, earlier, heir: running, leaseId, data } = await keptByEarlierRelease();
      if (when === 'has looked for it before') await stage.result(running.leases.takenOver({ ...spec, id: 'other' }));
      if (when === 'starts afterwards') kill(stage, running);
      kill(stage, earlier);
      const asked = when === 'starts afterwards' ? await platformOn(stage) : running;
      await stage.result(asked.client.sync('/'));

      const answers = await stage.result(Promise.all([asked.leases.takenOver(spec), asked.leases.takenOver(spec)]));
      expect(await stage.result(asked.client.get(INSTANCE))).toMatchObject({ data, stat: { ephemeralOwner: 0n } });
      expect(answers).toMatchObject([{ leaseId }, { leaseId }]);
      await stage.ensemble.pass(2 * TTL_MS);
      expect(await stage.result(asked.client.exists(INSTANCE))).toBeUndefined();
      expect(await stage.result(asked.leases.takenOver(spec))).toBeUndefined();
    },
  );

  it('is restored on request if it goes only after a search, or while its keeper counts as alive', async () => {
    const { stage, earlier, heir: asked, leaseId } = await keptByEarlierRelease();
    expect(await stage.result(asked.leases.takenOver({ ...spec, id: 'other' }))).toBeUndefined();
    await stage.result(earlier.client.delete(INSTANCE));
    expect(await stage.result(asked.leases.takenOver(spec))).toMatchObject({ leaseId });
    expect(await keeperOf(stage, asked, leaseId)).toBe(asked.registry.membership.id);
  });

  it('is not searched for again, however many unknown instances are asked for', async () => {
    const { stage, heir } = await keptByEarlierRelease();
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
