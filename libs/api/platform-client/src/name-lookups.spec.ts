import { afterEach, expect, it, jest } from '@jest/globals';
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { PlatformClient } from './platform-client.js';

const closers: (() => unknown)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
  jest.restoreAllMocks();
});

/** Starts a platform whose name has these addresses, and whose lookups end when `answer` is called. */
async function platform(listener: RequestListener, addresses: string[], onLookup: (answer: () => void) => void) {
  const server: Server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const found = addresses.map((address) => ({ address, family: 4 }));
  jest
    .spyOn(dns, 'lookup')
    .mockImplementation(((_name: string, _options: object, done: (...args: unknown[]) => void) =>
      onLookup(() => done(null, found))) as never);
  const client = new PlatformClient({ urls: [`http://corral.test:${(server.address() as AddressInfo).port}`] });
  closers.push(
    () => client.close(),
    () => server.close(),
  );
  return client;
}

const ok: RequestListener = (_request, response) =>
  response.writeHead(200, { 'content-type': 'application/json', connection: 'close' }).end('{"namespaces":[]}');

it('waits for a first lookup beyond the timeout, and for no later one', async () => {
  let count = 0;
  const client = await platform(ok, ['127.0.0.1'], (answer) => (count += 1) === 1 && setTimeout(answer, 1200));
  for (const timeoutMs of [1000, 20_000, 20_000])
    expect(await client.request('get', '/v1/config/namespaces', { timeoutMs })).toEqual({ namespaces: [] });
  expect(count).toBe(2);
});

it('goes on to the next address of a name if a platform is too old', async () => {
  const ports: unknown[] = [];
  const listener: RequestListener = (request, response) => {
    if (ports.push(request.socket.remotePort) > 1) return ok(request, response);
    response.writeHead(404, { 'content-type': 'application/problem+json', 'x-corral-version': '0.3.0' });
    response.end('{"type":"urn:corral:problem:not-found"}');
  };
  // Some systems have only one loopback address, so the second platform is a second connection.
  const client = await platform(listener, ['127.0.0.1', '127.0.0.1'], (answer) => setImmediate(answer));
  expect(await client.request('get', '/v1/config/namespaces', {})).toEqual({ namespaces: [] });
  expect(new Set(ports).size).toBe(2);
});
