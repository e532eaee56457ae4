/** What callers see when their connection is asked to move. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { TestEnsemble } from '@corral/client/testing';
import { Client, credentials, status } from '@grpc/grpc-js';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pino } from 'pino';
import { CoreModule } from './core/core.module.js';
import { SYSTEM_HOST } from './core/host/system-host.js';
import { OpenConnections } from './core/limits/open-connections.js';
import { OpenStreams } from './core/limits/open-streams.js';
import { loadPlatformConfiguration } from './core/settings/load-platform-configuration.js';
import { createApplication } from './create-application.js';
import { RegistryModule } from './features/registry/registry.module.js';
import { connectGrpc } from './transport/grpc/connect-grpc.js';
import { GrpcModule } from './transport/grpc/grpc.module.js';
import { HttpModule } from './transport/http/http.module.js';
import { trackConnections } from './transport/http/track-connections.js';

class Root {}

const SERVICE = '/v1/registry/services/pricing';
const servers = new TestEnsemble();
const agent = new Agent({ keepAlive: true });
let application: NestFastifyApplication;
let connections: OpenConnections;
let grpc: Client;

beforeAll(async () => {
  servers.automatic();
  const config = await loadPlatformConfiguration({ environment: { CORRAL_PLATFORM_GRPC_PORT: '0' } });
  const log = pino({ enabled: false });
  const host = servers.host();
  const core = CoreModule.forRoot(config, log, {
    ...SYSTEM_HOST,
    clock: host.clock,
    ensemble: { transport: host.transport, random: host.random },
  });
  application = await createApplication(
    { module: Root, imports: [core, HttpModule, GrpcModule, RegistryModule] },
    config,
    log,
  );
  const address = `127.0.0.1:${await connectGrpc(application, config, undefined)}`;
  // The global pool would keep the connection open after `close`.
  grpc = new Client(address, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
  connections = application.get(OpenConnections);
  trackConnections(application.getHttpServer(), 100, connections);
  await application.listen(0, '127.0.0.1');
});

afterAll(async () => {
  agent.destroy();
  grpc.close();
  await application.close();
  servers.stopAutomatic();
});

async function request(path: string): Promise<IncomingMessage> {
  const url = (await application.getUrl()) + SERVICE + path;
  return new Promise((resolve, reject) => get(url, { agent }, resolve).once('error', reject));
}

it('an idle HTTP connection gets one more answer, and a long poll its change', async () => {
  const { revision } = JSON.parse(await text(await request('/instances'))) as { revision: string };
  const poll = request(`/instances?index=${revision}&wait=60s`);
  while (application.get(OpenStreams).count === 0) await nextTurn();
  await text(await request('/instances'));
  expect(connections.move(10)).toBe(2);

  const moved = { connection: 'close', 'x-corral-rebalance': 'true' };
  expect((await request('/instances')).resume()).toMatchObject({ statusCode: 200, headers: moved });
  await application.inject({
    method: 'POST',
    url: `${SERVICE}/instances`,
    payload: { id: 'p1', address: '127.0.0.7' },
  });
  expect((await poll).headers).toMatchObject(moved);
  expect(await text(await poll)).toContain('"p1"');
});

it('an event stream ends with a comment that says why', async () => {
  const stream = await request('/watch');
  expect(connections.move(10)).toBe(1);
  expect(await text(stream)).toMatch(/\n: rebalance\n\n$/);
});

it('a gRPC watch ends as unavailable, and the next one takes a new connection', async () => {
  const same = (bytes: Buffer): Buffer => bytes;
  const watch = () =>
    grpc.makeServerStreamRequest('/corral.registry.v1.Registry/Watch', same, same, Buffer.from('\n\x07pricing'));
  for (let round = 0; round < 2; round += 1) {
    const stream = watch();
    await once(stream, 'data');
    expect(connections.move(10)).toBe(1);
    expect(await once(stream.resume(), 'error')).toMatchObject([{ code: status.UNAVAILABLE }]);
  }
});
