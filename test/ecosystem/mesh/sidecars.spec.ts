/** What real Envoys do with open connections, offered upgrades and contested ports. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type RequestOptions, type Server as HttpServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { DEFAULT_PORT_RANGE, RunningProgram, takeFreePorts } from '../../harness/index.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { SecureStage, type Sidecar } from './secure-stage.js';
import { needsMeshTools, tools } from './tools.js';

jest.setTimeout(180_000);

/** This wait is longer than the drain time of the sidecars. */
const DRAINED_MS = 7_000;

const stage = new SecureStage();
const freePort = async (): Promise<number> => (await takeFreePorts(DEFAULT_PORT_RANGE, 1))[0]!;

async function listen(server: Server, port = 0) {
  await once(server.listen(port, '127.0.0.1'), 'listening');
  stage.ends.push(() => server.close());
  return { address: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

function send(port: number, { headers, ...options }: RequestOptions = {}) {
  return request({ host: '127.0.0.1', port, agent: false, headers: { host: 'feed', ...headers }, ...options }).end();
}

async function statusOf(port: number, options?: RequestOptions): Promise<number | undefined> {
  const [response] = (await once(send(port, options), 'response')) as [IncomingMessage];
  return response.resume().statusCode;
}

/** `corral run --mesh` with a program that says when it starts. */
function runMesh(service: string, flags: readonly string[], program = 'setInterval(() => {}, 1000)'): RunningProgram {
  const [platform] = stage.platforms;
  const connection = ['--url', platform!.url, '--envoy', tools.envoy];
  const xds = flags.includes('--mesh-platform') ? [] : ['--mesh-platform', platform!.grpcAddress];
  const command = [process.execPath, '-e', `console.log('the program runs'); ${program}`];
  const line = ['run', '--mesh', '--service', service, ...connection, ...xds, ...flags, '--', ...command];
  const run = new RunningProgram('apps/cli/bin/corral.js', line, {});
  stage.ends.push(() => run.stop('SIGTERM'));
  return run;
}

const untilSaid = (run: RunningProgram, text: string): Promise<string> =>
  until(
    `the run says "${text}"`,
    async () => run.output,
    (output) => output.includes(text),
    60_000,
  );

describeWith('sidecars', [needsCorral, needsMeshTools], () => {
  let shop: Sidecar;
  let feed: Sidecar;
  let app: HttpServer;

  beforeAll(async () => {
    await stage.start();
    app = createServer({ keepAliveTimeout: 600_000 }, ({ url }, response) =>
      url === '/events' ? response.write('open') : response.end('ok'),
    );
    app.on('upgrade', (_request, socket) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n');
      socket.on('error', () => undefined).pipe(socket);
    });
    feed = await stage.serve('feed', 'feed', { app: await listen(app), flags: [] });
    shop = await stage.sidecar('shop', 'shop');
    await untilStatus(200);
  });

  afterAll(() => stage.stop());

  const untilStatus = (status: number, options?: RequestOptions) =>
    until(
      `shop gets ${status}`,
      () => statusOf(shop.listenPort, options),
      (seen) => seen === status,
    );

  it('ignore an offer of TLS, as servers do', async () => {
    const headers = { connection: 'Upgrade', upgrade: 'TLS/1.2' };
    expect(await statusOf(shop.listenPort, { headers })).toBe(200);
    expect(await statusOf(feed.inboundPort, { headers })).toBe(200);
  });

  it('close idle connections to their program, which a drain would wait for', async () => {
    const connections = promisify(app.getConnections.bind(app));
    expect(await statusOf(shop.listenPort)).toBe(200);
    expect(await connections()).toBeGreaterThan(0);
    await until('no connection is left', connections, (count) => count === 0, 10_000);
  });

  it('deny HEAD with GET, and no other method', async () => {
    await stage.publish({ services: { feed: { deny: [{ from: ['shop'], methods: ['GET'], paths: ['/export'] }] } } });
    await untilStatus(403, { path: '/export' });
    expect(await statusOf(shop.listenPort, { path: '/export', method: 'HEAD' })).toBe(403);
    expect(await statusOf(shop.listenPort, { path: '/export', method: 'POST' })).toBe(200);
  });

  it("end a denied caller's WebSocket and stream, and keep them while other services' rules change", async () => {
    const own = { feed: { allow: [{ from: ['shop'] }] } };
    await stage.publish({ services: own });
    await untilStatus(200, { path: '/export' });
    const headers = { connection: 'Upgrade', upgrade: 'websocket' };
    const [, socket] = (await once(send(shop.listenPort, { headers }), 'upgrade')) as [unknown, Socket];
    const [events] = (await once(send(shop.listenPort, { path: '/events' }), 'response')) as [IncomingMessage];
    for (const stream of [socket, events]) stream.on('error', () => undefined).resume();
    const closed = async (): Promise<boolean[]> => [socket.closed, events.closed];

    await stage.publish({ services: { ...own, other: { allow: [] } } });
    await delay(DRAINED_MS);
    expect(await closed()).toEqual([false, false]);
    await stage.publish({ services: { feed: { ...own.feed, deny: [{ from: ['shop'] }] } } });
    await until('both have ended', closed, (seen) => seen.every(Boolean), 30_000);
  });

  it('started by hand do not share an outbound port', async () => {
    const file = await stage.bootstrap('reports', 'reports', [
      '--identity',
      '--listen',
      `127.0.0.1:${shop.listenPort}`,
    ]);
    const second = stage.run(tools.envoy, ['-c', file, '--disable-hot-restart', '--concurrency', '1', '-l', 'warn']);
    const errors = async (): Promise<string> => second.errors;
    await until('the second cannot bind', errors, (text) => text.includes('Address already in use'), 30_000);
    await second.stop();
  });

  it('of two runs that start together do not either: one run ends with 125', async () => {
    const flags = ['--mesh-listen', `127.0.0.1:${await freePort()}`];
    const runs = ['a', 'b'].map((service) => runMesh(service, flags));
    await Promise.race(runs.map((run) => run.ended()));
    const [loser, winner] = runs[0]!.exitCode === 125 ? runs : runs.toReversed();
    expect([loser!.exitCode, loser!.output]).toEqual([125, expect.stringMatching(/is taken.*change --mesh-listen/)]);
    expect(loser!.output).not.toContain('the program runs');
    await untilSaid(winner!, 'the program runs');
    await winner!.stop('SIGTERM');
  });

  it('end the run if another program takes the port while Envoy waits for a platform', async () => {
    const [host, grpcPort] = stage.platforms[0]!.grpcAddress.split(':');
    const gate = createTcpServer();
    const [{ port: gatePort }, port] = [await listen(gate), await freePort()];
    const run = runMesh('late', ['--mesh-listen', `127.0.0.1:${port}`, '--mesh-platform', `127.0.0.1:${gatePort}`]);
    const forward = (socket: Socket): void => {
      const platform = connect(Number(grpcPort), host).on('error', () => socket.destroy());
      socket
        .on('error', () => platform.destroy())
        .pipe(platform)
        .pipe(socket);
    };
    const [waiting] = (await once(gate, 'connection')) as [Socket];
    await listen(createServer(), port);
    gate.on('connection', forward);
    forward(waiting);
    await run.ended();
    expect([run.exitCode, run.output]).toEqual([125, expect.stringContaining('another program listens there')]);
    expect(run.output).not.toContain('the program runs');
  });

  it.each([
    ['127.0.0.1', false],
    ['127.0.0.2', true],
  ])('refuse a program on 127.0.0.1 and %s, which is reachable around them: %s', async (address, isRefused) => {
    const [port, inbound, outbound] = [await freePort(), await freePort(), await freePort()];
    const flags = ['--address', '127.0.0.2', '--port', `${port}`, '--mesh-port', `${inbound}`];
    const hosts = JSON.stringify([...new Set(['127.0.0.1', address])]);
    const program = `for (const host of ${hosts}) http.createServer((_, response) => response.end()).listen(${port}, host)`;
    const run = runMesh('open', [...flags, '--mesh-listen', `127.0.0.1:${outbound}`], program);
    await untilSaid(run, 'the program runs');
    const refusal = 'is reachable around the sidecar';
    if (isRefused) expect((await run.ended()).code).not.toBe(0);
    else await delay(DRAINED_MS);
    expect(run.output.includes(refusal)).toBe(isRefused);
    await run.stop('SIGTERM');
  });
});
