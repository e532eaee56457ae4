/** Both servers run the same checks against the same programs, and must come to the same status. */
import { afterAll, expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import { createSecureServer } from 'node:http2';
import type { AddressInfo, Server } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';
import { needsConsulTools } from '../tools.js';
import { BothServers } from './both-servers.js';

/** The message of `grpc.health.v1` that says SERVING. */
const SERVING = Buffer.from([0, 0, 0, 0, 2, 8, 1]);
const SERVER_NAME = 'shop.invalid';

const passesIf =
  (isRight: (request: IncomingMessage) => boolean): RequestListener =>
  (request, response) =>
    response.writeHead(isRight(request) ? 200 : 400).end();
const redirects: RequestListener = ({ url }, response) =>
  response.writeHead(url === '/health/' ? 200 : 301, { location: '/health/' }).end();

describeWith('the checks of Consul and Corral', [needsConsulTools, needsCorral], () => {
  const both = new BothServers();
  const servers: Server[] = [];
  afterAll(() => servers.forEach((server) => server.close()));

  async function listen(server: Server): Promise<number> {
    servers.push(server.listen(0, '127.0.0.1').unref());
    await once(server, 'listening');
    return (server.address() as AddressInfo).port;
  }

  async function expectStatus(Port: number, check: object, expected: string): Promise<void> {
    // A check starts with the opposite status, so only a probe can give it the expected one.
    const Check = { Interval: '1s', Status: expected === 'passing' ? 'critical' : 'passing', ...check };
    const Name = `port-${Port}`;
    expect(await both.put('agent/service/register', { Name, Port, Check })).toEqual([200, 200]);
    const read = async (address: string): Promise<string | undefined> =>
      ((await (await both.send(address, `health/checks/${Name}`)).json()) as { Status: string }[])[0]?.Status;
    const statuses = () => Promise.all(both.addresses.map(read));
    await until(`both say ${expected}`, statuses, (seen) => seen.every((status) => status === expected));
  }

  it.each<[string, RequestListener, object, string]>([
    ['a redirect', redirects, {}, 'passing'],
    ['DisableRedirects', redirects, { DisableRedirects: true }, 'critical'],
    ['Method', passesIf(({ method }) => method === 'POST'), { Method: 'POST' }, 'passing'],
    ['Header', passesIf(({ headers }) => headers['x-key'] === 'a, b'), { Header: { 'X-Key': ['a', 'b'] } }, 'passing'],
    ['the name in the URL', passesIf(({ headers }) => headers.host!.startsWith('localhost:')), {}, 'passing'],
    ['status 429', (_request, response) => response.writeHead(429).end(), {}, 'warning'],
  ])('agree on %s', async (_what, listener, fields, expected) => {
    const port = await listen(createServer(listener));
    await expectStatus(port, { HTTP: `http://localhost:${port}/health`, ...fields }, expected);
  });

  it.each(['HTTP', 'GRPC'])('agree on TLSServerName and TLSSkipVerify for %s', async (kind) => {
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=other -keyout - -out -';
    const pem = execFileSync('openssl', request.split(' '), { stdio: 'pipe' });
    const server = createSecureServer({ key: pem, cert: pem, allowHTTP1: true }, ({ method, socket }, response) => {
      if ((socket as TLSSocket).servername !== SERVER_NAME) return void response.writeHead(421).end();
      if (method === 'GET') return void response.end();
      response.writeHead(200, { 'content-type': 'application/grpc' }).addTrailers({ 'grpc-status': '0' });
      response.end(SERVING);
    });
    const port = await listen(server);
    const target =
      kind === 'HTTP' ? { HTTP: `https://localhost:${port}/` } : { GRPC: `127.0.0.1:${port}`, GRPCUseTLS: true };
    await expectStatus(port, { ...target, TLSServerName: SERVER_NAME, TLSSkipVerify: true }, 'passing');
  });
});
