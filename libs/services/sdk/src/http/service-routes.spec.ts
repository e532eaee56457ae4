import { NoInstanceError, type PoolCallOptions } from '@corral/registry';
import { expect, it, jest } from '@jest/globals';
import type { Discovery } from '../ports/ports.js';
import { routeFetch } from './route-fetch.js';
import { ServiceRoutes } from './service-routes.js';

const pool = {
  ready: async () => undefined,
  call: async (_send: unknown, { timeoutMs }: PoolCallOptions) => timeoutMs,
};
const routesWith = (timeoutMs?: number) =>
  new ServiceRoutes({ pool: () => pool } as unknown as Discovery, { services: [], timeoutMs });

it.each([
  [undefined, undefined, 30_000],
  [60_000, undefined, 61_000],
  [Infinity, undefined, Infinity],
  [60_000, 5000, 5000],
])('a call with the timeout %s and the option %s may take %s ms', async (timeoutMs, option, expected) => {
  expect(
    await routesWith(option).call('http://pricing/', {
      signal: undefined,
      body: undefined,
      timeoutMs,
      send: async () => 0,
    }),
  ).toBe(expected);
});

it('takes only a plain host for a service', () => {
  const urls = [
    'http://pricing/a',
    'http://localhost/',
    'http://pricing:3000/',
    'http://pricing:80/',
    'http://ann:1@pricing:80',
    'https://pricing/',
    'http://example.com/',
    'http://[::1]/',
    '/a',
  ];
  expect(urls.filter((url) => routesWith().has(url))).toEqual(['http://pricing/a']);
});

it('names the remedy if a URL has dropped port 80, unless the name is listed as a service', async () => {
  const discovery = { pool: () => ({ call: () => Promise.reject(new NoInstanceError('legacy', 0)) }) };
  const call = (services: string[]) =>
    routeFetch(
      new ServiceRoutes(discovery as unknown as Discovery, { services }),
      new URL('/x', 'http://legacy:80'),
      {},
    );
  await expect(call([])).rejects.toThrow('has no instance; if it is a host, pass "http://legacy:80/" as a string');
  await expect(call(['legacy'])).rejects.toThrow(/has no instance$/);
});

it.each([
  ['http://orderService/a', 'orderService'],
  ['http://ann:Pw@orderService?a', 'orderService'],
  ['http://PRICING/a', 'pricing'],
])('sends a call of %s to the service %s', async (url, expected) => {
  const call = async (name: string): Promise<string> =>
    ['orderService', 'pricing'].includes(name) ? name : Promise.reject(new NoInstanceError(name, 0));
  const discovery = { pool: (name: string) => ({ call: () => call(name) }) };
  expect(await routeFetch(new ServiceRoutes(discovery as unknown as Discovery, {}), url, {})).toBe(expected);
});

it('limits a Request too, although each has a signal', async () => {
  expect(await routeFetch(routesWith(), new Request('http://pricing/'), {})).toBe(30_000);
});

it('routes a Request although a server has replaced the global class since', async () => {
  const [Original, request] = [Request, new Request('http://pricing/')];
  globalThis.Request = class extends Original {};
  try {
    expect(await routeFetch(routesWith(), request, {})).toBe(30_000);
  } finally {
    globalThis.Request = Original;
  }
});

it.each([
  [new URLSearchParams('a=1'), (body: URLSearchParams) => body.set('a', '2')],
  [Buffer.from('a=1'), (body: Buffer) => body.fill(0)],
])('sends the headers and the body that it was called with, although the caller reuses them', async (body, change) => {
  const send = jest.spyOn(globalThis, 'fetch').mockImplementation(async (url, init) => {
    const request = new Request(url, init);
    return Response.json([request.headers.get('x-tenant'), await request.text()]);
  });
  const routes = {
    has: () => true,
    call: async (url: string, call: { send: (url: string) => unknown }) => call.send(await Promise.resolve(url)),
  } as unknown as ServiceRoutes;
  const headers = { 'x-tenant': 'one' };
  const response = routeFetch(routes, 'http://pricing/', { method: 'POST', headers, body });
  headers['x-tenant'] = 'two';
  change(body as never);
  expect(await (await response.finally(() => send.mockRestore())).json()).toEqual(['one', 'a=1']);
});
