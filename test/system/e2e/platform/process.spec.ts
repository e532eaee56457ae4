/** What only a platform in a process has: ports, threads, and the exit code of a refused start. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';
import { startCorral } from '../../../harness/index.js';
import { PlatformProcess } from './platform-process.js';
import { Stage } from './stage.js';

const SECRET = `whsec_${randomBytes(32).toString('base64')}`;
const directory = mkdtempSync(join(tmpdir(), 'corral-platform-'));
const receiver = createServer((request, response) => {
  void text(request).then((body) => {
    receiver.emit('event', body, request.headers);
    response.writeHead(204).end();
  });
});
let stage: Stage;
let platform: PlatformProcess;

beforeAll(async () => {
  stage = new Stage(await startCorral());
  const [file, secretFile] = [join(directory, 'corral.yaml'), join(directory, 'secret')];
  const chat = { url: `http://127.0.0.1:${await stage.serve(receiver)}/chat`, secretFile };
  writeFileSync(secretFile, SECRET);
  writeFileSync(file, JSON.stringify({ platform: { webhooks: { chat } } }));
  platform = await stage.startPlatform({}, [file]);
});

afterAll(async () => {
  await stage?.stop();
  receiver.close();
  rmSync(directory, { recursive: true });
});

it('sends a webhook that the reference library verifies', async () => {
  const seen = () => stage.client.getOrUndefined('/corral/webhooks/chat/seen');
  await stage.until('the webhook has started', seen, (znode) => Boolean(znode?.data.length));
  const event = once(receiver, 'event');
  const changes = [{ name: 'main', format: 'yaml', content: 'a: 1' }];
  await stage.http(platform.url).send('POST', '/v1/config/namespaces/shop/applications/web/releases', { changes });
  const [body, headers] = (await event) as [string, Record<string, string>];
  expect(new Webhook(SECRET).verify(body, headers)).toMatchObject({ type: 'config.released', data: { release: 1 } });
});

it('plans a large group in a thread, and lists its problems', async () => {
  const api = stage.http(platform.url);
  expect(await api.send('PUT', '/v1/sharding/visits', { shards: 5000 })).toMatchObject({ body: { created: true } });
  expect((await api.get('/v1/overview/problems')).body.problems).toEqual([
    { kind: 'shard-group', name: 'visits', text: '5000 shards are not served', isCritical: true },
  ]);
  expect((await api.send('POST', '/v1/sharding/visits/plan', { without: 'unknown' })).status).toBe(400);
  expect((await api.send('POST', '/v1/sharding/visits/workers', { id: 'w', ttlMs: 600_000 })).status).toBe(201);
  const orders = () => stage.client.exists('/sharding/visits/orders/w');
  await stage.until('the controller gives orders', orders, (stat) => stat !== undefined, 90_000);
  expect((await api.get('/v1/sharding/visits')).body).toMatchObject({ workers: [{ id: 'w' }], shortages: [] });
});

it('does not start beyond loopback without tokens, and says what to do', async () => {
  const { code, output } = await PlatformProcess.run({
    commandLine: ['platform'],
    environment: { CORRAL_PLATFORM_HTTP_ADDRESS: '0.0.0.0' },
  });
  expect(code).toBe(1);
  expect(output).toContain('platform.auth.tokenFile');
});

it('says which port is taken', async () => {
  const environment = { CORRAL_PLATFORM_HTTP_PORT: new URL(platform.url).port, CORRAL_PLATFORM_GRPC_PORT: '0' };
  const { code, output } = await PlatformProcess.run({
    commandLine: ['platform', '--server', stage.connect],
    environment,
  });
  expect(code).toBe(1);
  expect(output).toContain('is taken: another program listens there');
});

it('refuses a root for Spring among the znodes of others', async () => {
  const environment = { CORRAL_PLATFORM_SPRING_NAMESPACE: 'shop', CORRAL_PLATFORM_SPRING_ROOT: '/services/config' };
  const { code, output } = await PlatformProcess.run({ commandLine: ['platform'], environment });
  expect(code).toBe(1);
  expect(output).toContain('CORRAL_PLATFORM_SPRING_ROOT: "/services/config" would mix with /services');
});

it('shuts down gracefully with webhooks and threads', async () => {
  expect(await platform.stop()).toBe(0);
});
