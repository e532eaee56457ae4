import { ShardGroup, ShardWorker } from '@corral/sharding';
import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

describe('the may-stop routes of instances and workers', () => {
  const two = new TwoPlatforms();
  const register = (service: string, id: string) =>
    two
      .as('root')
      .send('POST', `/v1/registry/services/${service}/instances`, { id, address: '127.0.0.1', ttlMs: 60_000 });
  const ask = (token: string, service: string, id: string) =>
    two.as(token).send('POST', `/v1/registry/services/${service}/instances/${id}/may-stop`);

  it("neither names nor reserves another team's instance with the same id", async () => {
    for (const id of ['shared', 'own']) await register('shop-web', id);
    await register('bank', 'shared');
    expect(await ask('team', 'shop-web', 'shared')).toMatchObject({ status: 200 });
    await register('bank', 'other');
    await ask('team', 'shop-web', 'shared');
    expect([await ask('root', 'bank', 'other'), await ask('team', 'shop-web', 'own')]).toMatchObject([
      { status: 200 },
      { status: 409, body: { detail: expect.stringContaining('last healthy instance of service shop-web') } },
    ]);
  });

  it("keeps another team's approval of the same id", async () => {
    for (const service of ['shop-web', 'bank']) for (const id of ['shared', service]) await register(service, id);
    await ask('root', 'bank', 'shared');
    await ask('team', 'shop-web', 'shared');
    expect(await ask('root', 'bank', 'bank')).toMatchObject({ status: 409 });
  });

  it('keeps an approval that release 0.3.0 has stored for the same id', async () => {
    for (const service of ['shop-web', 'bank']) for (const id of ['shared', service]) await register(service, id);
    const { client, clock } = two.stage;
    await two.stage.wait(client.ensurePath('/corral/stops'));
    await two.stage.wait(client.set('/corral/stops', JSON.stringify({ shared: clock.wallClockMs() + 50_000 })));
    await ask('team', 'shop-web', 'shared');
    expect(await ask('root', 'bank', 'bank')).toMatchObject({ status: 409 });
  });

  /** Starts the worker `shared`, which has no shard, and asks for its stop with this grant. */
  const askAsWorker = async (grant: object) => {
    const { client } = two.stage;
    two.tokens.add({ name: 'worker', grants: [{ role: 'writer', sharding: 'shop-', ...grant }] });
    await two.stage.wait(new ShardGroup(client, 'shop-index').create({ shards: 1 }));
    for (const id of ['first', 'shared']) {
      void new ShardWorker(client, 'shop-index', { id }).serve(() => undefined).catch(() => undefined);
      await two.stage.sleep(15_000);
    }
    return two.as('worker').send('POST', '/v1/sharding/shop-index/workers/shared/may-stop');
  };

  it("does not reserve another team's instance for a worker", async () => {
    for (const id of ['shared', 'other']) await register('bank', id);
    expect(await askAsWorker({ services: 'shop-' })).toMatchObject({ status: 200 });
    expect(await ask('root', 'bank', 'other')).toMatchObject({ status: 200 });
  });

  it("protects a worker's service if its token names no services", async () => {
    await register('shop-web', 'shared');
    expect(await askAsWorker({})).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('last healthy instance') },
    });
  });
});
