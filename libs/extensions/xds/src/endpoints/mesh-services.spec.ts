import type { Client } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { ConfigStore } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MeshServices } from './mesh-services.js';
import { usePlatformProtoFiles } from '../resources/proto-files.fake.js';

usePlatformProtoFiles();

const servers = new TestEnsemble();
let client: Client;
let services: MeshServices;
let store: ConfigStore;

beforeEach(() => {
  servers.automatic();
  client = servers.client().start();
  store = new ConfigStore(client);
  services = new MeshServices(new Registry(client), store, client.lifetime.timers);
});
afterEach(() => {
  services.close();
  servers.stopAutomatic();
});

it('leaves out znodes whose names no service can have', async () => {
  for (const name of ['tea', 'x'.repeat(300)]) await client.create(`/services/${name}`, '', { createParents: true });
  await services.ready();
  expect([...services.names]).toEqual(['tea']);
});

it('tells of the first instance of a version that a proxy has asked for in vain', async () => {
  await client.create('/services/milk', '', { createParents: true });
  await services.ready();
  await services.readyFor(['milk/v2']);
  const none = services.endpoints('milk/v2', {}, '');
  const changed = new Promise<void>((resolve) => {
    const endpointsChanged = (clusters: Iterable<string>): void => {
      if ([...clusters].includes('milk/v2')) resolve();
    };
    services.listen({ servicesChanged: () => undefined, endpointsChanged });
  });
  await client.create(
    '/services/milk/a',
    JSON.stringify({ address: '127.0.0.1', port: 80, corral: { version: 'v2' } }),
  );
  await changed;
  expect(services.endpoints('milk/v2', {}, '').version).not.toBe(none.version);
});

describe('a sidecar', () => {
  const [PROD, STAGING] = ['127.0.0.11', '127.0.0.12'];
  const register = (namespace: string, address: string) =>
    new Registry(client).register({
      service: 'pricing',
      id: namespace,
      address,
      port: 80,
      metadata: { 'corral-config': `${namespace}/pricing` },
    });
  const calledBy = (configNamespace: string): string => {
    const bytes = services.endpoints('pricing', {}, '', { configNamespace }).partOf('incremental');
    return [PROD, STAGING].filter((address) => bytes.includes(address)).join();
  };
  const nextChange = () =>
    new Promise((endpointsChanged) => services.listen({ servicesChanged: () => undefined, endpointsChanged }));
  const follow = (namespace?: string) => services.ready().then(() => services.readyFor(['pricing'], namespace));

  beforeEach(async () => {
    await store.publish({ scope: 'prod/pricing', changes: [{ name: 'main', format: 'json', content: '{"a":1}' }] });
    await register('staging', STAGING);
  });

  it('gets no instance of another namespace, also when its own have gone', async () => {
    const prod = await register('prod', PROD);
    await follow();
    expect(['prod', 'staging', ''].map(calledBy)).toEqual([PROD, STAGING, `${PROD},${STAGING}`]);
    await Promise.all([nextChange(), prod.leave()]);
    expect(calledBy('prod')).toBe('');
  });

  it("gets none from a platform that has never seen its own, while another team's sidecar gets them", async () => {
    await follow('prod');
    expect(calledBy('prod')).toBe('');
    // An empty first answer would fail the calls of a sidecar that has only changed its platform.
    await follow('other-team');
    expect(calledBy('other-team')).toBe(STAGING);
    expect(services.readyFor(['pricing'], 'other-team')).toBeUndefined();
  });

  it('gets none from a platform whose ensemble is too slow for the time limit of a pool', async () => {
    const status = store.status.bind(store);
    store.status = (scope, call) =>
      call?.timeoutMs === undefined ? status(scope, call) : Promise.reject(new Error('timed out'));
    await follow('prod');
    expect(calledBy('prod')).toBe('');
  });

  it('follows a service that has moved to another namespace', async () => {
    const prod = await register('prod', PROD);
    await follow();
    expect(calledBy('prod')).toBe(PROD);
    await store.remove('prod/pricing');
    await Promise.all([nextChange(), prod.leave()]);
    calledBy('prod');
    await nextChange();
    expect(calledBy('prod')).toBe(STAGING);
  });
});
