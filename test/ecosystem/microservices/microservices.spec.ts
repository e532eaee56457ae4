/** Calls of Nest's microservices under steady load, in projects that have installed the tarball. Needs the registry of npm. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { takeFreePorts, TestProcess } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { guideBlock } from '../mission/guide-project.js';
import { packRepository, Project } from '../packages/project.js';
import { type BrokerName, needsBrokers, PORTS, startBroker } from './brokers.js';

const SERVER = 'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n';
const PACKAGES = {
  '@grpc/grpc-js': '1',
  '@grpc/proto-loader': '0.8',
  '@types/node': '20',
  'amqp-connection-manager': '5',
  amqplib: '0.10',
  'class-transformer': '0.5',
  'class-validator': '0.14',
  'reflect-metadata': '0.2',
  rxjs: '7',
};
const OF_NEST = ['common', 'core', 'microservices', 'platform-express'];
const RUNNING = /^running$|successfully started/m;

const ends: (() => unknown)[] = [];
let home: string;
let tarball: string;
let project: Project;
let server: PlatformProcess;
let folder: string;

async function install(major: string): Promise<void> {
  const nest = Object.fromEntries(OF_NEST.map((name) => [`@nestjs/${name}`, major]));
  project = new Project(join(home, major), {
    type: 'module',
    tarballs: [tarball],
    npm: { ...PACKAGES, ...nest },
  });
  await project.install();
  writeFileSync(join(project.folder, 'stock.proto'), guideBlock('microservices.md', 'syntax ='));
  const templateOf = (name: string): string =>
    readFileSync(join(repositoryRoot(), `test/ecosystem/microservices/${name}.ts.template`), 'utf8');
  await project.compile({
    ...Object.fromEntries(['load', 'orders'].map((name) => [name, templateOf(name)])),
    stock: guideBlock('microservices.md', 'class StockModule'),
    mailer: guideBlock('microservices.md', 'class MailerModule'),
    gateway: guideBlock('microservices.md', 'class GatewayModule'),
  });
}

async function start(program: string, variables: object = {}, ready = RUNNING): Promise<TestProcess> {
  const environment = { CORRAL_URL: server.url, NO_COLOR: '1', ...variables };
  const started = new TestProcess(process.execPath, [`dist/${program}.js`], { cwd: project.folder, environment });
  ends.push(() => started.kill());
  await started.untilOutput(ready);
  return started;
}

async function corral(line: string): Promise<string> {
  const { code, output } = await PlatformProcess.run({
    commandLine: line.split(' '),
    environment: { CORRAL_URL: server.url },
  });
  if (code !== 0) throw new Error(`corral ${line}: ${output}`);
  return output;
}

async function brokerPort(name: BrokerName): Promise<number> {
  const broker = await startBroker(name, join(folder, name));
  ends.push(() => broker.stop());
  return broker.port;
}

async function untilRegistered(service: string, count: number): Promise<void> {
  const list = async (): Promise<unknown[]> => {
    const response = await fetch(`${server.url}/v1/registry/services/${service}/instances`);
    return ((await response.json()) as { instances: unknown[] }).instances;
  };
  await until(`${service} has ${count} instances`, list, ({ length }) => length === count);
}

/** The first group of each match in the output of the processes. */
const printed = (pattern: RegExp, ...processes: TestProcess[]): string[] =>
  processes.flatMap(({ output }) => [...output.matchAll(pattern)].map((match) => match[1]!));

/** A steady load has no event to wait for, so it is left to run for a moment. */
const underLoad = (): Promise<void> => delay(1500);

function callTests(): void {
  it("runs the guide's gateway, gRPC service and consumer, and deploys both without losing an order", async () => {
    const AMQP_URL = `amqp://127.0.0.1:${await brokerPort('rabbitmq')}`;
    const [PORT, first, second] = (await takeFreePorts(PORTS, 3)).map(String);
    const [stock, mailer] = [await start('stock', { PORT: first }), await start('mailer', { AMQP_URL })];
    await untilRegistered('stock', 1);
    await start('gateway', { AMQP_URL, PORT });
    const orders: Promise<number>[] = [];
    const order = async (name: number): Promise<number> =>
      (await fetch(`http://127.0.0.1:${PORT}/orders/${name}`, { method: 'POST' })).status;
    const timer = setInterval(() => orders.push(order(orders.length)), 50);
    ends.push(() => clearInterval(timer));
    await start('stock', { PORT: second });
    await untilRegistered('stock', 2);
    await Promise.all([stock.stop(), mailer.stop()]);
    const next = await start('mailer', { AMQP_URL });
    clearInterval(timer);
    expect(new Set(await Promise.all(orders))).toEqual(new Set([201]));
    const mailed = async (): Promise<number> => new Set(printed(/^mailed (\d+)/gm, mailer, next)).size;
    await until('every order is mailed', mailed, (count) => count === orders.length);
  });

  it('fails no call over HTTP, TCP or gRPC in a deployment, a release and three switchovers', async () => {
    await corral('config set shop/orders delayMs=30');
    const old = [await start('orders', {}, /^running$/m), await start('orders', {}, /^running$/m)];
    await untilRegistered('orders', 2);
    const load = await start('load');
    for (const [index, replica] of old.entries()) {
      await start('orders', index === 0 ? { HTTP_FIRST: '1' } : {}, /^running$/m);
      await underLoad();
      await replica.stop();
    }
    await corral('config set shop/orders delayMs=25 --canary --wait');
    for (let count = 0; count < 3; count += 1) await corral('failover switch orders').then(underLoad);
    load.signal('SIGUSR2');
    await load.untilOutput(/all calls have ended/);
    const ways = ['http', 'tcp', 'grpc'].flatMap((protocol) => [`${protocol} any: ok`, `${protocol} active: ok`]);
    expect(new Set(printed(/^call (.*)/gm, load))).toEqual(new Set(ways));
  });

  it('ends every call to a frozen replica', async () => {
    const [frozen] = [await start('orders', {}, /^running$/m), await start('orders', {}, /^running$/m)];
    await untilRegistered('orders', 2);
    const load = await start('load');
    await underLoad();
    frozen.signal('SIGSTOP');
    await underLoad();
    load.signal('SIGUSR2');
    await load.untilOutput(/all calls have ended/, 90_000);
    const lost = printed(/^call (\w+) any: .*has left the registry without answering/gm, load);
    expect(new Set(lost)).toEqual(new Set(['tcp', 'grpc']));
  });
}

describeWith("Nest's microservices", [needsBrokers], () => {
  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), 'corral-microservices-'));
    [tarball] = packRepository(join(home, 'vendor'), '--pack-nest') as [string];
  });
  afterAll(() => rmSync(home, { recursive: true }));

  beforeEach(async () => {
    folder = mkdtempSync(join(home, 'test-'));
    writeFileSync(join(folder, 'corral.yaml'), SERVER);
    server = await PlatformProcess.start({
      commandLine: ['serve', 'corral.yaml'],
      directory: folder,
      environment: ANY_PORTS,
    });
    ends.push(() => server.stop('SIGKILL'));
  });
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  describe.each(['11', '12'])('on NestJS %s', (major) => {
    beforeAll(() => install(major));
    callTests();
  });
});
