import { describe, expect, it } from '@jest/globals';
import { askDns } from '../support/ask-dns.js';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';

describe('callers that cannot confirm a drain', () => {
  const two = new TwoPlatforms({ ...CONSUL_ON, CORRAL_PLATFORM_DNS_ENABLED: 'true' });
  const route = '/v1/registry/services/shop-web';

  it("include the clients of DNS and of Consul's API at another platform", async () => {
    await two.apis[1].send('PUT', `${route}/static-instances/a`, { address: '127.0.0.1', port: 80 });
    await two.stage.sleep(1000);
    await new ConsulCaller(two, { platform: 1 }).health('SHOP-WEB');
    await askDns(two.platforms[1], 'shop-web.service.consul', 'A');
    expect((await two.apis[0].get(`${route}/callers`)).body.callers).toMatchObject([
      { name: 'Consul clients', confirms: false },
      { name: 'DNS clients', confirms: false },
    ]);
  });

  it('raise the alert if they look up a service that has no instance any more', async () => {
    const metrics = async () =>
      (
        await two.stage.cluster.fetch(`${two.platforms[1].url}/metrics`, { headers: { authorization: 'Bearer admin' } })
      ).text();
    const unserved = async () =>
      Number(/^corral_platform_services_unserved (\d+)$/m.exec(await two.stage.wait(metrics()))?.[1]);
    const before = await unserved();
    await askDns(two.platforms[1], 'shop-gone.service.corral', 'A');
    await two.stage.sleep(100);
    expect(await unserved()).toBe(before + 1);
  });

  it("keep the last instance with a tag that Consul's clients ask for", async () => {
    const tagged = '/v1/registry/services/shop-Search';
    const mayStop = async (): Promise<unknown> =>
      (await two.apis[0].send('POST', `${tagged}/instances/a/may-stop`, { reserveMs: 0 })).body;
    await two.apis[0].send('POST', `${tagged}/instances`, {
      id: 'a',
      address: '127.0.0.1',
      port: 80,
      tags: ['Primary'],
    });
    await two.apis[0].send('POST', `${tagged}/instances`, { id: 'b', address: '127.0.0.2', port: 80 });
    expect(await mayStop()).toMatchObject({ mayStop: true });
    await new ConsulCaller(two, { platform: 1 }).get('health/service/shop-search?tag=primary');
    expect(JSON.stringify(await mayStop())).toContain('for Consul clients (tag primary)');
  });
});
