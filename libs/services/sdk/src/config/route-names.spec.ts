import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import express from 'express';
import fastify from 'fastify';
import { countRequests } from './request-counting.js';

/** Resolves with the outcome and the route under which each path was counted. */
async function count(server: Server, paths: string[]): Promise<string[]> {
  const counted: string[] = [];
  const countRequest = (outcome: unknown, _count?: number, route?: string) =>
    route && counted.push(`${String(outcome)} ${route}`);
  countRequests(server, { countRequest }, { timers: { nowMs: () => 0, setTimeout: () => 0 } });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  for (const path of paths)
    await (await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`)).text();
  await once(server.close(), 'close');
  return counted;
}

it('names a route of a mounted router of Express alike for successes and errors, and without values', async () => {
  const orders = express.Router().get('/:id', (request, response, next) => {
    if (request.params.id === 'bad') next(new Error('no database'));
    else response.end();
  });
  const app = express().set('env', 'test').use('/shops/:shop/orders', orders);
  expect(await count(createServer(app), ['/wp-login.php', '/shops/7/orders/bad?a=/b', '/shops/8/orders/1'])).toEqual([
    'refused unknown paths',
    'failed GET /shops/:value/orders/:id',
    'served GET /shops/:value/orders/:id',
  ]);
});

it.each([
  ['/orgs/:org', ['/orgs/acme', '/orgs/globex'], '/orgs/:value/report'],
  [['/api/v1/orgs', '/api/orgs'], ['/api/v1/orgs', '/api/orgs'], '/:value/orgs/report'],
])('gives a router at %s the same name on every replica, whichever request came first', async (mount, bases, name) => {
  for (const [first, second] of [bases, bases.toReversed()]) {
    const router = express.Router().get('/report', (_request, response) => void response.end());
    const paths = [first, second, first].map((base) => `${base}/report`);
    const counted = await count(createServer(express().use(mount, router)), paths);
    expect(counted.slice(1)).toEqual([`served GET ${name}`, `served GET ${name}`]);
  }
});

it('names the routes of Fastify, and tells a missing order from an unknown path', async () => {
  const app = fastify();
  await app.register(async (orders) => orders.get('/:id', (_request, reply) => reply.code(404).send()), {
    prefix: '/orders',
  });
  await app.ready();
  expect(await count(app.server, ['/orders/1', '/wp-login.php'])).toEqual([
    'refused GET /orders/:id',
    'refused unknown paths',
  ]);
});

it('takes a program without routes for one route, whose 404 is a refusal', async () => {
  const server = createServer((_request, response) => response.writeHead(404).end());
  expect(await count(server, ['/a'])).toEqual(['refused other requests']);
});
