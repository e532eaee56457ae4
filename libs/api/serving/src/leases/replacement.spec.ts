import { InstanceExistsError, LeaseNotFoundError } from '@corral/registry';
import { type Actor, collect, RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';
import { LeaseKeeper } from './lease-keeper.js';

const spec = { service: 'web', id: 'a', address: '10.0.0.1', port: 80 };
const elsewhere = { ...spec, address: '10.0.0.2' };
const TTL_MS = 10_000;

interface Platform extends Actor {
  readonly leases: LeaseKeeper;
}

async function platformOn(stage: RegistryStage): Promise<Platform> {
  const actor = await stage.actor();
  const leases = new LeaseKeeper(actor.client, actor.registry, { timers: stage.ensemble.timers });
  await stage.result(leases.start());
  return { ...actor, leases };
}

describe('a service that crashed and registers again', () => {
  it.each(['the same', 'another'])('replaces its registration at %s platform; the old lease is over', async (where) => {
    const stage = new RegistryStage();
    const [first, second] = [await platformOn(stage), await platformOn(stage)];
    const again = where === 'another' ? second : first;
    const old = await stage.result(first.leases.grant(spec, TTL_MS));
    const renewed = await stage.result(again.leases.grant(elsewhere, TTL_MS));
    for (const { leases } of [first, second]) {
      await expect(stage.result(leases.renew(old.leaseId))).rejects.toThrow(LeaseNotFoundError);
      await expect(stage.result(leases.update(old.leaseId, { weight: 9 }))).rejects.toThrow(LeaseNotFoundError);
      await stage.result(leases.revoke(old.leaseId));
    }
    // The time of the old lease ends nothing.
    await stage.ensemble.pass(6000);
    await stage.result(first.leases.renew(renewed.leaseId));
    await stage.ensemble.pass(6000);
    const instances = await stage.result(first.registry.instances('web'));
    expect(instances).toMatchObject([{ id: 'a', address: '10.0.0.2', weight: 1, lease: { leaseId: renewed.leaseId } }]);
    await stage.ensemble.pass(TTL_MS);
    expect(await stage.result(first.registry.instances('web'))).toEqual([]);
  });

  it('is not renewed under the old lease once its keeper has seen that record deleted', async () => {
    const stage = new RegistryStage();
    const [first, second] = [await platformOn(stage), await platformOn(stage)];
    const old = await stage.result(first.leases.grant(spec, TTL_MS));
    await stage.ensemble.settle();
    const answers: Promise<unknown>[] = [];
    const events = first.client.watchEvents('/corral/registry/leases', { recursive: true });
    void (async () => {
      for await (const event of events) {
        if (event.type !== 'deleted') continue;
        answers.push(Promise.resolve(first.leases.renewHeld(spec)));
        answers.push(first.leases.renew(old.leaseId).catch((error: unknown) => error));
        break;
      }
    })();
    await stage.ensemble.settle();
    await stage.result(second.leases.grant(elsewhere, TTL_MS));
    await stage.ensemble.settle();
    expect(await stage.result(Promise.all(answers))).toEqual([undefined, expect.any(LeaseNotFoundError)]);
  });

  it('is seen by consumers all the time, where its platform is still there', async () => {
    const stage = new RegistryStage();
    const { leases, registry } = await platformOn(stage);
    await stage.result(leases.grant(spec, TTL_MS));
    const updates = collect(registry.watch('web'));
    await stage.ensemble.settle();
    for (const port of [81, 82]) await stage.result(leases.grant({ ...spec, port }, TTL_MS));
    await stage.ensemble.settle();
    expect(updates.flatMap((update) => (update.kind === 'delta' ? update.removed : []))).toEqual([]);
    expect(updates.at(-1)).toMatchObject({ updated: [{ port: 82 }] });
  });

  it('replaces no registration of another caller', async () => {
    const stage = new RegistryStage();
    const [first, second] = [await platformOn(stage), await platformOn(stage)];
    const { leaseId } = await stage.result(first.leases.grant(spec, TTL_MS, { owner: 'shop' }));
    const refused = stage.result(second.leases.grant(spec, TTL_MS, { owner: 'other' }));
    await expect(refused).rejects.toThrow('another caller has registered it');
    await stage.result(second.leases.update(leaseId, { weight: 2 }));
    await expect(stage.result(second.leases.grant(spec, TTL_MS, { owner: 'other' }))).rejects.toThrow(
      InstanceExistsError,
    );
    await stage.result(second.leases.grant(spec, TTL_MS, { owner: 'shop' }));
  });

  it('replaces no instance with a session of its own', async () => {
    const stage = new RegistryStage();
    const [{ leases }, other] = [await platformOn(stage), await stage.actor()];
    await stage.result(other.registry.register(spec));
    await expect(stage.result(leases.grant(spec, TTL_MS))).rejects.toThrow('it has a session of its own');
  });
});

describe('two live processes with one id', () => {
  it('do not replace each other for ever: the older one is told', async () => {
    const stage = new RegistryStage();
    const { leases } = await platformOn(stage);
    await stage.result(leases.grant(spec, TTL_MS));
    const newer = await stage.result(leases.grant(elsewhere, TTL_MS));
    await stage.result(leases.update(newer.leaseId, { weight: 2 }));
    await expect(stage.result(leases.grant(spec, TTL_MS))).rejects.toThrow(
      '10.0.0.2:80 has replaced 10.0.0.1:80, and is alive: two processes use the same id',
    );
    await stage.ensemble.pass(TTL_MS + 500);
    await stage.result(leases.grant(spec, TTL_MS));
  });
});

describe('an instance that registers under its own session while its lease runs', () => {
  it('is neither changed nor removed by the lease, which ends', async () => {
    const stage = new RegistryStage();
    const [{ client, leases }, other] = [await platformOn(stage), await stage.actor()];
    const { leaseId } = await stage.result(leases.grant(spec, TTL_MS));
    await stage.result(other.registry.register(elsewhere));
    await expect(stage.result(leases.renew(leaseId))).rejects.toThrow(LeaseNotFoundError);
    await stage.ensemble.pass(2 * TTL_MS);
    expect(await stage.result(other.registry.instances('web'))).toMatchObject([{ address: '10.0.0.2' }]);
    expect(await stage.result(client.children('/corral/registry/leases'))).toEqual([]);
  });
});
