import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it, jest } from '@jest/globals';
import { lastValueFrom, type Observable, toArray } from 'rxjs';
import { loadClientProxy } from '../microservices/client-proxy-base.js';
import { ManualTimers } from './manual-timers.fake.js';
import { ServiceClient } from './service-client.js';
import type { ServiceClientSettings } from './check-client-settings.js';
import { FakeLink, FakePool } from './service-client.fake.js';

await loadClientProxy();

const a = { id: 'a', address: '10.0.0.1', port: 4000 };
const b = { id: 'b', address: '10.0.0.2', port: 4000 };

function build(settings: ServiceClientSettings = {}) {
  const pool = new FakePool();
  const timers = new ManualTimers();
  const links: FakeLink[] = [];
  const refusing = new Set<string>();
  const makeLink = (where: FakeLink['where']): FakeLink => {
    const link = new FakeLink(where);
    link.isRefusing = refusing.has(where.id);
    links.push(link);
    return link;
  };
  const client = new ServiceClient('pricing', pool, { timeoutMs: 500, ...settings }, { makeLink, timers });
  pool.set(a, b);
  return { pool, timers, links, refusing, client };
}

/** Resolves with all answers, or with the error. */
function outcomeOf(answers: Observable<unknown>): Promise<unknown> {
  const outcome = lastValueFrom(answers.pipe(toArray())).catch((error: unknown) => error);
  return outcome;
}

describe('a client of a service', () => {
  it('sends each message to an instance of the registry, over one connection per instance', async () => {
    const { client, links, pool } = build();
    const outcomes = [1, 2, 3].map((data) => outcomeOf(client.send('price', data)));
    await turn();
    expect(links.map(({ where, requests }) => [where.id, requests.map(({ packet }) => packet)])).toEqual([
      [
        'a',
        [
          { pattern: 'price', data: 1 },
          { pattern: 'price', data: 3 },
        ],
      ],
      ['b', [{ pattern: 'price', data: 2 }]],
    ]);
    for (const link of links) {
      for (const { packet, answer } of link.requests) answer({ response: `${packet.data} euro`, isDisposed: true });
    }
    expect(await Promise.all(outcomes)).toEqual([['1 euro'], ['2 euro'], ['3 euro']]);
    expect(pool.outcomes).toEqual(['a success', 'a success', 'b success']);
  });

  it('passes on all answers of a stream', async () => {
    const { client, links, timers } = build();
    const outcome = outcomeOf(client.send('watch', {}));
    await turn();
    links[0]?.requests[0]?.answer({ response: 1 });
    timers.pass(499);
    links[0]?.requests[0]?.answer({ response: 2 });
    timers.pass(499);
    links[0]?.requests[0]?.answer({ isDisposed: true });
    expect(await outcome).toEqual([1, 2]);
    expect(timers.pending).toBe(0);
  });

  it('sends events, and needs no answer to them', async () => {
    const { client, links, pool } = build();
    await lastValueFrom(client.emit('sold', { sku: 'hat' }), { defaultValue: undefined });
    expect(links[0]?.events).toEqual([{ pattern: 'sold', data: { sku: 'hat' } }]);
    expect(pool.outcomes).toEqual(['a success']);
  });

  it('takes another instance when there is no connection, because nothing was sent', async () => {
    const { client, links, refusing, pool } = build();
    refusing.add('a');
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    links[1]?.requests[0]?.answer({ response: 'from b', isDisposed: true });
    expect(await outcome).toEqual(['from b']);
    expect(pool.outcomes).toEqual(['a failure', 'b success']);
  });

  it('lists the instances that it tried if it reaches none', async () => {
    const { client, refusing } = build();
    refusing.add('a').add('b');
    expect(await outcomeOf(client.send('price', 1))).toMatchObject({
      name: 'ServiceUnreachableError',
      message: 'no connection to any instance of pricing; tried 10.0.0.1:4000, 10.0.0.2:4000',
    });
  });

  it('fails with NoInstanceError without instances', async () => {
    const { client, pool } = build();
    pool.set();
    expect(await outcomeOf(client.send('price', 1))).toMatchObject({
      name: 'NoInstanceError',
      message: 'service pricing has no instance',
    });
  });

  it('times out without a retry if an instance does not answer', async () => {
    const { client, links, timers, pool } = build();
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    timers.pass(500);
    expect(await outcome).toMatchObject({ message: 'pricing at 10.0.0.1:4000 did not answer within 500 ms' });
    expect(links).toHaveLength(1);
    expect(pool.outcomes).toEqual(['a failure']);
    links[0]?.requests[0]?.answer({ response: 'too late', isDisposed: true });
  });

  it('has no time limit by default, and tells the pool of a call that its caller has left unanswered', async () => {
    const { client, links, pool, timers } = build({ timeoutMs: undefined });
    const patient = outcomeOf(client.send('price', 1));
    const impatient = client.send('price', 2).subscribe();
    await turn();
    timers.pass(60_000);
    impatient.unsubscribe();
    await turn();
    links[0]?.requests[0]?.answer({ response: 'late', isDisposed: true });
    expect([await patient, pool.outcomes]).toEqual([['late'], ['b unanswered', 'a success']]);
  });

  it('stays connected while instances are replaced, but not while it reaches none', async () => {
    const { client, pool, refusing } = build();
    const statuses: string[] = [];
    client.status.subscribe((status) => statuses.push(status));
    await client.connect();
    pool.set(b);
    expect(statuses).toEqual(['connected']);
    refusing.add('b');
    await outcomeOf(client.send('price', 1));
    pool.set(a, b);
    client.close();
    expect(statuses).toEqual(['connected', 'disconnected', 'connected', 'disconnected']);
  });

  it('counts an error that the service returns as a success of the instance', async () => {
    const { client, links, pool } = build();
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    links[0]?.requests[0]?.answer({ err: { status: 'error', message: 'no such hat' }, isDisposed: true });
    expect(await outcome).toEqual({ status: 'error', message: 'no such hat' });
    expect(pool.outcomes).toEqual(['a success']);
  });

  it('counts an unexpected exception of the service as a failure of the instance, as it does a status 500', async () => {
    const { client, links, pool } = build();
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    const err = { status: 'error', message: 'Internal server error' };
    links[0]?.requests[0]?.answer({ err, isDisposed: true });
    expect([await outcome, pool.outcomes, links.length]).toEqual([err, ['a failure'], 1]);
  });

  it('sends nothing to an instance whose only port is for HTTP', async () => {
    const { client, links, pool } = build();
    const starting = { ...a, ports: { http: a.port } };
    pool.set(starting);
    expect(await outcomeOf(client.send('price', 1))).toMatchObject({
      message: expect.stringMatching(/no port for tcp/),
    });
    const started = { ...b, ports: { http: b.port, tcp: 5000 } };
    pool.set(starting, started);
    for (const data of [1, 2]) client.send('price', data).subscribe();
    await turn();
    expect(links.map(({ requests, where }) => [where.id, where.port, requests.length])).toEqual([['b', 5000, 2]]);
  });

  it('leaves an instance that is slow to connect, but gives the last one time', async () => {
    let connect = (): void => undefined;
    const opening = new Promise<void>((resolve) => (connect = resolve));
    const open = jest.spyOn(FakeLink.prototype, 'open').mockReturnValue(opening);
    const { client, links, timers } = build({ timeoutMs: undefined });
    client.send('price', 1).subscribe();
    for (let count = 0; count < 10; count += 1) await turn().then(() => timers.pass(1500));
    open.mockRestore();
    connect();
    await turn();
    expect(links.map(({ requests }) => requests.length)).toEqual([0, 1]);
  });

  it.each([
    ['ends if the instance has vanished and is silent', 'UP', 'silent', /a at 10.0.0.1:4000 has left the registry/],
    ['goes on if the instance has drained', 'DRAINING', 'silent', /^done$/],
    ['goes on while the instance answers', 'UP', 'answers', /done$/],
    ['goes on if the instance registers again', 'UP', 'returns', /^done$/],
  ])('has a call to an instance that leaves, which %s', async (_name, ownStatus, then, expected) => {
    const { client, links, pool, timers } = build({ timeoutMs: undefined });
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    const leaving = { ...a, ownStatus };
    pool.set(leaving, b);
    pool.set(b);
    if (then === 'returns') pool.set(a, b);
    for (let count = 0; count < 10; count += 1) {
      if (then === 'answers') links[0]?.requests[0]?.answer({ response: count });
      timers.pass(5000);
      await turn();
    }
    links[0]?.requests[0]?.answer({ response: 'done', isDisposed: true });
    expect([String(await outcome), timers.pending]).toEqual([expect.stringMatching(expected), 0]);
  });

  it('fails outstanding requests when the connection is lost', async () => {
    const { client, links, pool } = build();
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    links[0]?.close();
    expect(await outcome).toMatchObject({ message: 'Connection closed' });
    expect(pool.outcomes).toEqual(['a failure']);
  });

  it('stops when the caller unsubscribes', async () => {
    const { client, links, pool, timers } = build();
    const subscription = client.send('price', 1).subscribe();
    await turn();
    subscription.unsubscribe();
    expect(links[0]?.requests[0]?.isAbandoned).toBe(true);
    await turn();
    expect(pool.outcomes).toEqual(['a unanswered']);
    expect(timers.pending).toBe(0);
  });

  it('sends messages with the same key to the same instance', async () => {
    const { client, links } = build({ keyOf: (_pattern, data) => (data as { customer: string }).customer });
    for (let count = 0; count < 3; count += 1) client.send('price', { customer: 'b' }).subscribe();
    await turn();
    expect(links.map(({ where, requests }) => [where.id, requests.length])).toEqual([['b', 3]]);
  });

  it('reads the port of the transport from the metadata', async () => {
    const { client, links } = build({ portOf: ({ id }) => (id === 'a' ? undefined : 5000) });
    client.send('price', 1).subscribe();
    await turn();
    expect(links.map(({ where }) => where)).toEqual([{ ...b, port: 5000 }]);
  });
});

describe('a connection', () => {
  it('to an instance that has left closes when its last answer is in', async () => {
    const { client, links, pool } = build();
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    pool.set(b);
    expect(links[0]?.isClosed).toBe(false);
    links[0]?.requests[0]?.answer({ response: 'bye', isDisposed: true });
    expect(await outcome).toEqual(['bye']);
    expect(links[0]?.isClosed).toBe(true);
  });

  it('to an instance that has left and has nothing under way closes at once', async () => {
    const { client, links, pool } = build();
    await lastValueFrom(client.emit('sold', {}), { defaultValue: undefined });
    pool.set(b);
    expect(links[0]?.isClosed).toBe(true);
  });

  it('is made anew when an instance has moved', async () => {
    const { client, links, pool } = build();
    pool.set(a);
    client.emit('sold', {});
    await turn();
    pool.set({ ...a, port: 4001 });
    client.emit('sold', {});
    await turn();
    expect(links.map(({ where, isClosed }) => [where.port, isClosed])).toEqual([
      [4000, true],
      [4001, false],
    ]);
  });

  it('closes with the application, and so does the pool', async () => {
    const { client, links, pool } = build();
    const outcome = outcomeOf(client.send('price', 1));
    await turn();
    client.onApplicationShutdown();
    expect(await outcome).toMatchObject({ message: 'Connection closed' });
    expect([links[0]?.isClosed, pool.isClosed]).toEqual([true, true]);
  });

  it.each([
    [{ timeoutMs: '5s' }, 'the client of pricing: timeoutMs: must be a whole number from 1 to 2147483647, not "5s"'],
    [{ timeout: 5000 }, 'the client of pricing: timeout: there is no such option; did you mean timeoutMs?'],
    [{ connectTimeoutMs: 0 }, 'the client of pricing: connectTimeoutMs: must be a whole number from 1 '],
    [{ attemptsMax: 1.5 }, 'the client of pricing: attemptsMax: must be a whole number from 1 '],
    [{ keyOf: 'userId' }, 'the client of pricing: keyOf: must be a function, not string'],
  ])('is refused with the settings %j', (settings, message) => {
    expect(() => build(settings as unknown as ServiceClientSettings)).toThrow(message);
  });
});
