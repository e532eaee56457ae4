import { describe, expect, it } from '@jest/globals';
import { Registry } from '@corral/registry';
import { askDns } from '../support/ask-dns.js';
import type { Body } from '../support/http-api.js';
import { TwoPlatforms } from '../support/two-platforms.js';

const INSTANCES = '/v1/registry/services/shop-web/instances';
const PORTS = { grpc: 5000, metrics: 9090, https: 8443 };

describe('named ports', () => {
  const two = new TwoPlatforms({ CORRAL_PLATFORM_DNS_ENABLED: 'true' });
  const register = (id: string, more: object) =>
    two.apis[0].send('POST', INSTANCES, { id, address: '127.0.0.1', port: 80, ttlMs: 60_000, ...more });

  async function registerBoth(): Promise<void> {
    await register('a', { ports: PORTS });
    await register('b', { address: '127.0.0.2', ports: { jmx: 7000 } });
    await two.stage.sleep(100);
  }

  it('lead a pool to the instances that have them', async () => {
    await registerBoth();
    const registry = new Registry(two.stage.client);
    const urlOf = (portName: string) => two.stage.wait(registry.pool('shop-web', { portName }).call(({ url }) => url));
    expect([await urlOf('metrics'), await urlOf('metrics')]).toEqual(Array(2).fill('http://127.0.0.1:9090'));
    expect(await urlOf('https')).toBe('https://127.0.0.1:8443');
    await expect(urlOf('constructor')).rejects.toThrow('has no instance matching {"portName":"constructor"}');
    await two.stage.wait(registry.close());
  });

  it('are chosen by DNS and Prometheus', async () => {
    await registerBoth();
    const srv = async (name: string) =>
      (await askDns(two.platforms[1], `_${name}._tcp.shop-web.service.corral`, 'SRV')).answers.map(
        (each) => each.split(' ')[2],
      );
    expect(await srv('grpc')).toEqual(['5000']);
    expect(await srv('http')).toEqual(['80', '80']);
    expect((await two.apis[1].get('/v1/prometheus/targets?portName=metrics')).body).toMatchObject([
      { targets: ['127.0.0.1:9090'], labels: { __meta_corral_port_grpc: '5000' } },
    ]);
  });

  it('are the endpoints of a cluster of their own, from the first instance that has them', async () => {
    await register('plain', { address: '127.0.0.3' });
    const api = two.stage.grpc(
      two.platforms[1].grpcAddress,
      'envoy/service/discovery/v3/discovery.proto',
      'envoy.service.discovery.v3.AggregatedDiscoveryService',
      'team',
    );
    const stream = api.duplex('StreamAggregatedResources');
    const request = {
      typeUrl: 'type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment',
      resourceNames: ['/port/grpc/shop-web'],
    };
    const bytesOf = (answer: Body): Buffer => answer.resources[0].value as Buffer;
    stream.write({ ...request, node: { id: 'p', metadata: { fields: { namespace: { stringValue: 'shop' } } } } });
    const first = await stream.next();
    expect(bytesOf(first).includes('127.0.0.')).toBe(false);
    stream.write({ ...request, responseNonce: first.nonce });
    await register('a', { ports: PORTS });
    // The address, then field 3 with 5000 as a varint.
    const endpoint = Buffer.concat([Buffer.from('127.0.0.1'), Buffer.of(0x18, 0x88, 0x27)]);
    expect(bytesOf(await stream.next()).includes(endpoint)).toBe(true);
    api.close();
  });

  it('are kept, replaced and cleared over gRPC', async () => {
    const api = two.stage.grpc(
      two.platforms[1].grpcAddress,
      'corral/registry/v1/registry.proto',
      'corral.registry.v1.Registry',
      'team',
    );
    const stream = api.duplex('Register');
    const instance = { service: 'shop-web', id: 'a', address: '127.0.0.1', port: 80 };
    const after = async (message: object): Promise<unknown> => {
      stream.write(message);
      return (await stream.next()).instance.ports;
    };
    expect(await after({ instance: { ...instance, ports: PORTS } })).toEqual(PORTS);
    expect(await after({ instance: { ...instance, zone: 'eu' } })).toEqual(PORTS);
    expect(await after({ instance: { ...instance, ports: { jmx: 1 } } })).toEqual({ jmx: 1 });
    await after({ instance, clearPorts: true });
    expect((await two.apis[1].get(`${INSTANCES}/a`)).body).not.toHaveProperty('ports');
    api.close();
  });

  it('must have names that DNS can carry, and valid numbers', async () => {
    const registry = new Registry(two.stage.client);
    for (const ports of [{ gRPC: 1 }, { 'a.b': 1 }, { grpc: 0 }, { grpc: '1' }, [1]] as never[]) {
      expect((await register('a', { ports })).status).toBe(400);
      await expect(registry.register({ service: 'shop-web', address: '127.0.0.1', ports })).rejects.toThrow(/^ports/);
    }
  });
});
