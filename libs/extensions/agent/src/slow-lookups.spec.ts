import type { Peer } from '@corral/failover';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PeerProbes } from './drivers/postgres/supervisor.js';
import { Predecessors } from './drivers/redis/predecessors.js';
import type { RedisCli } from './drivers/redis/redis-cli.js';
import { FailsafeLink } from './failsafe-link.js';
import { FailoverProxy } from './proxy.js';
import { limitAfterLookup } from './tools/after-lookup.js';

const LOOKUP_MS = 5000;
const { signal } = new AbortController();
const pass = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms);
const after = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
const cleanups: (() => unknown)[] = [];

beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
  jest.spyOn(dns, 'lookup').mockImplementation((name: string, ...rest: unknown[]) => {
    const done = rest.at(-1) as (error: null, found: unknown, family: number) => void;
    const isAll = (rest[0] as dns.LookupOptions).all === true;
    const answer = (): void => done(null, isAll ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4);
    if (name === '127.0.0.1') process.nextTick(answer);
    else setTimeout(answer, LOOKUP_MS);
  });
});

afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
  jest.useRealTimers();
  jest.restoreAllMocks();
});

async function portOf(server: Server): Promise<number> {
  cleanups.push(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Starts a proxy in front of a database with a name. `ask` returns once the proxy has accepted the connection. */
async function startProxy(holdMs: number) {
  const databasePort = await portOf(createServer((socket) => socket.end('hello')));
  const free = createServer();
  const port = await portOf(free);
  await once(free.close(), 'close');
  const logger = jest.fn();
  const proxy = await FailoverProxy.start({ listen: { host: '127.0.0.1', port }, holdMs, connectionsMax: 9, logger });
  cleanups.push(() => proxy.close());
  const announce = (token: number): void =>
    proxy.update({
      active: { id: 'a', address: `db.test:${databasePort}`, token },
      candidates: [],
    } as never);
  const ask = async (): Promise<{ answer: Promise<string> }> => {
    const socket = connect({ host: '127.0.0.1', port, signal: AbortSignal.timeout(4000) });
    await new Promise((resolve) => {
      subscribe('net.server.socket', resolve);
      cleanups.push(() => unsubscribe('net.server.socket', resolve));
    });
    return { answer: socket.toArray().then(String, () => '') };
  };
  return { announce, ask, logger };
}

it('the proxy waits for the first lookup of a term, and for no later one', async () => {
  const { announce, ask } = await startProxy(30_000);
  // The timer of a socket is not virtual, so the test looks at when it is set.
  const limits = jest.spyOn(Socket.prototype, 'setTimeout');
  for (const token of [1, 2]) {
    announce(token);
    limits.mockClear();
    const first = await ask();
    await pass(LOOKUP_MS - 1);
    expect(limits).not.toHaveBeenCalled();
    await pass(1);
    expect(await first.answer).toBe('hello');
    expect(limits).toHaveBeenCalledWith(3000);
    const second = await ask();
    await pass(250);
    expect(await second.answer).toBe('hello');
    await pass(LOOKUP_MS);
  }
});

it('the proxy tells a primary that it cannot reach from a group without one', async () => {
  const { announce, ask, logger } = await startProxy(2000);
  for (const message of ['found no primary', 'could not reach the primary']) {
    await ask();
    await pass(2000);
    expect(logger).toHaveBeenLastCalledWith('warn', `closed a connection that ${message}`, expect.anything());
    announce(1);
  }
});

it('a failsafe request reaches the last known address', async () => {
  const port = await portOf(createHttpServer((_, response) => response.setHeader('connection', 'close').end()));
  const link = new FailsafeLink('a.test:1', { group: 'db', id: 'a', secret: 'secret' });
  for (const waitMs of [LOOKUP_MS, 250]) {
    const asked = link.ask({ id: 'b', address: `b.test:${port}` }, {} as never, AbortSignal.timeout(4000));
    await pass(waitMs);
    expect(await asked).toBe(false);
  }
});

it("a tool's limit begins after the lookup, and then stops the tool", async () => {
  let limit = signal;
  const hang = (given: AbortSignal): Promise<void> => ((limit = given), new Promise(() => undefined));
  const ended = limitAfterLookup({ host: 'db.test', port: 1 }, { timeoutMs: 3000 }, hang).catch(String);
  await pass(LOOKUP_MS + 2999);
  expect(limit.aborted).toBe(false);
  await pass(1);
  expect([await ended, limit.aborted]).toEqual(['Error: no answer within 3000 ms', true]);
});

it('a member of PostgreSQL counts as reachable although each login looks its name up', async () => {
  const askMember = (_: string, __: string[], limit: AbortSignal): Promise<void> =>
    after(LOOKUP_MS + 100).then(() => limit.throwIfAborted());
  jest.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const late = new AbortController();
    setTimeout(() => late.abort(), ms);
    return late.signal;
  });
  const probes = new PeerProbes({ conninfo: () => '', askMember, askPrimary: askMember } as never);
  const peers = [{ id: 'b', address: 'b.test:5432', isServing: true }] as never as Peer[];
  const first = probes.problems(peers, signal);
  await pass(3 * LOOKUP_MS);
  await first;
  expect(await probes.problems(peers, signal)).toEqual([]);
});

it('an old primary of Redis is demoted although each connection looks its name up', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-'));
  cleanups.push(() => rmSync(directory, { recursive: true }));
  const commands: string[] = [];
  const run = async ([name]: string[]): Promise<unknown> => commands.push(name!);
  const info = (limit: AbortSignal): Promise<unknown> =>
    after(LOOKUP_MS + 100).then(() => (limit.throwIfAborted(), { isPrimary: true, replicationId: 'old' }));
  const cli = { visit: (_: unknown, use: (old: unknown) => unknown) => use({ call: run, info, run }) };
  const predecessors = new Predecessors(cli as never as RedisCli, join(directory, 'old.json'), jest.fn());
  await Promise.all([predecessors.leave({ host: 'a.test', port: 1 }, 'old', signal), pass(300)]);
  predecessors.demoteAll();
  await pass(2 * LOOKUP_MS);
  predecessors.stop();
  expect(commands[0]).toBe('REPLICAOF');
});
