import { once } from 'node:events';
import { createServer, type OutgoingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from '@jest/globals';
import { PlatformClient } from './platform-client.js';

type Answer = readonly [status: number, headers: OutgoingHttpHeaders, body: string];

const problem = (kind: string, reason?: string, headers = {}): Answer => [
  404,
  { 'content-type': 'application/problem+json', ...headers },
  JSON.stringify({ type: `urn:corral:problem:${kind}`, detail: kind, reason }),
];
const stream = (headers = {}): Answer => [200, { 'content-type': 'text/event-stream', ...headers }, 'data: {}\n\n'];
const page = (status: number): Answer => [status, { 'content-type': 'text/html' }, '<h1>nginx</h1>'];

const ends: (() => void)[] = [];

afterEach(() => ends.splice(0).forEach((end) => end()));

async function serve(answer: Answer, laterUrls: string[] = []) {
  const served = { answer };
  const server = createServer((_request, response) => {
    const [status, headers, body] = served.answer;
    response.writeHead(status, headers).write(body);
    if (headers['content-type'] !== 'text/event-stream') response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new PlatformClient({ urls: [url, ...laterUrls] });
  ends.push(
    () => client.close(),
    () => server.close(),
  );
  /** Resolves with the name of the error, or with `served`. */
  const ask = (): Promise<string> =>
    (served.answer[0] === 200
      ? client.events('/v1/registry/services/{service}/watch', { path: { service: 'web' } }).next()
      : client.request('get', '/v1/registry/services', {})
    ).then(
      () => 'served',
      ({ name }: Error) => name,
    );
  return { ask, served, url };
}

const of = (version: string): OutgoingHttpHeaders => ({ 'x-corral-version': version });

it.each([
  ['a problem of an older platform', problem('not-found', 'no-route', of('0.6.0')), 'PlatformTooOldError'],
  ['a stream of an older platform', stream(of('0.6.0')), 'PlatformTooOldError'],
  ['a problem of a later platform', problem('not-found', 'no-route', of('0.10.0')), 'PlatformProblemError'],
  ['a stream of the previous release', stream(of('0.7.0')), 'served'],
  ['a stream whose header a proxy has removed', stream(), 'served'],
  ["a proxy's 404", page(404), 'PlatformUnreachableError'],
])('judges %s', async (_name, answer, outcome) => {
  expect(await (await serve(answer)).ask()).toBe(outcome);
});

it('passes an old platform over for an upgraded one, and keeps trying while that one is down', async () => {
  const upgraded = await serve(page(502));
  const { ask } = await serve(stream(of('0.6.0')), [upgraded.url]);
  expect(await ask()).toBe('PlatformUnreachableError');
  upgraded.served.answer = stream(of('0.7.0'));
  expect(await ask()).toBe('served');
});

it('accepts a platform after its upgrade', async () => {
  const { ask, served } = await serve(stream(of('0.6.0')));
  await ask();
  served.answer = stream(of('0.7.0'));
  expect(await ask()).toBe('served');
});
