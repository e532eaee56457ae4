/** Tests DNS with Node's resolver, c-ares, which asks again over TCP when an answer is truncated. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { startCorral } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { Stage } from './stage.js';

const INSTANCES = '/v1/registry/services/Pricing/instances';

let stage: Stage;
let api: HttpApi;
const upstream = createSocket('udp4');
const resolver = new Resolver({ timeout: 5_000, tries: 2 });

const register = (id: string, more: object): Promise<{ status: number }> =>
  api.send('POST', INSTANCES, { id, port: 8080, ttlMs: 60_000, ...more });

beforeAll(async () => {
  upstream.bind(0, '127.0.0.1');
  await once(upstream, 'listening');
  stage = new Stage(await startCorral());
  const platform = await stage.startPlatform({
    CORRAL_PLATFORM_DNS_RESOLVERS: `127.0.0.1:${upstream.address().port}`,
    CORRAL_PLATFORM_DNS_TTL_SECONDS: '0',
  });
  api = new HttpApi(platform.url);
  const port = /DNS at 127\.0\.0\.1:(\d+)/.exec(platform.output)?.[1];
  resolver.setServers([`127.0.0.1:${port}`]);
});

afterAll(async () => {
  upstream.close();
  await stage?.stop();
});

it('finds the instances that take work, by version and zone, with ports and weights', async () => {
  await register('a', { address: '127.0.0.7', version: '2.1', zone: 'EU-1', weight: 3 });
  await register('b', { address: '127.0.0.8', version: '1.9', zone: 'eu-2' });
  await register('c', { address: '::1', version: '1.9', zone: 'eu-2' });
  await until(
    'the service has a name',
    () => resolver.resolve4('pricing.service.corral'),
    (found) => found.length === 2,
  );
  expect(await resolver.resolve6('pricing.service.corral')).toEqual(['::1']);
  expect(await resolver.resolve4('v2.pricing.service.corral')).toEqual(['127.0.0.7']);
  expect(await resolver.resolve4('eu-2.zone.pricing.service.corral')).toEqual(['127.0.0.8']);
  const ports = await resolver.resolveSrv('_http._tcp.v2.pricing.service.corral');
  expect(ports).toMatchObject([{ name: '7f000007.addr.corral', port: 8080, weight: 3 * 256 }]);
  expect(await resolver.resolve4('7f000007.addr.corral')).toEqual(['127.0.0.7']);
  await api.send('POST', `${INSTANCES}/a/drain`, { graceMs: 60_000 });
  expect(await resolver.resolve4('pricing.service.corral')).toEqual(['127.0.0.8']);
});

it('tells a name that does not exist from one that has no such record', async () => {
  await expect(resolver.resolve4('nothing.service.corral')).rejects.toMatchObject({ code: 'ENOTFOUND' });
  await expect(resolver.resolveTxt('pricing.service.corral')).rejects.toMatchObject({ code: 'ENODATA' });
});

it('gives all instances of a large service, over TCP', async () => {
  const addresses = Array.from({ length: 150 }, (_, index) => `127.0.9.${index + 1}`);
  // The instances register one at a time, because in a burst a busy platform would reject requests that have waited too long.
  for (const address of addresses) await register(address, { address, zone: 'large', ttlMs: 600_000 });
  const found = await resolver.resolve4('large.zone.pricing.service.corral');
  expect(found.sort()).toEqual(addresses.sort());
});

it('finds the active of a failover group', async () => {
  const client = await Client.connect(stage.connect);
  const group = new FailoverGroup(client, 'Orders-DB', { id: 'db-1', address: '127.0.0.9:5432' });
  group.run(({ signal }) => once(signal, 'abort').then(() => undefined)).catch(() => undefined);
  await until(
    'the group has a name',
    () => resolver.resolve4('active.orders-db.failover.corral'),
    ([address]) => address === '127.0.0.9',
  );
  expect(await resolver.resolveSrv('active.orders-db.failover.corral')).toMatchObject([
    { name: '7f000009.addr.corral', port: 5432 },
  ]);
  const sick = { probe: () => Promise.reject(new Error('down')) };
  void new FailoverGroup(client, 'Orders-DB', { id: 'db-2', address: '127.0.0.10:5433', healthCheck: sick })
    .serve()
    .catch(() => undefined);
  void new FailoverGroup(client, 'Orders-DB', { id: 'db-3', address: '127.0.0.11:5434' })
    .serve()
    .catch(() => undefined);
  const standbys = () => resolver.resolve4('standby.orders-db.failover.corral');
  expect(await until('a standby has a name', standbys, (found) => found.length > 0)).toEqual(['127.0.0.11']);
  expect(await resolver.resolveSrv('_postgresql._tcp.standby.orders-db.failover.corral')).toMatchObject([
    { port: 5434 },
  ]);
  // The parent names must exist, because resolvers that ask label by label stop at "no such name".
  for (const parent of ['orders-db', '_tcp.standby.orders-db'])
    await expect(resolver.resolve4(`${parent}.failover.corral`)).rejects.toMatchObject({ code: 'ENODATA' });
  await expect(resolver.resolve4('db.failover.corral')).rejects.toMatchObject({ code: 'ENOTFOUND' });
  await client.close();
});

it('asks the configured resolver for other names', async () => {
  upstream.on('message', (query, { port, address }) => {
    // The upstream resolver answers "no such name".
    const answer = Buffer.from(query);
    answer.writeUInt16BE(0x8183, 2);
    upstream.send(answer, port, address);
  });
  await expect(resolver.resolve4('example.test')).rejects.toMatchObject({ code: 'ENOTFOUND' });
});
