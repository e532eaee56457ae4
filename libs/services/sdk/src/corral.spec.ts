import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { TestCorral } from '../testing/index.js';
import { connect } from './connect.js';
import type { Corral } from './corral.js';
import { ownProgram, setLoadedVariables } from './variables/loaded-variables.js';

const logger = () => undefined;
const servers: Server[] = [];
let kit: TestCorral;
let corral: Corral;

function listen(listener: RequestListener) {
  servers.push(createServer(listener).listen(0, '127.0.0.1'));
  return servers.at(-1)!;
}
const rejectionOf = async (values: Parameters<TestCorral['publish']>[1]) =>
  (await kit.publish('shop/web', values)).acknowledgement?.failed[0]?.error;

beforeEach(async () => {
  kit = new TestCorral();
  corral = await kit.connect({ logger });
});
afterEach(async () => {
  await corral.close();
  await kit.close();
  for (const server of servers.splice(0)) server.close().closeAllConnections();
  setLoadedVariables(undefined);
  jest.restoreAllMocks();
});

it('types a release by its schema, and keeps the values when the schema or a handler rejects one', async () => {
  const config = await corral.config('shop/web', {
    schema: z.object({ pool: z.object({ size: z.coerce.number().max(9) }).optional() }),
  });
  const seen: unknown[] = [];
  config.onChange(({ pool }) => {
    seen.push(pool?.size);
    if (pool?.size === 7) throw new Error('no room');
  });
  await kit.publish('shop/web', 'pool.size=3', { format: 'properties' });
  expect(await rejectionOf({ pool: { size: 10 } })).toMatch(/^pool.size: /);
  expect(await rejectionOf({ pool: { size: 7 } })).toMatch(/no room/);
  expect([config.current, seen]).toEqual([{ pool: { size: 3 } }, [3, 7, 3]]);
});

it('does not start on a mistyped scope or profile, but on a new one', async () => {
  await kit.publish('shop/pricing', { db: 'dev' });
  await kit.publish('shop/pricing', { db: 'prod' }, { profile: 'production' });
  for (const scope of ['shop/pricng', 'shpo/pricing'])
    await expect(corral.config(scope)).rejects.toThrow('misspelling of shop/pricing');
  for (const profile of ['Production', 'prod'])
    await expect(corral.config('shop/pricing', { profiles: [profile] })).rejects.toThrow('of production');
  expect((await corral.config('shop/pricing-eu')).current).toEqual({});
  expect((await corral.config('shop/pricing', { profiles: ['staging'] })).current).toEqual({ db: 'dev' });
});

it("does not start without the values of Spring's active profile", async () => {
  await kit.publish('shop/web', { 'spring.profiles.active': '${P:dev}', db: 'none' });
  await kit.publish('shop/web', { db: 'none' }, { profile: 'dev' });
  expect((await corral.config('shop/web')).current).toMatchObject({ db: 'none' });
  for (const scope of ['shop/mail', 'shop/cart']) {
    await kit.publish(scope, { spring: { profiles: { active: 'dev' } } });
    await kit.publish(scope, { db: 'dev' }, { profile: 'dev' });
  }
  await expect(corral.config('shop/mail')).rejects.toThrow('set CORRAL_PROFILES=dev');
  expect((await corral.config('shop/mail', { profiles: ['dev'] })).current).toMatchObject({ db: 'dev' });
  await kit.publish('shop/cart', { db: 'imported' }, { profile: 'without-profile' });
  expect((await corral.config('shop/cart')).current).toMatchObject({ db: 'imported' });
});

it('takes its profiles from CORRAL_PROFILES, unless they belong to another application', async () => {
  for (const scope of ['shop/web', 'shop/mail']) await kit.publish(scope, { vat: 19 }, { profile: 'eu' });
  jest.replaceProperty(process, 'env', { ...process.env, CORRAL_CONFIG: 'shop/web', CORRAL_PROFILES: 'eu' });
  expect((await corral.config('shop/web')).current).toEqual({ vat: 19 });
  expect((await corral.config('shop/mail')).current).toEqual({});
});

async function withVariables() {
  jest.replaceProperty(process, 'env', { ...process.env, CORRAL_CONFIG: 'shop/web' });
  setLoadedVariables({ values: { DB_PORT: '1' }, own: { PORT: '8080' } });
  await kit.publish('shop/web', { DB_PORT: 1, cart: { limit: 1 } });
  return corral.config('shop/web');
}

it('keeps a changed variable for a restart, lets other values through, and forgets a change that is taken back', async () => {
  const config = await withVariables();
  const changed = { DB_PORT: 2, jwtIssuer: 'new' };
  expect(await rejectionOf({ ...changed, cart: { limit: 2 } })).toBe('needs a restart to apply DB_PORT, jwtIssuer');
  const later = await kit.publish('shop/web', { ...changed, cart: { limit: 3 } });
  expect([config.current, later.acknowledgement]).toEqual([
    { DB_PORT: 1, cart: { limit: 3 } },
    expect.objectContaining({ reached: true, delivered: 1 }),
  ]);
  expect(await rejectionOf({ DB_PORT: 1, NODE_OPTIONS: '--require x' })).toMatch(/protected variable/);
  const { acknowledgement } = await kit.publish('shop/web', { DB_PORT: 1, cart: { limit: 4 } });
  expect([acknowledgement?.reached, acknowledgement?.delivered ?? 0]).toEqual([true, 0]);
});

it('never reports a change of a variable that its environment hides as applied, and takes the other values', async () => {
  const config = await withVariables();
  const hidden = { DB_PORT: 1, PORT: 3000, cart: { limit: 2 } };
  for (let run = 0; run < 2; run += 1) expect(await rejectionOf(hidden)).toMatch(/without PORT in its environment/);
  expect(config.current).toMatchObject({ cart: { limit: 2 } });
  expect((await kit.publish('shop/web', { ...hidden, cart: { limit: 3 } })).acknowledgement?.reached).toBe(true);
});

it('goes on reporting a pending restart, also to a pipeline that repeats its release', async () => {
  await withVariables();
  await kit.publish('shop/web', { DB_PORT: 2 });
  const later = { DB_PORT: 2, cart: { limit: 2 } };
  expect((await kit.publish('shop/web', later)).acknowledgement?.summary).toMatch(
    /an earlier change still needs a restart of /,
  );
  expect(await rejectionOf(later)).toBe('needs a restart to apply DB_PORT');
});

it('runs a job once in each interval, although its replicas fire at different times', async () => {
  const job = corral.job('tick', () => 'ran', { scope: 'cluster', intervalMs: 10_000 });
  const [startMs, results] = [Date.now(), [] as unknown[]];
  for (const afterMs of [0, 4000, 10_000]) {
    jest.spyOn(Date, 'now').mockReturnValue(startMs + afterMs);
    results.push(await job());
  }
  expect(results).toEqual(['ran', undefined, 'ran']);
});

it('calls a registered server by name, and finishes its request before it closes', async () => {
  const caller = await kit.connect({ logger });
  const server = listen(() => undefined);
  expect(corral.readiness().status).toBe(503);
  await once(server, 'listening');
  await corral.register('pricing', server, { drainGraceMs: 0 });
  expect(corral.readiness().status).toBe(200);
  const answer = caller.fetch('http://pricing/price');
  const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
  let isClosed = false;
  const closing = corral.close().then(() => (isClosed = true));
  while ((await caller.api.registry.instances({ service: 'pricing' })).length > 0) await kit.settle();
  await kit.settle();
  expect([isClosed, corral.readiness().status]).toEqual([false, 503]);
  response.end('5');
  expect(await (await answer).text()).toBe('5');
  await Promise.all([closing, caller.close()]);
});

it('leads, locks, is active and serves shards, and gives all of it up when it closes', async () => {
  await corral.config('shop/web');
  const grants = await Promise.all([
    new Promise<{ signal: AbortSignal }>((resolve) => corral.lead('billing', resolve)),
    new Promise<{ signal: AbortSignal }>((resolve) => corral.runWhileActive('orders', resolve)),
    new Promise<{ signal: AbortSignal }>((resolve) => void corral.serveShards('index', resolve, { shards: 1 })),
  ]);
  expect(await corral.api.coordination.list({ kind: 'election' })).toEqual({ names: ['web.billing'] });
  await expect(corral.lock('till', () => corral.lock('till', () => 1, { waitMs: 0 }))).rejects.toMatchObject({
    kind: 'held',
  });
  expect(await corral.lock('till', () => 2)).toBe(2);
  await corral.close();
  expect(grants.map(({ signal }) => signal.aborted)).toEqual([true, true, true]);
});

it('runs without a server in the local mode, whatever CORRAL_URL says', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'corral-local-'));
  const catalog = listen((_request, response) => response.end('tea'));
  await once(catalog, 'listening');
  writeFileSync(join(folder, 'local.yaml'), '\uFEFFlimit: 3\r\n');
  jest.replaceProperty(process, 'env', {
    CORRAL_URL: 'http://127.0.0.1:1',
    CORRAL_LOCAL: join(folder, 'local.yaml'),
    CORRAL_LOCAL_SERVICES: `catalog=127.0.0.1:${(catalog.address() as AddressInfo).port}`,
  });
  const local = await connect({ logger });
  rmSync(folder, { recursive: true });
  expect((await local.config('shop/web')).current).toEqual({ limit: 3 });
  expect([
    await local.job('report', () => 'ran', { hasSchedule: true })(),
    await (await local.fetch('http://catalog/')).text(),
  ]).toEqual(['ran', 'tea']);
  await local.close();
  await expect(connect({ logger })).rejects.toThrow(/CORRAL_LOCAL.*ENOENT/);
});

it('follows the edits of its file in the local mode, and ignores an invalid one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'corral-local-'));
  const file = join(folder, 'local.json');
  writeFileSync(file, '{ "limit": 3 }');
  jest.replaceProperty(process, 'env', { CORRAL_LOCAL: file });
  const lines: string[] = [];
  const local = await connect({ logger: (_level, line) => void lines.push(line) });
  const config = await local.config('shop/web');
  writeFileSync(file, '{ "limit": ');
  while (!lines.includes('ignored an invalid edit of the local file')) await delay(20);
  expect(config.current).toEqual({ limit: 3 });
  writeFileSync(file, '{ "limit": 40 }');
  expect(await new Promise((resolve) => config.onChange(resolve))).toEqual({ limit: 40 });
  await local.close();
  rmSync(folder, { recursive: true });
});

it('as a guest, reads and calls, but is no instance, leader or subscriber', async () => {
  const [shared, own] = ['shared', 'own'].map((text) => listen((_request, response) => response.end(text)));
  await Promise.all([once(shared!, 'listening'), once(own!, 'listening')]);
  const portOf = (server: Server): number => (server.address() as AddressInfo).port;
  for (const service of ['catalog', 'stock'])
    await kit.addInstance({ service, address: '127.0.0.1', port: portOf(shared!) });
  jest.replaceProperty(process, 'env', {
    CORRAL_GUEST: 'true',
    CORRAL_LOCAL_SERVICES: `stock=127.0.0.1:${portOf(own!)}`,
  });
  const guest = await kit.connect({ logger, roles: true });
  const config = await guest.config('shop/web');
  await guest.register('web', own!);
  const lead = jest.fn();
  guest.lead('cleanup', lead);
  const changed = new Promise((resolve) => config.onChange(resolve));
  const { acknowledgement } = await kit.publish('shop/web', { limit: 4 });
  expect(await changed).toEqual({ limit: 4 });
  const textOf = async (url: string): Promise<string> => (await guest.fetch(url)).text();
  expect([await textOf('http://catalog/'), await textOf('http://stock/')]).toEqual(['shared', 'own']);
  await kit.settle();
  const web = corral.pool('web');
  await web.ready();
  expect([web.instances, acknowledgement?.subscribers ?? 0, lead.mock.calls, guest.readiness().status]).toEqual([
    [],
    0,
    [],
    200,
  ]);
  await guest.close();
  process.env['CORRAL_GUEST'] = 'yes';
  await expect(kit.connect({ logger })).rejects.toThrow('CORRAL_GUEST: must be true, false or consumer');
});

it('warns of a logger that is no function, instead of crashing at the first line that it would log', async () => {
  const written = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const other = await kit.connect({ logger: console as never, roles: false });
  await other.job('report', () => undefined, { hasSchedule: true, scope: 'cluster' })();
  await other.close();
  expect(written.mock.calls.join()).toMatch(/ignored the option logger.*skipped a call/su);
});

const PM2 = '/usr/lib/node_modules/pm2/lib/ProcessContainerFork.js';

it.each([
  ['one program in the folders of two deployments', '/srv/20270107/main.js', '/srv/b3f09c1/main.js', true],
  ['one program with and without its extension', 'dist/main', 'dist/main.js', true],
  ['two builds of one bundle', 'dist/main.3f9a1c.js', 'dist/main.77b0e2.js', true],
  ['one program with and without pm2', `${PM2} --port 1`, 'dist/main.js --port 2', true],
  ['a script beside a program under pm2', PM2, 'dist/migrate.js', false],
  ['the main files of two packages', 'dist/web/main.js', 'dist/migrate/main.js', false],
  ['a program and its subcommand', 'dist/main.js', 'dist/main.js db_migrate', false],
  ['a program and its option for a task', 'dist/main.js', 'dist/main.js --migrate', false],
  ['a package and an inline script', '.', '', false],
])('tells whether processes run the same program: %s', (_name, one, other, isSame) => {
  jest.replaceProperty(process, 'env', { ...process.env, pm_exec_path: 'dist/main.js' });
  const [first, second] = [one, other].map((line) => {
    jest.replaceProperty(process, 'argv', ['node', ...line.split(' ').filter(Boolean)]);
    return ownProgram();
  });
  expect(first === second).toBe(isSame);
});
