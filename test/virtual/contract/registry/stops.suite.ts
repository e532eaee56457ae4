import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

describe("the may-stop route of a service's instance", () => {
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
});
