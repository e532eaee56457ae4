import { once } from 'node:events';
import { createServer, get, type Server } from 'node:http';
import { type AddressInfo, connect, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { markOwnSocket } from '@corral/primitives';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { countCalls } from './call-counting.js';
import { countRequests } from './request-counting.js';

let server: Server;
let port: number;
let counted: string[];
let stop: () => void;

const counter = {
  countRequest: (outcome: unknown, _count?: number, name = '') =>
    void counted.push(`${name.replace(`127.0.0.1:${port}`, 'callee')} ${String(outcome)}`),
};
const countedAs = (prefix: string): string[] => counted.filter((each) => each.startsWith(prefix));

beforeEach(async () => {
  counted = [];
  server = createServer((request, response) => {
    const { allow, body, status } = Object.fromEntries(new URL(request.url!, 'http://callee').searchParams);
    response
      .writeHead(Number(status ?? 200), allow === undefined ? {} : { 'Access-Control-Allow-Origin': allow })
      .end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ({ port } = server.address() as AddressInfo);
  countRequests(server, counter, { timers: { nowMs: () => 0, setTimeout: () => undefined } });
  stop = countCalls(counter);
});

afterEach(() => {
  stop();
  server.close().closeAllConnections();
});

async function call(path: string, query: Record<string, string>, headers = {}): Promise<void> {
  const request = get(`http://127.0.0.1:${port}${path}?${String(new URLSearchParams(query))}`, {
    headers,
    agent: false,
  });
  await once(
    request.on('response', (response) => response.resume()),
    'close',
  );
}

it.each([
  ['200', 'served'],
  ['404', 'refused'],
  ['429', 'failed'],
  ['503', 'failed'],
])('counts a call of fetch and of node:http with the status %s as %s', async (status, outcome) => {
  await (await fetch(`http://127.0.0.1:${port}/?status=${status}`)).text();
  await call('/', { status });
  expect(countedAs('call')).toEqual([`call to callee ${outcome}`, `call to callee ${outcome}`]);
});

it('counts connections by whether they open, except those of Corral', async () => {
  for (const socket of [connect(port, '127.0.0.1'), markOwnSocket(connect(port, '127.0.0.1'))]) {
    if (socket.connecting) await once(socket, 'connect');
    socket.destroy();
  }
  await once(connectTls({ host: '127.0.0.1', port }), 'error');
  expect(countedAs('connection')).toEqual(['connection to callee served', 'connection to callee failed']);
});

it('leaves no listener on a socket that is given up before it opens, and used again', async () => {
  const socket = new Socket();
  for (let i = 0; i < 3; i += 1) await once(socket.connect(port, '127.0.0.1').destroy(), 'close');
  await once(socket.connect(port, '127.0.0.1'), 'connect');
  socket.destroy();
  expect(countedAs('connection')).toEqual(['connection to callee served']);
});

it.each([
  [{ data: { me: { errors: [] } } }, 'served'],
  [{ data: { save: { ok: false, errors: [{ message: 'too long' }] } } }, 'served'],
  [{ errors: [{ message: 'no such column' }], data: null }, 'failed'],
  [{ data: { orders: null }, errors: [{ message: 'no such column', path: ['orders'] }] }, 'failed'],
  [{ errors: [{ message: 'log in', extensions: { code: 'UNAUTHENTICATED' } }] }, 'refused'],
])('counts the GraphQL answer %j as %s', async (answer, outcome) => {
  await call('/api/graphql', { body: JSON.stringify(answer) });
  expect(countedAs('GraphQL')).toEqual([`GraphQL ${outcome}`]);
});

it.each([
  [{ allow: 'https://shop.example' }, ['CORS served']],
  [{ allow: '*' }, ['CORS served']],
  [{ allow: 'https://shop.example/' }, ['CORS refused']],
  [{}, ['CORS refused']],
])('counts a cross-origin answer with %j as %j', async (query, outcomes) => {
  await call('/', query, { origin: 'https://shop.example' });
  await call('/', query, { origin: `http://127.0.0.1:${port}` });
  expect(countedAs('CORS')).toEqual(outcomes);
});
