import { systemTimers } from '@corral/client';
import { currentLane } from '@corral/registry/internal';
import { afterEach, expect, it } from '@jest/globals';
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { Agent, createServer, get, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { countCalls } from '../config/call-counting.js';
import { countRequests } from '../config/request-counting.js';
import { type AxiosLike, routeAxios } from '../http/route-axios.js';
import { routeFetch } from '../http/route-fetch.js';
import { ServiceRoutes } from '../http/service-routes.js';
import type { Discovery } from '../ports/ports.js';
import { serveRequestsInLanes } from './incoming-lanes.js';

const IN_LANE = { headers: { baggage: 'corral-lane=pr-1' } };
const servers: Server[] = [];

serveRequestsInLanes();
afterEach(() => servers.splice(0).forEach((server) => server.close().closeAllConnections()));

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function routesTo(url: string): ServiceRoutes {
  const call = (send: (target: object) => unknown): unknown => send({ url, signal: new AbortController().signal });
  return new ServiceRoutes({ pool: () => ({ call }) } as unknown as Discovery, {});
}

const textOf = async (url: string, init?: RequestInit): Promise<string> => (await fetch(url, init)).text();

it('gives a request only its own lane, although requests share a connection', async () => {
  const url = await listen((request, response) =>
    request.resume().on('end', () => response.end(String(currentLane()))),
  );
  const post = (init = {}): Promise<string> => textOf(url, { ...init, method: 'POST', body: 'x'.repeat(200_000) });
  expect([await post(IN_LANE), await post(), await post(IN_LANE)]).toEqual(['pr-1', 'undefined', 'pr-1']);
});

it('does not give the lane of the request that has opened a connection to the callbacks of later requests', async () => {
  const database = new URL(await listen((_request, response) => response.end()));
  let connection: Socket | undefined;
  const url = await listen((_request, response) => {
    connection ??= new Socket().connect(Number(database.port), database.hostname);
    connection.once('data', () => response.end(String(currentLane()))).write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
  });
  await textOf(url, IN_LANE);
  const lane = await textOf(url);
  connection!.destroy();
  expect(lane).toBe('undefined');
});

it('keeps the context of each HTTP call on a connection that a request in a lane has opened', async () => {
  const callee = await listen(({ socket, url }, response) => (url === '/reset' ? socket.destroy() : response.end()));
  const [agent, own] = [new Agent({ keepAlive: true }), new AsyncLocalStorage<string>()];
  const url = await listen(({ url: path }, response) => {
    const answer = (): void => void response.end(`${own.getStore()} ${currentLane()}`);
    own.run(path!, () =>
      get(callee + path, { agent }, (reply) => reply.resume().on('end', answer)).on('error', answer),
    );
  });
  await textOf(url, IN_LANE);
  const answers = [await textOf(`${url}/reset`), await textOf(`${url}/reset`, IN_LANE)];
  own.disable();
  expect(answers).toEqual(['/reset undefined', '/reset pr-1']);
});

it('names the lane in a call with axios whose baggage a tracer replaces', async () => {
  const routes = routesTo(await listen((request, response) => response.end(request.headers['baggage'])));
  const request = ({ httpAgent: agent, url }: { httpAgent?: Agent; url: string }): Promise<string> =>
    new Promise((resolve) => get(url, { agent, headers: { baggage: 'tenant=a' } }, (answer) => resolve(text(answer))));
  const defaults: { adapter?: (config: object) => Promise<string> } = {};
  const create = () => ({ defaults: {}, getUri: () => 'http://pricing/', request });
  routeAxios({ defaults, create } as unknown as AxiosLike, routes);
  const url = await listen((_request, response) => void defaults.adapter!({}).then((body) => response.end(body)));
  expect([await textOf(url, IN_LANE), await textOf(url)]).toEqual(['tenant=a,corral-lane=pr-1', 'tenant=a']);
});

it.each(['fetch', 'axios'])(
  'adds the lane to the baggage of a call with %s, but not to its options',
  async (client) => {
    const routes = routesTo(await listen((request, response) => response.end(request.headers['baggage'])));
    // The repository has no axios, so this stands in for the part of it below the adapter.
    const axios = {
      defaults: {} as { adapter?: (config: object) => Promise<string> },
      create: () => ({
        defaults: {},
        getUri: () => 'http://pricing/',
        request: (config: { url: string }) => textOf(config.url, config as RequestInit),
      }),
    };
    routeAxios(axios as unknown as AxiosLike, routes);
    const options = { headers: { Baggage: 'user=ann' } };
    const call = async (): Promise<string> =>
      client === 'fetch'
        ? (await routeFetch(routes, 'http://pricing/', options)).text()
        : axios.defaults.adapter!(options);
    const url = await listen((_request, response) => void call().then((text) => response.end(text)));
    expect([await textOf(url, IN_LANE), await textOf(url)]).toEqual(['user=ann,corral-lane=pr-1', 'user=ann']);
  },
);

it('counts neither a request of a lane nor its calls for a release', async () => {
  const broken = await listen((_request, response) => response.writeHead(500).end());
  const routes = routesTo(broken);
  const url = await listen((_request, response) => {
    void routeFetch(routes, 'http://pricing/', {}).then(({ status }) => response.writeHead(status + 2).end());
  });
  const failures: string[] = [];
  const counter = {
    countRequest: (outcome: unknown, _count?: number, route = ''): void => {
      if (outcome === 'failed' && !route.includes(new URL(url).host)) failures.push(route);
    },
  };
  countRequests(servers[1]!, counter, { timers: systemTimers });
  const stopCounting = countCalls(counter);
  await textOf(url, IN_LANE);
  expect(failures).toEqual([]);
  await textOf(url);
  stopCounting();
  expect(failures).toHaveLength(2);
});
