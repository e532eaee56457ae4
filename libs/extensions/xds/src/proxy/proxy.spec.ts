import { describe, expect, it } from '@jest/globals';
import { proxyRequest } from '../stream/proxy-request.js';
import { proxyOf } from './proxy.js';

const TYPE_URL = 'type.googleapis.com/envoy.config.cluster.v3.Cluster';

describe('what a proxy says of itself', () => {
  const listening = (stringValue: string): object => ({
    id: 'envoy-1',
    metadata: { fields: { listenAddress: { stringValue } } },
  });

  it('may name the IP address where it listens', () => {
    expect(proxyOf(listening('::1')).listen).toEqual({ address: '::1', port: 15_001 });
  });

  const struct = (fields: object): object => ({ structValue: { fields } });
  const PORT = { numberValue: 80 };
  const INBOUND = { address: { stringValue: '127.0.0.1' }, port: PORT, appPort: PORT };
  const identity = { boolValue: true };
  const upstreams = (...values: object[]): object => ({ upstreams: { listValue: { values: values.map(struct) } } });
  const toTea = { port: PORT, service: { stringValue: 'tea' } };

  it.each([
    [{ inbound: struct(INBOUND) }, 'inbound requires node.metadata.identity'],
    [{ identity, inbound: struct({ ...INBOUND, appPort: {} }) }, 'inbound.appPort must be a port'],
    [{ identity, inbound: struct({ ...INBOUND, protocol: { stringValue: 'udp' } }) }, 'must be http or tcp'],
    [{ process: struct({ incarnation: { stringValue: 'k3' } }) }, 'process.name is required'],
    [{ process: struct({ name: { stringValue: 'tea-1' } }) }, 'process.incarnation must be'],
    [{ upstreams: PORT }, 'upstreams must be a list'],
    [upstreams({ port: PORT }), 'upstreams.0 must have either service or failover'],
    [upstreams(toTea, toTea), 'must name each port once'],
  ])('is refused with the metadata %j', (fields, message) => {
    expect(() => proxyOf({ id: 'envoy-1', metadata: { fields } } as never)).toThrow(message);
  });

  it.each(['localhost', `fe80::1%${'x'.repeat(300)}`])('is refused with another address: %s', (address) => {
    expect(() => proxyOf(listening(address))).toThrow('listenAddress must be an IP address');
  });
});

it.each(['resourceNames', 'resourceNamesSubscribe', 'resourceNamesUnsubscribe'])(
  'refuses names that no resource can have in %s',
  (field) => {
    const ask = (name: string) => proxyRequest({ typeUrl: TYPE_URL, responseNonce: '', [field]: [name] });
    expect(ask('tea/v1')).toBeDefined();
    expect(() => ask('x'.repeat(601))).toThrow('at most 600 characters');
  },
);
