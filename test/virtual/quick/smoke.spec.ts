/** One pass through each module against `corral serve`. It needs only Node, and uses free ports, so that it runs beside `npm start`. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client, FencedError } from '@corral/client';
import { Failover, FailoverGroup } from '@corral/failover';
import { publish, subscribe } from '@corral/live-config';
import { CorralModule, LiveConfigService } from '@corral/nest';
import { Mutex } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import { NestFactory } from '@nestjs/core';
import { PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { until } from '../../harness/until.js';
import { repositoryRoot } from '../../harness/repository.js';

/** The bundle, which is what users run. */
const mainFile = join(repositoryRoot(), 'apps/cli/dist/bundle/corral.cjs');
const directory = mkdtempSync(join(tmpdir(), 'corral-smoke-'));
const stop = new AbortController();
const running: Promise<unknown>[] = [];
let server: PlatformProcess;
let connect: string;
let client: Client;

const get = async (path: string): Promise<unknown> => (await fetch(`${server.url}${path}`)).json();
const corral = async (...args: string[]) =>
  (await promisify(execFile)(process.execPath, [mainFile, ...args, '--server', connect])).stdout;

/** A handler that is in `holders` for as long as it holds its grant. */
const holding =
  (holders: Set<string>, id: string) =>
  async ({ signal, shard = '' }: { signal: AbortSignal; shard?: string }) => {
    holders.add(id + shard);
    await once(signal, 'abort');
    holders.delete(id + shard);
  };

beforeAll(async () => {
  const platform = 'platform: { enabled: true, http: { port: 0 }, grpc: { port: 0 }, dns: { port: 0 } }';
  writeFileSync(join(directory, 'corral.yaml'), `clients: { port: 0 }\nadmin: { port: 0 }\n${platform}\n`);
  server = await PlatformProcess.start({ mainFile, commandLine: ['serve', 'corral.yaml'], directory });
  connect = `127.0.0.1:${server.clientPort}`;
  client = await Client.connect(connect);
});

afterAll(async () => {
  // They reject when they are stopped, which may be before the client has closed.
  const ended = Promise.allSettled(running);
  stop.abort();
  await client?.close();
  await ended;
  await server?.stop();
  rmSync(directory, { recursive: true });
});

it('the command reads what the client writes', async () => {
  await client.create('/greeting', 'hello');
  expect((await corral('get', '/greeting')).trim()).toBe('hello');
});

it('a registered service is called through a pool, and listed by the platform', async () => {
  const service = createServer((_request, response) => response.end('42')).listen(0, '127.0.0.1');
  await once(service, 'listening');
  const { port } = service.address() as AddressInfo;
  const registry = new Registry(client);
  try {
    await registry.register({ service: 'quotes', id: 'q1', address: '127.0.0.1', port });
    expect(await (await registry.pool('quotes').call(({ url }) => fetch(url))).text()).toBe('42');
    expect(await get('/v1/registry/services/quotes/instances')).toMatchObject({ instances: [{ id: 'q1', port }] });
  } finally {
    await registry.close();
    service.closeAllConnections();
    service.close();
  }
});

it('a release reaches a subscriber and a NestJS application', async () => {
  const config = await subscribe(client, 'shop/cart');
  const module = CorralModule.forRoot({ connect, config: { namespace: 'shop', application: 'cart' } });
  const application = await NestFactory.createApplicationContext(module, { logger: false, abortOnError: false });
  try {
    await publish(client, 'shop/cart', { currency: 'EUR' });
    const seen = async () => [config.get('currency'), application.get(LiveConfigService).get('currency')];
    expect(await until('both have the release', seen, (all) => all.every(Boolean))).toEqual(['EUR', 'EUR']);
  } finally {
    await application.close();
    await config.close();
  }
});

it('a canary stops a bad release, and lets a good one through', async () => {
  const stages = 'stages: [{ select: { labels: { track: canary } }, soakMs: 100, gate: applied }]';
  writeFileSync(join(directory, 'canary.yaml'), stages);
  const release = (percent: number) =>
    corral(
      'config',
      'set',
      'shop/pricing',
      `percent=${percent}`,
      '--rollout',
      join(directory, 'canary.yaml'),
      '--wait',
    );
  const offered = { canary: [] as unknown[], stable: [] as unknown[] };
  const follow = (track: keyof typeof offered) =>
    subscribe(client, 'shop/pricing', {
      instanceId: track,
      labels: { track },
      apply: async (snapshot) => {
        offered[track].push(snapshot.get('percent'));
        if (snapshot.get('percent') === 95) throw new Error('the discount is too high');
      },
    });
  await publish(client, 'shop/pricing', { percent: 10 });
  const subscribers = [await follow('canary'), await follow('stable')];
  try {
    await expect(release(95)).rejects.toMatchObject({
      code: 1,
      stdout: expect.stringContaining('the discount is too high'),
    });
    await release(50);
    expect(subscribers.map((each) => each.get('percent'))).toEqual([50, 50]);
    expect(offered.canary).toContain(95);
    expect(offered.stable).not.toContain(95);
  } finally {
    for (const each of subscribers) await each.close();
  }
});

it('a released lock fences its old holder', async () => {
  const first = await new Mutex(client, '/locks/report').acquire();
  await first.release();
  const second = await new Mutex(client, '/locks/report').acquire();
  await expect(client.create('/report', 'late', { fence: first.fence })).rejects.toBeInstanceOf(FencedError);
  await client.create('/report', 'written', { fence: second.fence });
  await second.release();
});

it('a switchover makes the standby active', async () => {
  const active = new Set<string>();
  const failover = new Failover(client);
  const join = (id: string) =>
    running.push(new FailoverGroup(client, 'db', { id }).run(holding(active, id), { signal: stop.signal }));
  join('db-1');
  await until(
    'db-1 is active',
    async () => active,
    (ids) => ids.has('db-1'),
  );
  join('db-2');
  await until(
    'db-2 stands by',
    () => failover.status('db'),
    ({ candidates }) => candidates.length === 2,
  );
  await failover.switchover('db', { to: 'db-2', askedBy: 'test' });
  expect(
    await until(
      'db-2 is active',
      async () => [...active],
      (ids) => ids.includes('db-2'),
    ),
  ).toEqual(['db-2']);
});

it('two workers share the shards of a group', async () => {
  const served = new Set<string>();
  await new ShardGroup(client, 'indexer').create({ shards: 4 });
  for (const id of ['a', 'b'])
    running.push(new ShardWorker(client, 'indexer', { id }).serve(holding(served, id)).catch(() => undefined));
  const workers = async () =>
    [...served]
      .map((each) => each[0])
      .sort()
      .join('');
  await until('each worker has two shards', workers, (seen) => seen === 'aabb');
  expect([...served].map((each) => each.slice(1)).sort()).toEqual(['0', '1', '2', '3']);
});

it('the platform serves the console', async () => {
  const page = await fetch(server.url, { headers: { accept: 'text/html' } });
  expect([page.status, await page.text()]).toEqual([200, expect.stringContaining('<script type="module"')]);
});
