/** The fakes have the members that the adapters name. The suite `microservices` has the real libraries and brokers. */
import 'reflect-metadata';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Controller, type INestApplication, Logger, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, Server, Transport } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { EventEmitter } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { Registry } from '@corral/registry';
import { TestCorral } from '../../testing/index.js';
import { CorralApi } from '../connection/corral-api.js';
import { GracefulShutdown } from '../lifecycle/graceful-shutdown.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { SourceLifeCycle } from './source-life-cycle.js';
import { WorkSources } from './work-sources.js';

let corral: TestCorral;
let app: INestApplication | undefined;
let steps: string[];

const note = (step: string): void => void steps.push(step);

/** A message is already waiting when this transport connects. */
class Backlog extends Server {
  listen(ready: () => void): void {
    void this.handleEvent('mail', { pattern: 'mail', data: 1 }, {} as never);
    ready();
  }
  close(): void {}
  on(): void {}
  unwrap<T>(): T {
    return this as unknown as T;
  }
}

class ServerRMQ extends Backlog {
  override transportId = Transport.RMQ;
  readonly queue = 'mails';
  readonly queueOptions = {};
  readonly channel = Object.assign(new EventEmitter(), {
    consume: async () => (note('consume'), { consumerTag: 'tag' }),
    cancel: async () => note('cancel'),
  });

  override listen(ready: () => void): void {
    void this.setupChannel(this.channel, ready);
  }
  async setupChannel(channel: this['channel'], ready: () => void): Promise<void> {
    await channel.consume();
    ready();
  }
}

class ServerKafka extends Backlog {
  override transportId = Transport.KAFKA;

  assignReplyPartition(): void {}
  override listen(ready: () => void): void {
    void this.bindEvents({ run: () => delay(20).then(() => note('joined')), stop: () => note('left') }).then(ready);
  }
  async bindEvents(consumer: { run(): Promise<void>; stop(): void }): Promise<void> {
    await consumer.run();
  }
}

class ServerNats extends Backlog {
  override transportId = Transport.NATS;
  readonly options: { queue?: string } = {};
  readonly subscriptions = [];

  createNatsClient(): void {}
  override listen(ready: () => void): void {
    this.bindEvents();
    ready();
  }
  bindEvents(): void {
    note('subscribe');
  }
}

class GroupOfNats extends ServerNats {
  override readonly options = { queue: 'mailers' };
}

class ServerMqtt extends Backlog {
  override transportId = Transport.MQTT;

  createMqttClient(): void {}
  getRequestPattern(): void {}
  override listen(ready: () => void): void {
    const client = {
      options: { clean: false },
      handleMessage: (_packet: object, done: () => void) => done(),
      subscribe: (topic: string) => note(`subscribe ${topic}`),
    };
    this.bindEvents(client);
    super.listen(ready);
    client.handleMessage({ qos: 1 }, () => note('acknowledge'));
  }
  bindEvents(_client: { subscribe(topic: string): void }): void {}
}

class GroupOfMqtt extends ServerMqtt {
  override bindEvents(client: { subscribe(topic: string): void }): void {
    for (const topic of ['$share/mailers/mail', 'news']) client.subscribe(topic);
  }
}

@Controller()
class Mailer {
  @EventPattern('mail')
  send(_id: unknown): void {
    note('message');
  }
}

const database = {
  onModuleInit: () => delay(50),
  onApplicationBootstrap: () => delay(50).then(() => note('open')),
  onModuleDestroy: () => note('closed'),
};

async function create(...providers: Provider[]): Promise<INestApplication> {
  const root = {
    module: class Root {},
    imports: [corral.module({ registerService: { name: 'mailer', drainGraceMs: 0 } })],
    providers: [...providers, { provide: 'database', useValue: database }],
    controllers: [Mailer],
  };
  return (app = await NestFactory.create(root, new FastifyAdapter(), { logger: false }));
}

beforeEach(() => {
  [corral, steps, app] = [new TestCorral(), [], undefined];
});
afterEach(async () => {
  await app?.close();
  await corral.close();
  jest.restoreAllMocks();
});

it.each([
  ['a transport', Backlog, ['open', 'message', 'closed']],
  ['RabbitMQ', ServerRMQ, ['open', 'consume', 'cancel', 'closed']],
  ['Kafka', ServerKafka, ['open', 'joined', 'left', 'closed']],
  ['a queue group of NATS', GroupOfNats, ['open', 'subscribe', 'closed']],
  ['a persistent session of MQTT', ServerMqtt, ['open', 'message', 'acknowledge', 'closed']],
])('a hybrid application takes the waiting messages of %s only after its hooks', async (_name, Strategy, expected) => {
  const hybrid = await create();
  hybrid.connectMicroservice({ strategy: new Strategy() });
  await hybrid.startAllMicroservices();
  await hybrid.init();
  await hybrid.close();
  expect(steps).toEqual(expected);
});

it('a subscriber of NATS without a queue group misses no broadcast during its hooks', async () => {
  const hybrid = await create();
  hybrid.connectMicroservice({ strategy: new ServerNats() });
  await hybrid.startAllMicroservices();
  expect(steps).toEqual(['subscribe']);
});

it('a consumer of MQTT takes a shared subscription only after its hooks, and any other at once', async () => {
  const hybrid = await create();
  hybrid.connectMicroservice({ strategy: new GroupOfMqtt() });
  await hybrid.startAllMicroservices();
  await hybrid.init();
  expect(steps.filter((step) => /^(?:subscribe|open)/.test(step))).toEqual([
    'subscribe news',
    'open',
    'subscribe $share/mailers/mail',
  ]);
});

it('a consumer that shuts down during its hooks never joins its group', async () => {
  const hybrid = await create();
  hybrid.connectMicroservice({ strategy: new GroupOfNats() });
  await hybrid.startAllMicroservices();
  await Promise.all([hybrid.init(), hybrid.get(GracefulShutdown).drain()]);
  expect(steps).toEqual(['open']);
});

it('a hybrid application that never runs its hooks takes messages all the same', async () => {
  const hybrid = await create();
  hybrid.connectMicroservice({ strategy: new Backlog() });
  await hybrid.startAllMicroservices();
  while (steps.length === 0) await delay(20);
  expect(steps).toEqual(['message']);
});

it('a hook that waits for a message gets it after a time', async () => {
  const timers = new Map<number, () => void>();
  const after = (ms: number, fire: () => void) => (timers.set(ms, fire), () => timers.delete(ms));
  const sources = new WorkSources();
  const lifeCycle = new SourceLifeCycle(sources, {} as never, { attachMessages: () => {} } as never, {} as never);
  Object.assign(lifeCycle, { connection: { clock: { background: { after } } }, options: {} });
  const taken = sources.afterOpen(async () => 'taken')();
  lifeCycle.onModuleInit();
  expect([...timers.keys()]).toEqual([300_000]);
  lifeCycle.onApplicationBootstrap();
  expect([...timers.keys()]).toEqual([20_000]);
  timers.get(20_000)!();
  expect(await taken).toBe('taken');
});

it('fails the start with the version of a library that lacks a member', async () => {
  const strategy = new ServerRMQ();
  Reflect.deleteProperty(strategy, 'queue');
  const hybrid = await create();
  hybrid.connectMicroservice({ strategy });
  await expect(hybrid.startAllMicroservices()).rejects.toThrow(
    /@nestjs\/microservices \d+\.\d+\.\d+, because it lacks queue/,
  );
});

it('takes a transport that only borrows the id of another for a custom one', async () => {
  const hybrid = await create();
  hybrid.connectMicroservice({ strategy: Object.assign(new Backlog(), { transportId: Transport.KAFKA }) });
  await hybrid.startAllMicroservices();
  await hybrid.init();
  expect(steps).toEqual(['open', 'message']);
});

/** A source of the application's own, whose last message arrives while it stops. */
const outbox: Provider = {
  provide: 'outbox',
  inject: [WorkSources],
  useFactory: (sources: WorkSources) =>
    sources.add({
      name: 'outbox',
      hold: () => note('hold'),
      begin: () => note('begin'),
      stop: () => {
        note('stop');
        void sources.handle('mail', () => delay(50).then(() => note('handled')));
      },
      idle: () => note('idle'),
    }),
};

it("an application's own source works between the hooks", async () => {
  await (await (await create(outbox)).init()).close();
  expect(steps).toEqual(['hold', 'open', 'begin', 'stop', 'idle', 'handled', 'closed']);
});

it('a start that fails begins no source', async () => {
  const broken = { onApplicationBootstrap: () => delay(100).then(() => Promise.reject(new Error('down'))) };
  const worker = await create(outbox, { provide: 'broken', useValue: broken });
  await expect(worker.init()).rejects.toThrow('down');
  await worker.close();
  expect(steps.filter((step) => ['begin', 'stop'].includes(step))).toEqual([]);
});

it('a guest names the sources that it has switched off in one line', async () => {
  jest.replaceProperty(process, 'env', { ...process.env, CORRAL_GUEST: 'true' });
  const warn = jest.spyOn(Logger.prototype, 'warn');
  const guest = await create(outbox);
  guest.connectMicroservice({ strategy: new ServerRMQ() });
  await guest.startAllMicroservices();
  await (await guest.init()).close();
  expect(steps).toEqual(['hold', 'open', 'closed']);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('outbox, RabbitMQ mails')]]);
});

it('a process that only consumes is a service of its own, and takes nothing while it is drained', async () => {
  const registry = new Registry(corral.client);
  const imports = [corral.module({ registerService: { name: 'mailer', id: 'one' } })];
  const root = { module: class Root {}, imports, providers: [outbox] };
  const worker = await NestFactory.createApplicationContext(root, { logger: false });
  const setStatus = (status: 'DRAINING' | 'UP') =>
    worker.get(CorralApi).registry.changeAvailability({ service: 'mailer@consumers', id: 'one', status });
  while ((await registry.services()).length === 0) await delay(10);
  await corral.settle();
  expect(await registry.services()).toEqual(['mailer@consumers']);
  await setStatus('DRAINING');
  while (!steps.includes('handled')) await delay(10);
  await setStatus('UP');
  while (steps.at(-1) !== 'begin') await delay(10);
  expect(steps).toEqual(['hold', 'begin', 'stop', 'idle', 'handled', 'begin']);
  await worker.close();
  expect(await registry.instances('mailer@consumers')).toEqual([]);
});

it.each([
  ['its own host', true],
  ['another host', false],
])('a consumer that starts during an evacuation of %s begins only if it may stay', async (_name, isOwn) => {
  jest.replaceProperty(process, 'env', { ...process.env, CORRAL_HOST_NAME: 'one' });
  const imports = [corral.module({ registerService: { name: 'mailer' } })];
  const root = { module: class Root {}, imports, providers: [outbox] };
  const worker = await NestFactory.create(root, new FastifyAdapter(), { logger: false });
  app = worker;
  const { hosts } = worker.get(CorralApi);
  const host = isOwn ? 'one' : 'two';
  await hosts.evacuate({ host, force: true });
  await worker.listen(0, '127.0.0.1');
  await worker.get(ServiceRegistrar).whenRegistered;
  await corral.settle();
  expect(steps).toEqual(isOwn ? ['hold'] : ['hold', 'begin']);
});

it('a worker of BullMQ runs only between the hooks, waits for no rate limit at the end, and keeps its class', async () => {
  class Worker {
    #isRunning = false;
    constructor(readonly processFn: () => void) {
      void this.run();
    }
    async run(): Promise<void> {
      this.#isRunning = true;
      note('run');
    }
    isRunning = (): boolean => this.#isRunning;
    #isPaused = false;
    isPaused = (): boolean => this.#isPaused;
    readonly abortDelayController = new AbortController();
    waitForRateLimit = async (): Promise<void> => note('waits for a rate limit');
    async pause(): Promise<void> {
      this.#isPaused = true;
      await delay(50);
      if (!this.abortDelayController.signal.aborted) note('waits for a rate limit');
      await this.waitForRateLimit();
      note('finished');
    }
    resume(): void {}
  }
  const before = Object.getOwnPropertyDescriptors(Worker.prototype);
  class Explorer {
    static readonly _workerClass = Worker;
    getQueueOptions(): void {}
    registerWorkers(): void {}
    handleProcessor(host: { _worker?: Worker }): void {
      host._worker = new Worker(() => undefined);
    }
    onModuleInit(): void {
      this.handleProcessor({});
    }
  }
  await (await (await create(Explorer)).init()).close();
  expect(steps).toEqual(['open', 'run', 'finished', 'closed']);
  expect(Object.getOwnPropertyDescriptors(Worker.prototype)).toEqual(before);
});

it('a queue of Bull reconnects after a drain during which Redis was down', async () => {
  const bclient = { status: 'ready', connect: async () => note('connect') };
  const queue = Object.assign(new EventEmitter(), {
    bclient,
    process: () => undefined,
    start: async () => note('start'),
    pause: async () => {
      bclient.status = 'end';
      note('pause');
    },
    resume: async () => note('resume'),
  });
  const worker = await create({ provide: 'BullQueue_mails', inject: [CorralApi], useFactory: () => queue });
  const started = queue.start();
  await worker.init();
  await started;
  worker.get(WorkSources).setDrained(true);
  while (!steps.includes('pause')) await delay(10);
  worker.get(WorkSources).setDrained(false);
  while (!steps.includes('resume')) await delay(10);
  expect(steps).toEqual(['open', 'start', 'pause', 'connect', 'resume']);
});
