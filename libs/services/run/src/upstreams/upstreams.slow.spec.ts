import { FailoverGroup } from '@corral/failover';
import { newProcessIdentity } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { openPorts } from '@corral/sdk/internal';
import { TestCorral } from '@corral/sdk/testing';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import net, { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Link } from './instance-links.js';
import type { Route } from './route.js';
import { tunnel } from './tunnel.js';
import { Upstreams } from './upstreams.js';

const CHUNKED = 'Transfer-Encoding: chunked\r\n';
const OK_IN_CHUNKS = '2\r\nok\r\n0\r\n\r\n';

let corral: TestCorral;
let upstreams: Upstreams;
let ends: (() => unknown)[];

beforeEach(async () => {
  corral = new TestCorral();
  const silent = () => undefined;
  upstreams = new Upstreams(await openPorts({ client: corral.client }, newProcessIdentity({}), silent), silent);
  ends = [];
});

afterEach(async () => {
  for (const end of ends) await end();
  await upstreams.close(0);
  await corral.close();
});

async function listen(server: net.Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  server.on('connection', (socket: net.Socket) => ends.push(() => socket.destroy()));
  ends.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

async function unusedPort(): Promise<number> {
  const server = net.createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

/** Registers the servers as instances, and returns the port of their upstream. `undefined` is an instance that refuses connections. */
async function upstreamOf(...servers: (net.Server | undefined)[]): Promise<number> {
  for (const [i, server] of servers.entries())
    await corral.addInstance({
      service: 'pricing',
      id: `p${i}`,
      address: '127.0.0.1',
      port: await (server ? listen(server) : unusedPort()),
    });
  const port = await unusedPort();
  await upstreams.add({ name: 'pricing', isActive: false, port });
  return port;
}

const echo = (name: string) =>
  http.createServer(
    (request, response) =>
      void text(request).then((body) => response.end(`${name} ${request.method} ${request.url} ${body.length}`)),
  );

function open(port: number, options: http.RequestOptions = {}) {
  const request = http.request({ host: '127.0.0.1', port, agent: false, ...options });
  return { request, answered: once(request, 'response').then(([response]) => response as http.IncomingMessage) };
}

async function call(port: number, options: http.RequestOptions = {}, body?: string): Promise<string> {
  const { answered, request } = open(port, options);
  request.end(body);
  const response = await answered;
  return `${response.statusCode} ${await text(response)}`;
}

describe('an HTTP request through an upstream', () => {
  it('goes to any instance, also on a connection that was opened ahead and is kept', async () => {
    const port = await upstreamOf(echo('a'), echo('b'));
    const early = net.connect(port, '127.0.0.1');
    await sleep(200);
    const agent = Object.assign(new http.Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => early });
    // Any three calls contain a whole round.
    const answers = [
      await call(port, { agent, path: '/x/../%2F?q' }),
      await call(port, { agent, path: '/x/../%2F?q' }),
      await call(port, { agent, path: '/x/../%2F?q' }),
    ];
    expect([...new Set(answers)].sort()).toEqual(['200 a GET /x/../%2F?q 0', '200 b GET /x/../%2F?q 0']);
  });

  it('takes its whole body to another instance if one refuses the connection', async () => {
    const port = await upstreamOf(undefined, echo('b'));
    for (const length of [5, 5, 3_000_000, 3_000_000])
      expect(await call(port, { method: 'POST' }, 'x'.repeat(length))).toBe(`200 b POST / ${length}`);
  });

  it('is not repeated once an instance may have acted on it', async () => {
    let count = 0;
    const crash = () => http.createServer(({ socket }) => ((count += 1), socket.destroy()));
    const port = await upstreamOf(crash(), crash());
    expect(await call(port, { method: 'POST' }, 'order')).toMatch(/^502 corral run: /);
    expect(count).toBe(1);
  });

  it('is repeated only once if its handler ends each of the kept connections', async () => {
    let count = 0;
    const waiting: http.ServerResponse[] = [];
    const port = await upstreamOf(
      http.createServer(({ method, socket }, response) => {
        if (method === 'DELETE') return void ((count += 1), socket.destroy());
        if (waiting.push(response) === 5) for (const each of waiting) each.end();
      }),
    );
    await Promise.all([1, 2, 3, 4, 5].map(() => call(port)));
    expect([await call(port, { method: 'DELETE' }), count]).toEqual([expect.stringMatching(/^502/), 2]);
  });

  it('does not meet the silent close of a server such as uWSGI, which may work on after its answer', async () => {
    const workMs = [20, 20, 20, 900, 900, 900, 900, 20];
    const port = await upstreamOf(
      net.createServer((socket) =>
        socket.on('error', String).once('data', () => {
          socket.write('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok');
          setTimeout(() => socket.end(), workMs.shift());
        }),
      ),
    );
    for (const pauseMs of [0, 0, 0, 50, 200, 200, 200, 200]) {
      await sleep(pauseMs);
      expect(await call(port, { method: 'POST' }, '{}')).toBe('200 ok');
    }
  });

  it.each([
    ['a HEAD with a body, as gunicorn does', 'HEAD', 'Content-Length: 2\r\n\r\nok', ''],
    ['a HEAD with a body that comes late', 'HEAD', 'Content-Length: 2\r\n\r\n', 'ok'],
    ['with more than its length', 'GET', 'Content-Length: 1\r\n\r\nok', ''],
  ])('succeeds after the instance has answered %s', async (_name, method, first, late) => {
    let count = 0;
    const port = await upstreamOf(
      net.createServer((socket) => {
        let surplus = '';
        socket.on('error', String).on('data', () => {
          socket.write(`${surplus}HTTP/1.1 200 OK\r\n${count === 1 ? first : 'Content-Length: 4\r\n\r\nnext'}`);
          surplus = count++ === 1 ? late : '';
        });
      }),
    );
    await call(port);
    expect(await call(port, { method })).toMatch(/^200 /);
    expect(await call(port, { method: 'POST' })).toBe('200 next');
  });

  it.each([
    ['repeats its encoding, as Tomcat does', `${CHUNKED}${CHUNKED}\r\n${OK_IN_CHUNKS}`, /^200 ok$/],
    ['repeats its length', 'Content-Length: 2\r\ncontent-length: 2\r\n\r\nok', /^200 ok$/],
    ['has a length beside its chunks', `Content-Length: 9\r\n${CHUNKED}\r\n${OK_IN_CHUNKS}`, /^200 ok$/],
    ['has two lengths', 'Content-Length: 1\r\nContent-Length: 2\r\n\r\nok', /^502 /],
    ['has two encodings', `Transfer-Encoding: gzip\r\n${CHUNKED}\r\n${OK_IN_CHUNKS}`, /^502 /],
  ])('gets one framing or an error if the answer %s', async (_name, rest, outcome) => {
    const server = net.createServer((socket) => socket.once('data', () => socket.end(`HTTP/1.1 200 OK\r\n${rest}`)));
    expect(await call(await upstreamOf(server))).toMatch(outcome);
  });

  it.each([false, true])('has TCP keep-alive and no delay on its way to the instance, with TLS: %s', async (isTls) => {
    const port = await listen(net.createServer());
    const spies = [jest.spyOn(net.Socket.prototype, 'setKeepAlive'), jest.spyOn(net.Socket.prototype, 'setNoDelay')];
    ends.push(() => jest.restoreAllMocks());
    new Link({ host: '127.0.0.1', port, isTls, id: undefined }).socket.destroy();
    expect(spies.map(({ mock }) => mock.calls)).toEqual([[[true, 30_000]], [[true]]]);
  });

  it('keeps the bytes of header values', async () => {
    const answer =
      'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Disposition: attachment; filename="Ü.csv"\r\n\r\nok';
    const port = await upstreamOf(
      net.createServer((socket) => socket.once('data', () => socket.end(answer, 'latin1'))),
    );
    const { answered, request } = open(port);
    request.end();
    const response = await answered;
    expect([response.headers['content-disposition'], await text(response)]).toEqual([
      'attachment; filename="Ü.csv"',
      'ok',
    ]);
  });

  it('gets a status of 503 with the reason if there is no instance', async () => {
    expect(await call(await upstreamOf())).toMatch(/^503 corral run: .*pricing/);
  });

  it('gets no status if it asks for events, because an EventSource would give up', async () => {
    const asked = call(await upstreamOf(), { headers: { Accept: 'text/event-stream' } });
    await expect(asked).rejects.toMatchObject({ code: 'ECONNRESET' });
  });

  it('streams both bodies, keeps repeated headers, and ends at the instance when the program leaves', async () => {
    const server = http.createServer((request, response) =>
      request.pipe(response.writeHead(200, { 'Set-Cookie': ['a=1', 'b=2'] })),
    );
    const arrived = once(server, 'request');
    const { answered, request } = open(await upstreamOf(server), { method: 'POST' });
    request.write('first');
    const response = await answered;
    expect([String(await once(response, 'data')), response.headers['set-cookie']]).toEqual(['first', ['a=1', 'b=2']]);
    const [, served] = (await arrived) as [unknown, http.ServerResponse];
    response.on('error', () => undefined).destroy();
    await once(served, 'close');
  });

  it('breaks off if the answer does', async () => {
    const server = http.createServer((_request, response) => response.write('half', () => response.destroy()));
    await expect(call(await upstreamOf(server))).rejects.toThrow();
  });

  it.each([
    ["HTTP/2, as Java's client", { Connection: 'Upgrade, HTTP2-Settings', Upgrade: 'h2c', 'HTTP2-Settings': 'AA' }],
    ["TLS, as Apache's client", { Connection: 'Upgrade', Upgrade: 'TLS/1.2' }],
  ])('ignores an offer of %s makes it', async (_name, headers) => {
    const port = await upstreamOf(echo('a'), echo('b'));
    const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
    const options = { agent, method: 'POST', headers: { ...headers, 'Transfer-Encoding': 'chunked' } };
    expect([await call(port, options, 'tea'), await call(port, options, 'tea')].sort()).toEqual([
      '200 a POST / 3',
      '200 b POST / 3',
    ]);
  });

  it.each<[string, (socket: net.Socket) => unknown]>([
    ['keeps', (socket) => socket.pause()],
    ['closes', (socket) => socket.destroy()],
  ])('gets the refusal of an instance that does not read the upload, and %s the connection', async (_name, end) => {
    const refusal = 'HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n';
    const port = await upstreamOf(
      net.createServer((socket) => socket.once('data', () => (socket.write(refusal), end(socket)))),
    );
    const body = Buffer.alloc(20_000_000);
    for (let i = 0; i < 5; i += 1) {
      const client = net.connect(port, '127.0.0.1');
      client.write(`POST / HTTP/1.1\r\nHost: pricing\r\nContent-Length: ${body.length}\r\n\r\n`);
      // Python's clients read the answer only when they have sent the whole body.
      await new Promise((resolve) => client.write(body, resolve));
      expect(String(await once(client, 'data'))).toMatch(/^HTTP\/1.1 413 /);
      client.destroy();
    }
  });

  it.each<[string, (response: http.ServerResponse) => unknown]>([
    ['with a length', (response) => response.end('ok')],
    ['in chunks', (response) => (response.write('ok'), response.end())],
    ['without a body', (response) => response.end()],
    ['by naming where its result will be', (response) => response.writeHead(303).end()],
  ])('delivers the whole upload to an instance that has accepted it early, %s', async (_name, answer) => {
    let received!: Promise<string>;
    const port = await upstreamOf(
      http.createServer((request, response) => {
        received = text(request);
        response.statusCode = 202;
        answer(response);
      }),
    );
    const body = Buffer.alloc(20_000_000, 'x');
    const client = net.connect(port, '127.0.0.1');
    client.write(`POST / HTTP/1.1\r\nHost: pricing\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n`);
    await new Promise((resolve) => client.write(body, resolve));
    expect(await text(client)).toMatch(/^HTTP\/1.1 (202|303) /);
    expect(await Promise.race([received.then(({ length }) => length), sleep(10_000, 'cut', { ref: false })])).toBe(
      body.length,
    );
  });

  it.each([5, 5_000_000])('follows the active of a group after a status of 421, with its %d bytes', async (length) => {
    const stopFirst = new AbortController();
    const former = http.createServer((_request, response) => (response.writeHead(421).end(), stopFirst.abort()));
    const stopSecond = new AbortController();
    for (const [id, server, { signal }] of [
      ['a', former, stopFirst],
      ['b', echo('b'), stopSecond],
    ] as const) {
      const group = new FailoverGroup(corral.client, 'orders', { id, address: `127.0.0.1:${await listen(server)}` });
      const running = group
        .run((term) => once(term.signal, 'abort').then(() => undefined), { signal })
        .catch(() => undefined);
      ends.push(() => (stopSecond.abort(), running));
      await corral.settle();
    }
    const port = await unusedPort();
    await upstreams.add({ name: 'orders', isActive: true, port });
    const { answered, request } = open(port, { method: 'POST' });
    request.write('x');
    await once(stopFirst.signal, 'abort');
    await sleep(10);
    request.end('x'.repeat(length - 1));
    expect(await text(await answered)).toBe(`b POST / ${length}`);
    expect(stopFirst.signal.aborted).toBe(true);
  });

  it('ends with the term of the active if it is a GET of an event stream, and otherwise finishes', async () => {
    const served = new Map<string | undefined, http.ServerResponse>();
    const former = http.createServer(({ url }, response) => {
      served.set(url, response);
      response.setHeader('Content-Type', url === '/file' ? 'text/csv' : 'text/event-stream; charset=utf-8');
      if (url !== '/late' && url !== '/silent') response.write('first ');
    });
    const stops: (() => Promise<unknown>)[] = [];
    for (const server of [former, echo('b')]) {
      const [address, stop] = [`127.0.0.1:${await listen(server)}`, new AbortController()];
      const running = new FailoverGroup(corral.client, 'orders', { id: `n${stops.length}`, address })
        .run((term) => once(term.signal, 'abort').then(() => undefined), { signal: stop.signal })
        .catch(() => undefined);
      stops.push(() => (stop.abort(), running));
      await corral.settle();
    }
    ends.push(...stops);
    const port = await unusedPort();
    await upstreams.add({ name: 'orders', isActive: true, port });
    const outcomeOf = (method: string, path: string) => call(port, { method, path }).catch(() => 'ended');
    const [events, late] = [outcomeOf('GET', '/events'), outcomeOf('GET', '/late')];
    const others = [outcomeOf('GET', '/file'), outcomeOf('POST', '/completion')];
    const silent = call(port, { path: '/silent', headers: { Accept: 'text/event-stream' } }).catch(() => 'ended');
    while (served.size < 5) await once(former, 'request');
    await stops[0]!();
    expect([await events, await silent]).toEqual(['ended', 'ended']);
    served.get('/late')!.write('first ');
    expect(await late).toBe('ended');
    for (const response of served.values()) response.end('last');
    expect(await Promise.all(others)).toEqual(['200 first last', '200 first last']);
  }, 10_000);
});

it.each([
  ['an HTTP request', 'GET / HTTP/1.1\r\nHost: pricing\r\n\r\n'],
  ['another protocol', '\0hello'],
])('an instance that hangs is ejected although the program ends %s on a timer of its own', async (_name, request) => {
  let hungCount = 0;
  let isOver = (): void => undefined;
  const hanging = net.createServer({ allowHalfOpen: true }, (socket) =>
    socket.once('data', () => ((hungCount += 1), isOver())),
  );
  const well = net.createServer((socket) =>
    socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n')),
  );
  const port = await upstreamOf(hanging, well);
  for (let i = 0; i < 40; i += 1) {
    const client = net.connect(port, '127.0.0.1');
    client.write(request);
    await new Promise<void>((resolve) => client.once('data', (isOver = () => resolve())));
    // A client that closes right behind its data has sent a one-way message.
    if (client.bytesRead === 0) await sleep(100);
    client.destroy();
    await sleep(5);
  }
  expect(hungCount).toBeLessThan(10);
});

describe('the ejection of a TCP instance', () => {
  type Peer = (socket: net.Socket) => unknown;
  const answers: Peer = (socket) => socket.on('data', (data) => String(data) === 'ping' && socket.write('pong'));
  const resets: Peer = (socket) => socket.on('data', () => socket.resetAndDestroy());
  const greets: Peer = (socket) => socket.resume().write('220 hello');
  const hangs: Peer = () => undefined;
  const asks: Peer = (socket) =>
    new Promise((resolve) => socket.on('data', resolve).on('close', resolve).write('ping'));
  const tells: Peer = (socket) => once(socket.resume().end('log line'), 'close');
  const waits: Peer = (socket) => Promise.race([once(socket, 'data'), sleep(200)]);
  const checks: Peer = (socket) => once(socket, 'connect').then(() => sleep(70));
  const greetsLate: Peer = (socket) => sleep(40).then(() => greets(socket));

  it.each<[string, Peer, Peer, Peer[], boolean]>([
    ['follows resets', resets, answers, [asks], true],
    ['follows missing greetings', hangs, greets, [waits], true],
    ['does not follow resets at every instance', resets, resets, [asks], false],
    ['does not follow one-way messages', answers, answers, [tells, asks], false],
    ['does not follow idle connections', answers, answers, [waits, asks], false],
    ['does not follow health checks that leave before the greeting', greetsLate, greetsLate, [checks, waits], false],
  ])('%s', async (_name, first, second, clients, isEjected) => {
    const order: number[] = [];
    const port = await upstreamOf(
      ...[first, second].map((serve, i) =>
        net.createServer((socket) => (order.push(i), void serve(socket.on('error', () => undefined)))),
      ),
    );
    for (let i = 0; i < 22; i += 1) {
      const client = net.connect(port, '127.0.0.1').on('error', () => undefined);
      await clients[i % clients.length]!(client);
      client.destroy();
      await sleep(5);
    }
    expect([...new Set(order.slice(-4))].sort()).toEqual(isEjected ? [1] : [0, 1]);
  });
});

describe('another protocol through an upstream', () => {
  it('may begin as an upgrade, as a WebSocket does', async () => {
    const server = http.createServer().on('upgrade', (_request, socket: net.Socket) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
      socket.pipe(socket);
    });
    const port = await upstreamOf(undefined, server);
    const request = http.get({ host: '127.0.0.1', port, headers: { Connection: 'Upgrade', Upgrade: 'websocket' } });
    const [, socket] = (await once(request, 'upgrade')) as [unknown, net.Socket];
    expect(await text(socket.end('ping'))).toBe('ping');
  });

  it('may be HTTP/2, as gRPC is', async () => {
    const port = await upstreamOf(
      undefined,
      http2.createServer((_request, response) => response.end('tea')),
    );
    const session = http2.connect(`http://127.0.0.1:${port}`);
    expect(await text(session.request())).toBe('tea');
    session.destroy();
  });

  async function register(id: string, server: net.Server) {
    return new Registry(corral.client).register({
      service: 'pricing',
      id,
      address: '127.0.0.1',
      port: await listen(server),
    });
  }
  const openCalls = async () => (await new Registry(corral.client).callers('pricing')).callers[0]?.callsInFlight;

  it('counts as a call, and is closed after its answer when its instance drains', async () => {
    const server = net.createServer((socket) =>
      socket.on('data', (data) => setTimeout(() => socket.write(data), Number(data))),
    );
    const registration = await register('a', server);
    const client = net.connect(await upstreamOf(), '127.0.0.1');
    client.write('0');
    await once(client, 'data');
    await sleep(600);
    expect(await openCalls()).toBe(1);
    client.write('1000');
    await registration.update({ status: 'DRAINING' });
    expect(await text(client)).toBe('1000');
    await sleep(50);
    expect(await openCalls()).toBe(0);
  });

  it('is cut only when a slow call has had the whole time of a shutdown', () => {
    jest.useFakeTimers();
    ends.push(() => jest.useRealTimers());
    const [client, server] = [new net.Socket(), new net.Socket()];
    const route: Partial<Route> = { hold: (_target, _signal, onDrain) => onDrain() };
    const target = { host: '127.0.0.1', port: 1, isTls: false, id: 'a' };
    tunnel(client, server, target, { clock: HostClock.system, route: route as Route, isHttp2: true });
    jest.advanceTimersByTime(24_000);
    expect(client.destroyed).toBe(false);
    jest.advanceTimersByTime(1000);
    expect(client.destroyed).toBe(true);
  });

  it('is told to go away if it is HTTP/2, and finishes its streams', async () => {
    const server = http2.createServer();
    const registration = await register('a', server);
    const session = http2.connect(`http://127.0.0.1:${await upstreamOf()}`);
    const answered = text(session.request());
    const [, response] = (await once(server, 'request')) as [unknown, http2.Http2ServerResponse];
    response.write('x'.repeat(100_000));
    await Promise.all([once(session, 'goaway'), registration.update({ status: 'DRAINING' })]);
    response.end('!');
    expect(await answered).toHaveLength(100_001);
  });

  it('may have a server that speaks first, and answers after the client has closed its side', async () => {
    const server = net.createServer({ allowHalfOpen: true }, (socket) => {
      let heard = '';
      socket.on('data', (chunk) => (heard += String(chunk))).on('end', () => socket.end(`got ${heard}`));
      socket.write('hello');
    });
    const socket = net.connect({ port: await upstreamOf(server), host: '127.0.0.1', allowHalfOpen: true });
    expect(String(await once(socket, 'data'))).toBe('hello');
    expect(await text(socket.end('GET /looks-like-http'))).toBe('got GET /looks-like-http');
  });
});
