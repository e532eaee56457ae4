/** The contract of a source of work: the same scenarios for every adapter, with its real library and broker. Needs the registry of npm. */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { takeFreePorts, TestProcess } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { packRepository, Project } from '../packages/project.js';
import { type BrokerName, needsBrokers, PORTS, startBroker } from './brokers.js';

interface Source {
  readonly kind: string;
  /** Without a broker, the producer connects to the consumer. */
  readonly broker?: BrokerName;
  /** Whether messages wait while no consumer runs, even before the first one. */
  readonly hasBacklog?: boolean;
  /** Whether two replicas share the messages, so that one can be drained. */
  readonly isShared?: boolean;
}

const QUEUE = { hasBacklog: true, isShared: true };
const SOURCES: readonly Source[] = [
  { kind: 'BullMQ', broker: 'redis', ...QUEUE },
  { kind: 'BullMQ with processors', broker: 'redis', ...QUEUE },
  { kind: 'Bull', broker: 'redis', ...QUEUE },
  { kind: 'socket.io' },
  { kind: 'GraphQL' },
  { kind: 'SQS', broker: 'elasticmq', ...QUEUE },
  { kind: 'golevelup', broker: 'rabbitmq', ...QUEUE },
  { kind: 'RabbitMQ', broker: 'rabbitmq', ...QUEUE },
  { kind: 'Kafka', broker: 'kafka', ...QUEUE },
  { kind: 'NATS', broker: 'nats', isShared: true },
  { kind: 'Redis', broker: 'redis' },
  { kind: 'MQTT', broker: 'mosquitto' },
  { kind: 'MQTT with a session', broker: 'mosquitto' },
];

const PACKAGES = {
  '@apollo/server': '5',
  '@as-integrations/express5': '1',
  '@aws-sdk/client-sqs': '3',
  '@ssut/nestjs-sqs': '3',
  'amqp-connection-manager': '5',
  amqplib: '0.10',
  bull: '4',
  'class-transformer': '0.5',
  'class-validator': '0.14',
  esbuild: '0.25',
  graphql: '16',
  'graphql-ws': '6',
  ioredis: '5',
  kafkajs: '2',
  mqtt: '5',
  'reflect-metadata': '0.2',
  rxjs: '7',
  'socket.io-client': '4',
  ws: '8',
};
const nest = (version: string, names: string): Record<string, string> =>
  Object.fromEntries(names.split(' ').map((name) => [`@nestjs/${name}`, version]));
const CORE = 'common core microservices platform-express platform-socket.io websockets';
/** These are the ends of the ranges in the manual's table. */
const VERSIONS = {
  oldest: {
    ...nest('11.1.4', CORE),
    ...nest('11', 'bull bullmq'),
    ...nest('13', 'apollo graphql'),
    '@golevelup/nestjs-rabbitmq': '6',
    bullmq: '5',
    nats: '2',
  },
  newest: {
    ...nest('12', `${CORE} bull bullmq`),
    ...nest('14', 'apollo graphql'),
    '@golevelup/nestjs-rabbitmq': '9',
    '@nats-io/transport-node': '3',
    bullmq: 'latest',
  },
};
const SERVER = 'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n';

const ends: (() => unknown)[] = [];
let home: string;
let tarball: string;
let project: Project;
let server: PlatformProcess;
let variables: Record<string, string>;

async function install(name: keyof typeof VERSIONS): Promise<void> {
  const folder = join(home, name);
  mkdirSync(folder);
  // The library for SQS works with NestJS 12, but does not name it as a peer.
  writeFileSync(join(folder, '.npmrc'), 'legacy-peer-deps=true\n');
  project = new Project(folder, { type: 'module', tarballs: [tarball], npm: { ...PACKAGES, ...VERSIONS[name] } });
  await project.install();
  for (const file of ['build.mjs', 'consumer.ts', 'producer.ts', 'transports.ts'])
    copyFileSync(join(repositoryRoot(), `test/ecosystem/microservices/${file}.template`), join(folder, 'src', file));
  await project.run(process.execPath, ['src/build.mjs']);
}

async function start(program: string, own: object = {}, ready = /^running$/m): Promise<TestProcess> {
  const environment = { CORRAL_URL: server.url, NO_COLOR: '1', ...variables, ...own };
  const started = new TestProcess(process.execPath, [`dist/${program}.js`], { cwd: project.folder, environment });
  ends.push(() => started.kill());
  await started.untilOutput(ready);
  return started;
}

const startProducer = (): Promise<TestProcess> => start('producer', {}, /^sent 3$/m);

async function corral(line: string): Promise<string> {
  const { code, output } = await PlatformProcess.run({
    commandLine: line.split(' '),
    environment: { CORRAL_URL: server.url },
  });
  if (code !== 0) throw new Error(`corral ${line}: ${output}`);
  return output;
}

/** The first group of each match in the output of the processes. */
const printed = (pattern: RegExp, ...processes: TestProcess[]): string[] =>
  processes.flatMap(({ output }) => [...output.matchAll(pattern)].map((match) => match[1]!));
const ids = (verb: string, ...processes: TestProcess[]): string[] =>
  printed(new RegExp(`^${verb} (\\d+)`, 'gm'), ...processes).sort();

async function untilStoresMore(consumer: TestProcess): Promise<void> {
  const count = async (): Promise<number> => ids('stored', consumer).length;
  const before = await count();
  await until('the consumer stores messages', count, (now) => now > before + 3);
}

/** Ends the load. Every handler that has begun must have ended with an open database, and a backlog must have lost nothing. */
async function expectNoLoss(
  { broker, hasBacklog }: Source,
  producer: TestProcess,
  ...consumers: TestProcess[]
): Promise<void> {
  producer.signal('SIGUSR2');
  await producer.untilOutput(/^all are sent$/m);
  const missing = async (): Promise<string[]> => {
    const stored = new Set(ids('stored', ...consumers));
    const expected = hasBacklog === true ? ids('sent', producer) : ids('began', ...consumers);
    return expected.filter((id) => !stored.has(id));
  };
  await until('every message is stored', missing, ({ length }) => length === 0);
  // The producer keeps sending over its socket during the drain, so that ends with this warning. The shutdown then waits for the messages.
  const isExpected = (line: string): boolean => broker === undefined && line.includes('the instance is busy');
  const complaints = printed(/^(lost.*|.*(?:WARN|ERROR) \[Corral.*)/gm, ...consumers);
  expect(complaints.filter((line) => !isExpected(line))).toEqual([]);
}

/** Starts a replica whose hook fails, and a guest, while messages wait. Neither may take one. */
async function failAndVisit({ broker, kind }: Source): Promise<TestProcess[]> {
  const failed = await start('consumer', { FAILS: '1', HYBRID: '1' }, /Error: the database is down/);
  await failed.ended();
  expect(printed(/^(began.*|lost.*)/gm, failed)).toEqual([]);
  const guest = await start('bundle', { CORRAL_GUEST: 'true', HYBRID: '1' });
  if (broker === undefined) {
    // Only its own callers reach a guest's socket, so it serves them.
    await untilStoresMore(guest);
    await guest.stop();
    return [guest];
  }
  // Nothing happens, so there is no event to wait for.
  await delay(1000);
  await guest.stop();
  expect(printed(/^(began.*|.*Error.*)/gm, guest)).toEqual([]);
  const name = kind === 'golevelup' ? 'RabbitMQ' : kind.split(' ')[0]!;
  expect(printed(/a guest takes no messages.*sources="(\w+)/g, guest)).toEqual([name]);
  return [];
}

async function untilCounted(service: string): Promise<void> {
  const traffic = async (): Promise<{ routes?: { name: string; perSecond: number }[] }> =>
    (await fetch(`${server.url}/v1/registry/services/${service}/traffic`)).json() as never;
  await until('the traffic shows the messages', traffic, ({ routes = [] }) =>
    routes.some(({ name, perSecond }) => /work|GraphQL over/.test(name) && perSecond > 0),
  );
}

/** Evacuates the host of a consumer, and undoes that. Returns the replica that has taken over meanwhile, which has stopped again. */
async function evacuate(consumer: TestProcess): Promise<TestProcess> {
  await expect(corral('evacuate one')).rejects.toThrow(/mailer@consumers.*0 healthy instances would be left/);
  const other = await start('consumer', { CORRAL_HOST_NAME: 'two' });
  await other.untilOutput(/registered service/);
  await corral('evacuate one');
  const taken = ids('began', consumer);
  expect(ids('stored', consumer)).toEqual(taken);
  await untilStoresMore(other);
  expect(ids('began', consumer)).toEqual(taken);
  await corral('evacuate one --undo');
  await other.stop();
  await untilStoresMore(consumer);
  return other;
}

/** The scenarios follow each other under one steady load, because most of their time goes to starting processes. */
async function contract(source: Source): Promise<void> {
  const { broker, hasBacklog, isShared, kind } = source;
  const [producer] = await Promise.all([startProducer(), corral('config set shop/mailer mail.sender=shop')]);
  const guests = await failAndVisit(source);

  const old = await start('bundle', { CORRAL_HOST_NAME: 'one' });
  await untilStoresMore(old);
  // A job that the failed start had held would be stalled, and follow much later ones.
  if (hasBacklog === true && kind !== 'Kafka') expect(printed(/^began (\d+)/gm, old).slice(0, 30)).toContain('1');
  await untilCounted(broker === undefined ? 'mailer' : 'mailer@consumers');
  const others = isShared === true ? [await evacuate(old)] : [];

  await old.stop();
  const next = await start('consumer', { HYBRID: '1' });
  await corral('config set shop/mailer mail.sender=store --wait');
  await next.untilOutput(/from store/);
  await expectNoLoss(source, producer, old, ...others, next);
  if (broker === undefined) expect(ids('answered', producer)).toEqual(expect.arrayContaining(ids('began', old)));
  if (kind === 'MQTT with a session')
    expect(ids('stored', next)).toContain(String(Math.max(...ids('stored', old).map(Number)) + 1));
  if (kind === 'GraphQL')
    expect(ids('subscribed', producer)).toEqual([...guests, old, next].map(({ pid }) => String(pid)).sort());
}

describeWith('The sources of work', [needsBrokers], () => {
  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), 'corral-sources-'));
    [tarball] = packRepository(join(home, 'vendor'), '--pack-nest') as [string];
  });
  afterAll(() => rmSync(home, { recursive: true }));

  beforeEach(async () => {
    const directory = mkdtempSync(join(home, 'test-'));
    writeFileSync(join(directory, 'corral.yaml'), SERVER);
    server = await PlatformProcess.start({ commandLine: ['serve', 'corral.yaml'], directory, environment: ANY_PORTS });
    ends.push(() => server.stop('SIGKILL'));
  });
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  describe.each(['oldest', 'newest'] as const)('in the %s versions', (versions) => {
    beforeAll(() => install(versions));

    it.each(SOURCES)(
      '$kind loses nothing to a failed start, a guest, a slow hook, a bundle, an evacuation or a deployment',
      async (source) => {
        const broker = source.broker && (await startBroker(source.broker, mkdtempSync(join(home, 'broker-'))));
        ends.push(() => broker?.stop());
        const port = broker?.port ?? (await takeFreePorts(PORTS, 1))[0];
        variables = { KIND: source.kind, BROKER_PORT: String(port) };
        await contract(source);
      },
    );
  });
});
