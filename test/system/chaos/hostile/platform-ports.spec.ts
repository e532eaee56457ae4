/** One server, many attacks on the ports of its platform and its admin pages. The other tenants are served all the while. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { eventually, within } from '../support/eventually.js';
import { GuardedServer } from './guarded-server.js';
import { growthDuring } from './memory.js';
import { statusOf } from './raw-http.js';

const SHOP = '/v1/config/namespaces/shop/applications/app';
const BANK = '/v1/config/namespaces/bank/applications/app';
const JSON_TYPE = { 'Content-Type': 'application/json' };
const STREAMS_PER_CALLER = 20;

const DENIED = '  registry: { checks: { deniedNetworks: [127.0.9.0/24] } }\n';

const TOKENS = {
  shop: [{ role: 'writer', namespace: 'shop', services: 'shop-' }],
  clerk: [{ role: 'writer', namespace: 'shop' }],
  bank: [{ role: 'admin', namespace: 'bank', services: 'bank-' }],
};

describe('attacks on the ports of a platform', () => {
  let server: GuardedServer;

  beforeAll(async () => {
    server = await GuardedServer.start(
      TOKENS,
      // A thousand unread answers take a second of CPU in one piece, which is ten seconds on busy cores.
      `  sessionTimeoutMs: 30000\n  limits: { streamsMax: 50, streamsPerCallerMax: ${STREAMS_PER_CALLER} }\n${DENIED}`,
    );
    const changes = [{ name: 'large', format: 'text', content: 'x'.repeat(900_000) }];
    expect((await server.http('bank').send('POST', `${BANK}/releases`, { changes })).status).toBe(201);
  });

  afterAll(() => server?.stop());

  const expectBankServed = async (): Promise<void> => {
    const isServed = async () => (await server.http('bank').get(`${BANK}/status`)).status === 200;
    await eventually('the bank is served', isServed, 30_000);
  };

  it('a web page reaches neither port under a name of its own, nor writes under the right one', async () => {
    const Authorization = 'Bearer token-of-shop';
    const { url } = server.process;
    const release = JSON.stringify({ changes: [{ name: 'a', format: 'yaml', content: 'x: 1' }] });
    const publish = (headers: object) =>
      statusOf(`${url}${SHOP}/releases`, 'POST', { ...JSON_TYPE, Authorization, ...headers }, release);
    expect(await publish({ Host: 'evil.example' })).toBe(421);
    expect(await publish({ Origin: 'http://evil.example' })).toBe(403);
    expect(await publish({ 'Sec-Fetch-Site': 'cross-site' })).toBe(403);
    expect(await publish({ Origin: url, 'Sec-Fetch-Site': 'same-origin' })).toBe(201);
    const reset = `${server.adminUrl}/commands/stat_reset`;
    expect(await statusOf(reset, 'GET', {})).toBe(405);
    expect(await statusOf(reset, 'POST', { Host: 'evil.example' })).toBe(421);
    expect(await statusOf(reset, 'POST', { Origin: 'http://evil.example' })).toBe(403);
    expect(await statusOf(reset, 'POST', {})).toBe(200);
  });

  it('100 idle connections do not close the admin port', async () => {
    const { hostname: host, port } = new URL(server.adminUrl);
    const idle: Socket[] = [];
    for (let i = 0; i < 120; i += 1) {
      const socket = connect({ host, port: Number(port) }).on('error', () => undefined);
      await new Promise((resolve) => socket.once('connect', resolve));
      idle.push(socket);
    }
    expect(await within(statusOf(`${server.adminUrl}/health/ready`, 'GET', {}), 20_000)).toBe(200);
    for (const socket of idle) socket.destroy();
  });

  it('silent streams take no slots without a token, few with one, and those for 5 seconds', async () => {
    const stranger = server.grpc('registry');
    const refused = Array.from({ length: 200 }, () => stranger.duplex('Register').failure());
    for (const error of await Promise.all(refused)) expect(error).toMatchObject({ code: 16 });
    const tenant = server.grpc('registry', 'shop');
    const silent = Array.from({ length: 2 * STREAMS_PER_CALLER }, () => tenant.duplex('Register').failure());
    const watch = server.grpc('config', 'bank').open('Watch', { target: { namespace: 'bank', application: 'app' } });
    expect(await within(watch.next(), 20_000)).toBeDefined();
    watch.cancel();
    const codes = (await Promise.all(silent)).map((error) => (error as { code: number }).code);
    expect(codes.filter((code) => code === 8)).toHaveLength(STREAMS_PER_CALLER);
    expect(codes.filter((code) => code === 3)).toHaveLength(STREAMS_PER_CALLER);
    stranger.close();
    tenant.close();
  });

  it('answers that are not read do not fill the memory, over HTTP and gRPC', async () => {
    const { hostname, port } = new URL(server.process.url);
    const request = `GET ${BANK}/documents/large HTTP/1.1\r\nHost: ${hostname}\r\nAuthorization: Bearer token-of-bank\r\n\r\n`;
    const sockets: Socket[] = [];
    const overHttp = await growthDuring(server.process.pid, async () => {
      for (let i = 0; i < 15; i += 1) {
        const socket = connect({ host: hostname, port: Number(port) }).on('error', () => undefined);
        socket.pause();
        socket.write(request.repeat(30));
        sockets.push(socket);
      }
      for (let i = 0; i < 10; i += 1) await expectBankServed();
    });
    for (const socket of sockets) socket.destroy();
    expect(overHttp).toBeLessThan(200);
    const sessions = Array.from({ length: 10 }, () => connectHttp2(`http://${server.process.grpcAddress}`));
    const headers = {
      ':method': 'POST',
      ':path': '/corral.config.v1.Config/Get',
      'content-type': 'application/grpc',
      te: 'trailers',
      authorization: 'Bearer token-of-bank',
    };
    const target = Buffer.from('\n\x04bank\x12\x03app', 'latin1');
    const overGrpc = await growthDuring(server.process.pid, async () => {
      // The callers share one answer, so the platform need not close any of them.
      const answered: Promise<unknown>[] = [];
      for (const session of sessions) {
        session.on('error', () => undefined);
        for (let i = 0; i < 100; i += 1) {
          const call = session.request(headers).on('error', () => undefined);
          call.end(Buffer.concat([Buffer.from([0, 0, 0, 0, target.length]), target]));
          answered.push(new Promise((resolve) => call.once('response', resolve).once('close', resolve)));
        }
      }
      await Promise.all(answered);
      for (let i = 0; i < 10; i += 1) await expectBankServed();
    });
    for (const session of sessions) session.destroy();
    expect(overGrpc).toBeLessThan(700);
  });

  it('guessed tokens are limited per address, and valid ones accepted all the same', async () => {
    const guesses = await Promise.all(
      Array.from({ length: 40 }, (_, guess) => server.http(`guess-${guess}`).get(`${SHOP}/status`)),
    );
    expect(new Set(guesses.map(({ status }) => status))).toEqual(new Set([401, 429]));
    await expectBankServed();
  });

  it('health checks do not reach a denied network, nor the ports of the platform', async () => {
    let connections = 0;
    const listener = createServer((socket) => {
      connections += 1;
      socket.destroy();
    }).listen(0, '0.0.0.0');
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    const check = { kind: 'tcp', intervalMs: 500, timeoutMs: 20_000, rise: 1, fall: 1 };
    const healthOf = async (address: string, at: number): Promise<string> => {
      const instances = '/v1/registry/services/shop-probe/instances';
      const id = `${address}:${at}`;
      await server.http('shop').send('POST', instances, { id, address, port: at, check });
      let health = 'unknown';
      await eventually('the instance is checked', async () => {
        ({ health } = (await server.http('shop').get(`${instances}/${id}`)).body as { health: string });
        return health !== 'unknown';
      });
      return health;
    };
    expect(await healthOf('127.0.9.9', port)).toBe('failing');
    expect(await healthOf('127.0.0.1', Number(new URL(server.process.url).port))).toBe('failing');
    expect(connections).toBe(0);
    expect(await healthOf('127.0.0.1', port)).toBe('passing');
    listener.close();
  });

  it('a stream with the lease of another service does not keep it alive', async () => {
    const services = '/v1/registry/services';
    const instance = { id: 'one', address: '127.0.0.1', port: 9, ttlMs: 2_000 };
    const { body } = await server.http('shop').send('POST', `${services}/shop-web/instances`, instance);
    const bank = server.grpc('registry', 'bank');
    await eventually('the instance has left', async () => {
      const stream = bank.duplex('Register');
      stream.write({ instance: { service: 'bank-web', address: '127.0.0.1', port: 9 }, leaseId: body.leaseId });
      await Promise.race([stream.failure(), stream.next()]);
      stream.cancel();
      return (await server.http('shop').get(`${services}/shop-web/instances`)).body.instances.length === 0;
    });
    bank.close();
  });

  it('a subscriber acknowledges only for itself', async () => {
    const stream = await server.http('shop').events(`${SHOP}/watch?acknowledge=true&instance=shop-1`);
    const { id: revision } = (await stream.next())!;
    const acknowledge = (name: string) =>
      server.http(name).send('POST', `${SHOP}/subscribers/shop-1/acknowledgement`, { revision });
    expect((await acknowledge('clerk')).status).toBe(403);
    expect(
      (await server.http('clerk').get(`${SHOP}/effective?acknowledge=true&instance=shop-1&index=0.0`)).status,
    ).toBe(403);
    expect((await acknowledge('shop')).status).toBe(204);
    stream.close();
  });

  it('a rollback changes schemas only for a caller that may change them', async () => {
    const api = server.http('shop');
    const [{ release }] = (await api.get(`${SHOP}/releases`)).body.releases;
    expect((await api.send('POST', `${SHOP}/releases/${release}/rollback`, { withSchemas: true })).status).toBe(403);
  });

  it('a schema with a slow pattern does not stop other tenants', async () => {
    const schema = { properties: { a: { type: 'string', pattern: '^(a+)+$' } } };
    expect((await server.http('bank').send('PUT', `${BANK}/schemas/slow`, { schema })).status).toBe(200);
    const changes = [{ name: 'slow', format: 'yaml', content: `a: ${'a'.repeat(40)}!` }];
    const headers = { ...JSON_TYPE, Authorization: 'Bearer token-of-bank' };
    // Without a time limit of its own: the check has one of processor time, which a busy machine takes long to grant.
    let status: number | undefined;
    const slow = statusOf(`${server.process.url}${BANK}/releases`, 'POST', headers, JSON.stringify({ changes }));
    void slow.then((answer) => (status = answer));
    let served = 0;
    while (status === undefined) served += Number((await server.http('shop').get(`${SHOP}/status`)).status === 200);
    expect(status).toBe(422);
    expect(served).toBeGreaterThan(20);
    expect(server.process.output).not.toContain('connection to the ensemble: lost');
  }, 120_000);

  it('refusals and writes are in the audit log, with the caller and its address', async () => {
    await server.http('shop').get(`${BANK}/status`);
    await server.http('unknown').send('POST', `${SHOP}/releases`, {});
    const grpc = server.grpc('registry');
    await expect(grpc.call('List', { service: 'shop-web' })).rejects.toMatchObject({ code: 16 });
    grpc.close();
    const address = '127.0.0.1';
    const expected = [
      { port: 'http', principals: ['token:shop'], address, path: `${BANK}/status`, error: 'forbidden' },
      { port: 'http', principals: [], address, path: `${SHOP}/releases`, error: 'unauthenticated' },
      { port: 'http', principals: ['token:bank'], address, path: `${BANK}/releases`, result: 'success' },
      { port: 'grpc', principals: [], address, operation: 'registry.List', error: 'unauthenticated' },
    ];
    const isThere = (events: object[], event: object): boolean =>
      events.some((each) =>
        Object.entries(event).every(([key, value]) => isDeepStrictEqual(each[key as never], value)),
      );
    await eventually('all events are written', async () => {
      const events = await server.auditEvents();
      return expected.every((event) => isThere(events, event));
    });
  });

  it('stray znodes below the root of the configuration do no harm', async () => {
    const client = new Client(`127.0.0.1:${server.process.clientPort}`);
    for (const path of [
      '/corral/config/stray',
      '/corral/config/shop/stray/x',
      '/corral/config/_stray',
      '/services/s t',
    ])
      await client.ensurePath(path);
    await client.close();
    const changes = [{ name: 'a', format: 'yaml', content: 'x: 2' }];
    expect((await server.http('shop').send('POST', `${SHOP}/releases`, { changes })).status).toBe(201);
    expect((await server.http('bank').get('/v1/config/namespaces')).body).toEqual({ namespaces: ['bank'] });
    expect(server.process.output).not.toMatch(/a bug failed|ERROR/);
  });
});
