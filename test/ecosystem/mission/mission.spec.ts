/**
 * Corral's three uses, as a user meets them: replicas of the guide's services, in a project that has installed the tarball of
 * `@corral/nest`, against `corral serve`. Needs PostgreSQL and the registry of npm.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type pg from 'pg';
import { takeFreePorts, TestProcess } from '../../harness/index.js';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { postgres, POSTGRES_BIN, postgresClient } from '../databases/harness/databases.js';
import { asDatabaseUser, run } from '../databases/harness/processes.js';
import { buildGuideProject, guideBlock } from './guide-project.js';

const PORTS = { first: 28_450, last: 28_499 };
const SERVER = 'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n';

interface Replica {
  readonly process: TestProcess;
  readonly port: number;
  readonly url: string;
}

const ends: (() => unknown)[] = [];
let home: string;
let server: PlatformProcess;
let storefront: Replica;

async function corral(line: string): Promise<{ readonly code: number | null; readonly output: string }> {
  return PlatformProcess.run({ commandLine: line.split(' '), environment: { CORRAL_URL: server.url } });
}

/** The ports of the instances that the registry lists. */
async function listed(service: string): Promise<number[]> {
  const response = await fetch(`${server.url}/v1/registry/services/${service}/instances`);
  const { instances } = (await response.json()) as { instances: { port: number }[] };
  return instances.map(({ port }) => port).sort();
}

async function startReplicas(service: string, count: number, variables: object = {}): Promise<Replica[]> {
  const ports = await takeFreePorts(PORTS, count);
  const replicas = ports.map((port) => {
    const environment = { CORRAL_URL: server.url, PORT: String(port), NO_COLOR: '1', ...variables };
    const started = new TestProcess(process.execPath, [`dist/${service}.js`], { cwd: join(home, 'shop'), environment });
    ends.push(() => started.kill());
    return { process: started, port, url: `http://127.0.0.1:${port}` };
  });
  await Promise.all(replicas.map((replica) => replica.process.untilOutput(/Nest \w+ successfully started/)));
  await until(
    `${service} is registered`,
    () => listed(service),
    (seen) => ports.every((port) => seen.includes(port)),
  );
  return replicas;
}

/** Lets the storefront call a URL. Resolves with the body, and rejects if the call has failed. */
async function call(url: string, method = 'GET', headers = {}): Promise<string> {
  const response = await fetch(`${storefront.url}/call?url=${encodeURIComponent(url)}`, { method, headers });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`);
  return text;
}

async function startPostgres(): Promise<{ readonly client: pg.Client; readonly url: string }> {
  const directory = join(home, 'postgres');
  mkdirSync(directory);
  chmodSync(directory, 0o777);
  const data = join(directory, 'data');
  const [port] = await takeFreePorts(PORTS, 1);
  await run(asDatabaseUser(join(POSTGRES_BIN, 'initdb'), '--no-sync', '--auth=trust', '--username=postgres', data));
  const flags = ['-D', data, '-k', directory, '-h', '127.0.0.1', '-p', String(port)];
  const [program, ...args] = asDatabaseUser(join(POSTGRES_BIN, 'postgres'), ...flags);
  const database = new TestProcess(program!, args, { cwd: '/' });
  ends.push(() => database.stop('SIGQUIT'));
  await database.untilOutput(/ready to accept connections/);
  const client = await postgresClient(port!, { user: 'postgres' });
  ends.push(() => client.end());
  return { client, url: `postgres://postgres@127.0.0.1:${port}/postgres` };
}

function pricingSuite(): void {
  let replicas: Replica[];
  const prices = (): Promise<string[]> =>
    Promise.all(replicas.map(async ({ url }) => (await fetch(`${url}/price`)).text()));

  beforeAll(async () => {
    replicas = await startReplicas('pricing', 3);
  });

  it('has every file that its package exports, and can load the main ones', () => {
    const installed = join(home, 'shop/node_modules/@corral/nest');
    const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')) as { exports: object };
    const files = JSON.stringify(exports).match(/\.\/dist\/[^"]+/g)!;
    expect(files.filter((file) => !existsSync(join(installed, file)))).toEqual([]);
    const program =
      "require('./dist/cjs/testing.cjs'); console.log(typeof require('./dist/cjs/index.cjs').CorralModule)";
    expect(execFileSync(process.execPath, ['--eval', program], { cwd: installed, encoding: 'utf8' })).toBe(
      'function\n',
    );
    const asModule = "import { TestCorral } from '@corral/nest/testing'; console.log(typeof TestCorral)";
    const options = { cwd: join(home, 'shop'), encoding: 'utf8' } as const;
    expect(execFileSync(process.execPath, ['--input-type=module', '--eval', asModule], options)).toBe('function\n');
  });

  it('registers its replicas, and is called by name', async () => {
    expect(await listed('pricing')).toEqual(replicas.map(({ port }) => port).sort());
    expect(await call('http://pricing/price')).toBe('{"tea":10}');
  });

  it('applies a release in every replica before --wait returns', async () => {
    const command = /^corral (.*)/.exec(guideBlock('nestjs.md', 'discount.percent=50'))![1]!;
    expect(await corral(command)).toMatchObject({ code: 0 });
    expect(await prices()).toEqual(Array(3).fill('{"tea":5}'));
  });

  it('refuses a bad value, and stops it at its canary if it is forced', async () => {
    expect(await corral('config set shop/pricing discount.percent=95')).toMatchObject({
      code: 1,
      output: expect.stringMatching(/would reject.*percent must not be greater than 90/),
    });
    expect(await corral('config set shop/pricing discount.percent=95 --force --canary --wait')).toMatchObject({
      code: 1,
      output: expect.stringMatching(/rolled back.*percent must not be greater than 90/),
    });
    // Every replica would reject this value, so the log tells how many have got it.
    const reached = replicas.filter((replica) => replica.process.output.includes('must not be greater than 90'));
    expect(reached).toHaveLength(1);
    expect(await prices()).toEqual(Array(3).fill('{"tea":5}'));
  });

  it('has a preview that only the requests of its lane reach, with the values of that lane', async () => {
    expect(await corral('config set shop/pricing discount.percent=80 --profile pr-42')).toMatchObject({ code: 0 });
    const [PORT] = (await takeFreePorts(PORTS, 1)).map(String);
    const environment = { CORRAL_URL: server.url, CORRAL_LANE: 'pr-42', PORT };
    const preview = new TestProcess(process.execPath, ['dist/pricing.js'], { cwd: join(home, 'shop'), environment });
    ends.push(() => preview.kill());
    const priceInLane = async (): Promise<number> => {
      const text = await call('http://pricing/price', 'GET', { baggage: 'corral-lane=pr-42' });
      return Math.round((JSON.parse(text) as { tea: number }).tea);
    };
    await until('the preview answers', priceInLane, (price) => price === 2);
    const ordinary = await Promise.all(Array.from({ length: 8 }, () => call('http://pricing/price')));
    expect(ordinary).toEqual(Array(8).fill('{"tea":5}'));
    await preview.stop();
    await until('the lane falls back', priceInLane, (price) => price === 5);
  });

  it('fails no call while a replica shuts down', async () => {
    const [leaving, ...staying] = replicas as [Replica, ...Replica[]];
    leaving.process.signal('SIGTERM');
    const answers = new Set<string>();
    await until(
      'the replica has ended',
      async () => answers.add(await call('http://pricing/price').catch(String)),
      () => leaving.process.end !== undefined,
    );
    expect([...answers]).toEqual(['{"tea":5}']);
    expect(await listed('pricing')).toEqual(staying.map(({ port }) => port).sort());
  });
}

function ordersSuite(): void {
  it('has one active, whose standby takes over with a higher fence after kill -9', async () => {
    const { client, url: DATABASE_URL } = await startPostgres();
    await client.query(guideBlock('failover.md', 'CREATE TABLE orders'));
    const replicas = await startReplicas('orders', 2, { DATABASE_URL });
    await call('http://orders.active/orders/tea', 'POST');
    const order = async ({ url }: Replica): Promise<number> =>
      (await fetch(`${url}/orders/milk`, { method: 'POST' })).status;
    const statuses = await Promise.all(replicas.map(order));
    expect(statuses.toSorted()).toEqual([201, 421]);

    await replicas[statuses.indexOf(201)]!.process.kill();
    // This one call waits for the takeover.
    await call('http://orders.active/orders/sugar', 'POST');
    const { rows } = await client.query<{ item: string; term: number }>(
      'SELECT item, (dense_rank() OVER (ORDER BY fence))::int AS term FROM orders ORDER BY term, item',
    );
    expect(rows).toEqual([
      { item: 'milk', term: 1 },
      { item: 'tea', term: 1 },
      { item: 'sugar', term: 2 },
    ]);
  });
}

function stockSuite(): void {
  it('is called by name, and fails no message while a replica shuts down', async () => {
    const [leaving, staying] = (await startReplicas('stock', 2)) as [Replica, Replica];
    const answers = new Set<string>();
    const reserve = async (): Promise<unknown> => answers.add(await (await fetch(`${storefront.url}/reserve`)).text());
    await Promise.all([reserve(), reserve()]);
    leaving.process.signal('SIGTERM');
    await until(
      'the replica has ended',
      () => Promise.all([reserve(), reserve()]),
      () => leaving.process.end !== undefined,
    );
    expect([[...answers], await listed('stock')]).toEqual([['reserved tea'], [staying.port]]);
  });
}

describeWith('with @corral/nest from its tarball', [postgres.whyMissing], () => {
  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'corral-mission-'));
    ends.push(() => rmSync(home, { recursive: true }));
    // PostgreSQL runs as another user.
    chmodSync(home, 0o755);
    await buildGuideProject(join(home, 'shop'));
    writeFileSync(join(home, 'corral.yaml'), SERVER);
    const commandLine = ['serve', 'corral.yaml'];
    server = await PlatformProcess.start({ commandLine, directory: home, environment: ANY_PORTS });
    ends.push(() => server.stop('SIGKILL'));
    [storefront] = (await startReplicas('storefront', 1)) as [Replica];
  });

  afterAll(async () => {
    for (const end of ends.reverse()) await end();
  });

  describe('the service of the page "NestJS"', pricingSuite);
  describe('the service of the page "Failover"', ordersSuite);
  describe('a service with the TCP transport', stockSuite);
});
