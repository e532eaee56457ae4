import type { Client } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { Registry } from '@corral/registry';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { MeshServices } from './mesh-services.js';
import { usePlatformProtoFiles } from '../resources/proto-files.fake.js';

usePlatformProtoFiles();

const servers = new TestEnsemble();
let client: Client;
let services: MeshServices;

beforeEach(() => {
  servers.automatic();
  client = servers.client().start();
  services = new MeshServices(new Registry(client));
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

it('gives a sidecar no instance of another namespace, also when its own have gone', async () => {
  const register = (namespace: string, address: string) =>
    new Registry(client).register({
      service: 'pricing',
      id: namespace,
      address,
      port: 80,
      metadata: { 'corral-config': `${namespace}/pricing` },
    });
  const [prod] = [await register('prod', '127.0.0.11'), await register('staging', '127.0.0.12')];
  await services.ready();
  await services.readyFor(['pricing']);
  const calledBy = (configNamespace: string) => {
    const bytes = services.endpoints('pricing', {}, '', { configNamespace }).partOf('incremental');
    return ['127.0.0.11', '127.0.0.12'].filter((address) => bytes.includes(address)).join();
  };
  const both = '127.0.0.11,127.0.0.12';
  expect(['prod', 'staging', 'other-team', ''].map(calledBy)).toEqual(['127.0.0.11', '127.0.0.12', both, both]);
  const changed = new Promise((endpointsChanged) =>
    services.listen({ servicesChanged: () => undefined, endpointsChanged }),
  );
  await prod.leave();
  await changed;
  expect(calledBy('prod')).toBe('');
});
