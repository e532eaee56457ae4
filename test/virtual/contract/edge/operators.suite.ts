/** What a platform tells its operators: readiness, and the metrics of the alerts. */
import { Perms } from '@corral/model';
import { Registry } from '@corral/registry';
import { describe, expect, it } from '@jest/globals';
import { createServer } from 'node:http';
import { TwoPlatforms } from '../support/two-platforms.js';

const INSTANCES = '/v1/registry/services/shop-web/instances';

describe('the readiness of a platform', () => {
  const two = new TwoPlatforms();

  it('ends while the ACLs deny its credentials, also without the ensemble, and returns with its access', async () => {
    const { client } = two.stage;
    const ready = () => two.apis[0].get('/health/ready');
    expect((await ready()).status).toBe(200);
    await client.ensurePath('/corral/config');
    await client.setAcl('/corral/config', [{ scheme: 'world', id: 'anyone', perms: Perms.admin }]);
    await two.stage.sleep(1_000);
    const denied = { status: 502, body: { detail: expect.stringContaining('platform.auth.credentialFile') } };
    expect(await ready()).toMatchObject(denied);

    two.platforms[0].cutOff();
    await two.stage.sleep(1_000);
    expect(await ready()).toMatchObject(denied);
    two.platforms[0].heal();
    await client.setAcl('/corral/config', [{ scheme: 'world', id: 'anyone', perms: Perms.all }]);
    await two.stage.until('it is ready', ready, ({ status }) => status === 200);
  });
});

describe('the metrics of the fleet', () => {
  const two = new TwoPlatforms();
  const figures = async (): Promise<Record<string, number>> => {
    const headers = { authorization: 'Bearer root' };
    const text = await two.stage.wait((await two.stage.fetch(`${two.platforms[1].url}/metrics`, { headers })).text());
    const samples = [...text.matchAll(/^corral_platform_instances_?(\w*) (\d+)$/gm)];
    return Object.fromEntries(samples.map(([, name, value]) => [name || 'listed', Number(value)]));
  };

  it('tell expired leases and sessions from deregistrations', async () => {
    const { cluster } = two.stage;
    const instance = { address: '127.0.0.1', port: 80 };
    for (const [id, ttlMs] of Object.entries({ leaves: 600_000, stays: 600_000, stays2: 600_000, expires: 10_000 })) {
      await two.apis[0].send('POST', INSTANCES, { ...instance, id, ttlMs });
    }
    const host = cluster.host();
    await new Registry(cluster.client({}, host)).register({ ...instance, service: 'shop-web', id: 'crashes' });
    await two.stage.sleep(1_000);
    expect(await figures()).toEqual({ listed: 5, preserved: 0, removed_total: 0, deregistered_total: 0 });

    await two.apis[0].send('DELETE', `${INSTANCES}/leaves`);
    cluster.crash(host);
    await two.stage.sleep(60_000);
    expect(await figures()).toEqual({ listed: 2, preserved: 0, removed_total: 3, deregistered_total: 1 });
  });

  it('count the instances that self-preservation keeps', async () => {
    const { cluster } = two.stage;
    const host = cluster.host();
    const registry = new Registry(cluster.client({}, host));
    for (const id of ['a', 'b', 'c']) {
      const port = await two.stage.serve(createServer((_request, response) => response.end()));
      await registry.register({ service: 'shop-web', id, address: '127.0.0.1', port });
    }
    await two.stage.sleep(1_000);
    cluster.crash(host);
    await two.stage.until('they are preserved', figures, ({ preserved }) => preserved === 3);
    expect(await figures()).toMatchObject({ listed: 3, removed_total: 0 });
  });
});
