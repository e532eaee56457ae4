/** Health checks and fencing hooks over real connections and with real programs. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { commandFence, commandProbe, grpcProbe, httpFence, httpProbe, type Probe, tcpProbe } from '@corral/failover';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ProbedServers } from '../platform/probed-servers.js';

const target = { group: 'orders-db', id: 'db-1', address: '10.0.0.1:5432', token: 7, nextId: 'db-2' };
const { signal } = new AbortController();

/** The bodies that were posted. */
const posted: string[] = [];
const server = createServer((request, response) => {
  let body = '';
  request.on('data', (chunk: Buffer) => (body += chunk.toString()));
  request.on('end', () => {
    if (body !== '') posted.push(body);
    response.statusCode = request.url === '/ready' ? 200 : 503;
    if (request.url !== '/silent') response.end();
  });
});
let url: string;
let port: number;

beforeAll(async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  ({ port } = server.address() as AddressInfo);
  url = `http://127.0.0.1:${port}`;
});

afterAll(async () => {
  server.closeAllConnections();
  server.close();
  await once(server, 'close');
});

describe('a probe', () => {
  it.each<[string, () => Probe, RegExp | undefined]>([
    ['over HTTP succeeds with a status of 200', () => httpProbe(`${url}/ready`), undefined],
    ['over HTTP fails with a status of 503', () => httpProbe(`${url}/starting`), /starting answered with status 503/],
    ['over TCP succeeds when the port accepts', () => tcpProbe({ port }), undefined],
    ['over TCP can wait until the program accepts', () => tcpProbe({ port, untilAccepted: true }), undefined],
    ['over TCP fails when the port is closed', () => tcpProbe({ port: 1 }), /ECONNREFUSED/],
    ['by a command succeeds when it exits with 0', () => commandProbe('sh', '-c', 'exit 0'), undefined],
    ['by a command fails with its message', () => commandProbe('sh', '-c', 'echo lag >&2; exit 1'), /sh failed: lag/],
  ])('%s', async (_what, probe, error) => {
    const outcome = probe()(signal);
    if (error === undefined) await outcome;
    else await expect(outcome).rejects.toThrow(error);
  });

  it('over gRPC succeeds when the server says SERVING', async () => {
    const servers = new ProbedServers();
    const health = await servers.grpc('SERVING');
    const probe = grpcProbe({ port: health.port, service: 'orders' });
    await probe(signal);
    health.says('NOT_SERVING');
    await expect(probe(signal)).rejects.toThrow(`127.0.0.1:${health.port} answered with status NOT_SERVING`);
    servers.close();
    await expect(probe(signal)).rejects.toThrow('ECONNREFUSED');
    await expect(grpcProbe({ port })(signal)).rejects.toThrow();
  });

  it('ends with its signal', async () => {
    const silent = new ProbedServers();
    const probes = [grpcProbe({ port: await silent.tcp() }), httpProbe(`${url}/silent`), commandProbe('sleep', '60')];
    for (const probe of probes) await expect(probe(AbortSignal.timeout(50))).rejects.toThrow();
    silent.close();
  });
});

describe('a fencing hook', () => {
  it('over HTTP posts the target, and fails unless it is confirmed', async () => {
    await httpFence(`${url}/ready`)(target, signal);
    expect(JSON.parse(posted.at(-1)!)).toEqual(target);
    await expect(httpFence(`${url}/busy`)(target, signal)).rejects.toThrow('status 503');
  });

  it('by a command has the target in its environment', async () => {
    const script = 'echo "$CORRAL_FENCE_GROUP $CORRAL_FENCE_ID $CORRAL_FENCE_TOKEN $CORRAL_FENCE_NEXT_ID" >&2; exit 1';
    await expect(commandFence('sh', '-c', script)(target, signal)).rejects.toThrow('orders-db db-1 7 db-2');
  });
});
