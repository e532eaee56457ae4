/** When the client repeats a request, against servers that fail in ways a real platform rarely does. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createServer, type RequestListener } from 'node:http';
import { VirtualStage } from '../support/virtual-stage.js';

describe('the platform client', () => {
  let stage: VirtualStage;
  beforeAll(() => void (stage = new VirtualStage()));
  afterAll(() => stage.stop());

  const urlOf = async (listener: RequestListener) => `http://127.0.0.1:${await stage.serve(createServer(listener))}`;

  const json = (status: number, body: object, headers = {}): RequestListener => {
    const type = status < 400 ? 'application/json' : 'application/problem+json';
    return (_request, reply) => reply.writeHead(status, { 'content-type': type, ...headers }).end(JSON.stringify(body));
  };
  const problem = (status: number, kind: string) => json(status, { type: `urn:corral:problem:${kind}`, detail: kind });

  /** A client of a failing server and a healthy one, with the methods that the healthy one was called with. */
  async function behind(failing: RequestListener) {
    const reached: string[] = [];
    const healthy: RequestListener = (request, reply) => {
      reached.push(request.method!);
      json(200, { names: ['current'] })(request, reply);
    };
    const client = stage.platformClient({ urls: [await urlOf(failing), await urlOf(healthy)], token: 'secret' });
    const write = () =>
      stage.wait(client.request('post', '/v1/locks/{name}/leases', { path: { name: 'a' }, body: { ttlMs: 1000 } }));
    return { reached, write, read: () => stage.wait(client.request('get', '/v1/locks', {})) };
  }

  it.each<[string, RequestListener, RegExp]>([
    ['a lost answer', (request) => request.socket.destroy(), /was lost.*check whether the change was made/],
    ['an unreachable ensemble', problem(503, 'ensemble-away'), /ensemble-away/],
    [
      "a proxy's error page",
      (request, reply) => reply.writeHead(502).end(request.headers.authorization),
      /^(?!.*secret).*HTTP 502/,
    ],
  ])('after %s, a read goes to the next platform and a write is not repeated', async (_what, failing, message) => {
    const { reached, read, write } = await behind(failing);
    await expect(write()).rejects.toThrow(message);
    expect(await read()).toEqual({ names: ['current'] });
    expect(reached).toEqual(['GET']);
  });

  it('repeats a write that was rate-limited', async () => {
    const { reached, write } = await behind(problem(429, 'too-many-requests'));
    await write();
    expect(reached).toEqual(['POST']);
  });

  it('does not take a stale state for the current one', async () => {
    const { read } = await behind(json(200, { names: ['old'] }, { 'x-corral-stale': 'true' }));
    expect(await read()).toEqual({ names: ['current'] });
  });

  it('moves to another platform when it is asked to', async () => {
    const { read } = await behind(json(200, { names: ['busy'] }, { 'x-corral-rebalance': 'true' }));
    expect([await read(), await read(), await read()].flatMap(({ names }) => names)).toEqual([
      'busy',
      'current',
      'current',
    ]);
  });

  it('spreads the clients of a failed platform evenly over the others, if they start at random', async () => {
    const failing = await urlOf(problem(503, 'stopping'));
    const urls = [failing, await urlOf(json(200, { names: ['next'] })), await urlOf(json(200, { names: ['last'] }))];
    let nextCount = 0;
    for (let count = 0; count < 400; count += 1) {
      const client = stage.platformClient({ urls, startsAtRandom: true });
      if ((await stage.wait(client.request('get', '/v1/locks', {}))).names[0] === 'next') nextCount += 1;
      expect(client.urls).toEqual(urls);
      client.close();
    }
    expect(Math.abs(nextCount - 200)).toBeLessThan(35);
  });

  it('does not return to an overloaded platform before its Retry-After', async () => {
    let count = 0;
    const overloaded = json(
      429,
      { type: 'urn:corral:problem:too-many-requests', detail: 'overloaded' },
      { 'retry-after': '60' },
    );
    const client = stage.platformClient({
      urls: [await urlOf((request, reply) => ((count += 1), overloaded(request, reply)))],
    });
    await expect(stage.wait(client.request('get', '/v1/locks', {}))).rejects.toMatchObject({ retryAfterMs: 60_000 });
    expect(count).toBe(1);
  });
});
