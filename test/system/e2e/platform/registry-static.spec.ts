/** Tags, filters and static instances through every interface, on three members with two platforms. */
import { createServer, type AddressInfo } from 'node:net';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessEnsemble } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { corral, outputOf } from './command-in-process.js';
import { GrpcApi } from '../../../virtual/contract/support/grpc-client.js';
import { type Body, HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';

const DB = '/v1/registry/services/db';

const database = createServer((socket) => socket.destroy());
let ensemble: ProcessEnsemble;
let hosts: string;
let platforms: PlatformProcess[] = [];
let api: HttpApi;
let grpc: GrpcApi;

async function startPlatforms(count: number): Promise<void> {
  const start = { commandLine: ['platform', '--server', hosts], environment: ANY_PORTS };
  platforms = await Promise.all(Array.from({ length: count }, () => PlatformProcess.start(start)));
  api = new HttpApi(platforms[0]!.url);
}

const idsOf = ({ instances }: Body): string[] => (instances as { id: string }[]).map(({ id }) => id).sort();
const listed = async (query = ''): Promise<string[]> => idsOf((await api.get(`${DB}/instances${query}`)).body);
const hasHealth = (health: string) =>
  until(
    `the primary is ${health}`,
    () => api.get(`${DB}/instances/primary`),
    ({ body }) => body.health === health,
  );

beforeAll(async () => {
  await once(database.listen(0, '127.0.0.1'), 'listening');
  ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
  hosts = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
  await startPlatforms(2);
  grpc = new GrpcApi(platforms[0]!.grpcAddress, 'corral/registry/v1/registry.proto', 'corral.registry.v1.Registry');
}, 180_000);

afterAll(async () => {
  database.close();
  grpc?.close();
  await Promise.all(platforms.map((platform) => platform.stop('SIGKILL')));
  await ensemble?.stop();
});

it('registers static instances over HTTP, gRPC and the command line', async () => {
  const { port } = database.address() as AddressInfo;
  const check = { kind: 'tcp', intervalMs: 500, timeoutMs: 30_000, fall: 1 };
  const primary = { address: '127.0.0.1', port, tags: ['Primary', 'sql'], metadata: { owners: 'a,b' }, check };
  expect(await api.send('PUT', `${DB}/static-instances/primary`, primary)).toMatchObject({
    status: 200,
    body: { serviceType: 'PERMANENT', tags: primary.tags },
  });
  const replica = { service: 'db', address: '127.0.0.2', port: 5432, tags: ['sql'], metadata: { team: 'shop' } };
  expect((await grpc.call('RegisterStatic', { instance: replica })).instance).toMatchObject({ id: '127.0.0.2:5432' });
  const register = ['service', 'register', 'db', '--static', '--tag', 'cold', '--metadata', 'team=bi'];
  await outputOf([...register, '127.0.0.3:5432', '--id', 'direct', '--server', hosts], {});
  await outputOf([...register, '127.0.0.4:5432', '--id', 'remote', '--url', platforms[1]!.url], {});
  await until('all are listed', listed, (ids) => ids.length === 4);
  await hasHealth('passing');
  expect(await api.send('PUT', `${DB}/instances/primary/heartbeat`)).toMatchObject({
    status: 409,
    body: { detail: expect.stringContaining('is static') },
  });
}, 180_000);

it('filters by tags and metadata', async () => {
  expect(await listed('?tags=sql')).toEqual(['127.0.0.2:5432', 'primary']);
  expect(await listed('?tags=sql,Primary&metadata=owners:a,b')).toEqual(['primary']);
  expect(await listed('?tags=sql&metadata=team:bi')).toEqual([]);
  expect((await api.get(`${DB}/instances?metadata=team`)).status).toBe(400);
  expect(idsOf(await grpc.call('List', { service: 'db', metadata: { team: 'bi' } }))).toEqual(['direct', 'remote']);
  const status = await outputOf(['service', 'status', 'db', '--tag', 'Primary', '--url', platforms[0]!.url], {});
  expect(status.trim().split('\n').slice(1)).toEqual([expect.stringMatching(/^primary .* Primary,sql$/)]);
  const targets = await api.get('/v1/prometheus/targets?services=db&tags=sql&metadata=team:shop');
  expect(targets.body).toMatchObject([{ targets: ['127.0.0.2:5432'] }]);

  const resolver = new Resolver({ timeout: 10_000 });
  resolver.setServers([/DNS at (127\.0\.0\.1:\d+)/.exec(platforms[0]!.output)![1]!]);
  const resolved = (name: string) =>
    until(
      name,
      () => resolver.resolve4(`${name}.db.service.corral`),
      () => true,
    );
  expect(await resolved('primary.tag')).toEqual(['127.0.0.1']);
  expect(await resolved('shop.team.meta.sql.tag')).toEqual(['127.0.0.2']);
}, 180_000);

it('adds and removes an instance in a filtered watch when its tags change', async () => {
  const events = await api.events(`${DB}/watch?tags=hot`);
  const messages = grpc.open('Watch', { service: 'db', tags: ['hot'] });
  expect((await events.next())?.data.instances).toEqual([]);
  expect((await messages.next()).full.instances).toEqual([]);
  const registration = grpc.duplex('Register');
  const instance = { service: 'db', id: 'cache', address: '127.0.0.5' };
  registration.write({ instance: { ...instance, tags: ['hot'] }, ttlMs: 60_000 });
  expect((await events.next())?.data.added).toMatchObject([{ id: 'cache' }]);
  expect((await messages.next()).delta.added).toMatchObject([{ id: 'cache', tags: ['hot'] }]);
  registration.write({ instance, clearTags: true });
  expect((await events.next())?.data.removed).toEqual(['cache']);
  expect((await messages.next()).delta.removed).toEqual(['cache']);
  registration.end();
  events.close();
  messages.cancel();
  await until('the leased instance has left', listed, (ids) => !ids.includes('cache'));
}, 180_000);

it('removes static instances', async () => {
  await grpc.call('DeregisterStatic', { service: 'db', id: '127.0.0.2:5432' });
  await outputOf(['service', 'deregister', 'db', 'remote', '--server', hosts], {});
  const deregister = ['service', 'deregister', 'db', 'direct', '--url', platforms[1]!.url];
  await outputOf(deregister, {});
  expect(await corral(deregister)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('has no instance direct'),
  });
  await until('only the primary is left', listed, (ids) => ids.join() === 'primary');
}, 180_000);

it('keeps and checks a static instance after a restart of every member and platform', async () => {
  await Promise.all(platforms.map((platform) => platform.stop()));
  for (const id of ensemble.ids) await ensemble.stopMember(id);
  await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
  await startPlatforms(1);
  await hasHealth('passing');
  database.close();
  await hasHealth('failing');
  expect(await listed('?healthy=true')).toEqual([]);
  expect((await api.send('DELETE', `${DB}/static-instances/primary`)).status).toBe(204);
  await until('it is gone', listed, (ids) => ids.length === 0);
}, 300_000);
