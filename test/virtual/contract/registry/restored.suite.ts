/** The first seconds after a restore, which leaves the names of the backup's services in the registry's state root. */
import { describe, expect, it } from '@jest/globals';
import { CONSUL_ON, ConsulCaller } from '../consul/consul-caller.js';
import { askDns } from '../support/ask-dns.js';
import type { GrpcDialogue } from '../support/grpc-client.js';
import { TwoPlatforms } from '../support/two-platforms.js';

const STATE_ROOT = '/corral/registry';

describe('a service whose instances have yet to return after a restore', () => {
  const two = new TwoPlatforms({ ...CONSUL_ON, CORRAL_PLATFORM_DNS_ENABLED: 'true' });
  const consul = new ConsulCaller(two);

  async function restore(): Promise<void> {
    const awaitedServices = ['shop-web', 'shop-gone'];
    await two.stage.wait(two.stage.client.set(STATE_ROOT, JSON.stringify({ awaitedServices })));
    await two.stage.sleep(100);
  }

  const lookUp = async (service: string): Promise<unknown[]> => [
    (await askDns(two.platforms[1], `${service}.service.corral`, 'A')).rcode,
    (await askDns(two.platforms[1], `${service}.service.consul`, 'A')).rcode,
    (await consul.get(`health/service/${service}?passing`)).status,
  ];

  it("gets an error from DNS and Consul's API instead of an empty answer, until it has an instance or 30 s are over", async () => {
    await restore();
    expect(await lookUp('shop-web')).toEqual(['SERVFAIL', 'SERVFAIL', 503]);
    expect(await lookUp('shop-other')).toEqual(['NXDOMAIN', 'NXDOMAIN', 200]);
    await consul.register({ Address: '127.0.0.2' });
    await two.stage.sleep(100);
    expect(await lookUp('shop-web')).toEqual(['NOERROR', 'NOERROR', 200]);
    expect((await askDns(two.platforms[1], 'shop-web.service.corral', 'AAAA')).rcode).toBe('NOERROR');
    expect((await consul.get('catalog/services')).status).toBe(503);
    await two.stage.sleep(30_000);
    await two.platforms[1].restart();
    await two.stage.sleep(1000);
    expect(await lookUp('shop-gone')).toEqual(['NXDOMAIN', 'NXDOMAIN', 200]);
    expect((await consul.get('catalog/services')).status).toBe(200);
  });

  it('stays in the proxies, because they get no answer for 30 s', async () => {
    const file = 'envoy/service/discovery/v3/discovery.proto';
    const service = 'envoy.service.discovery.v3.AggregatedDiscoveryService';
    const api = two.stage.grpc(two.platforms[0].grpcAddress, file, service, 'root');
    const open = (): GrpcDialogue => {
      const stream = api.duplex('StreamAggregatedResources');
      const node = { id: 'proxy', metadata: { fields: { namespace: { stringValue: 'shop' } } } };
      stream.write({ node, typeUrl: 'type.googleapis.com/envoy.config.cluster.v3.Cluster' });
      return stream;
    };
    const earlier = open();
    await earlier.next();
    await restore();
    expect(String(await earlier.failure())).toContain('restored');
    const startMs = two.stage.clock.nowMs();
    const later = open();
    await later.next();
    expect(two.stage.clock.nowMs() - startMs).toBeGreaterThan(29_000);
    api.close();
  });
});
