/** The brokers' clients are not installed here, so the fakes have the shapes that `stop-consuming.ts` and `queue-libraries.ts` name. */
import 'reflect-metadata';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Controller, type INestApplication, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, Server } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { EventEmitter } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { TestCorral } from '../../testing/index.js';
import { GracefulShutdown } from '../lifecycle/graceful-shutdown.js';
import { ConsumerGate } from './consumer-gate.js';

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
  readonly channel = Object.assign(new EventEmitter(), {
    consume: async () => (note('consume'), { consumerTag: 'tag' }),
    cancel: async (tag: string) => note(`cancel ${tag}`),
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
  override listen(ready: () => void): void {
    void this.bindEvents({ run: () => delay(20).then(() => note('joined')) }).then(ready);
  }
  async bindEvents(consumer: { run(): Promise<void> }): Promise<void> {
    await consumer.run();
  }
}

class ServerNats extends Backlog {
  readonly options: { queue?: string } = {};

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
  ['RabbitMQ', ServerRMQ, ['open', 'consume', 'cancel tag', 'closed']],
  ['Kafka', ServerKafka, ['open', 'joined', 'closed']],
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
  const gate = new ConsumerGate({ clock: { background: { after } } } as never, {});
  const taken = gate.hold(async () => 'taken')();
  gate.onModuleInit();
  expect([...timers.keys()]).toEqual([300_000]);
  gate.onApplicationBootstrap();
  expect([...timers.keys()]).toEqual([20_000]);
  timers.get(20_000)!();
  expect(await taken).toBe('taken');
});

it('a processor of BullMQ waits for the hooks, and keeps the parameter for its signal', async () => {
  let length: number | undefined;
  class ProcessorDecoratorService {
    decorate<T>(processor: T): T {
      return processor;
    }
    onModuleInit(): void {
      const processor = this.decorate((_job: unknown, _token: unknown, _signal: unknown) => note('job'));
      ({ length } = processor);
      processor(1, 2, 3);
    }
  }
  await (await create(ProcessorDecoratorService)).init();
  expect([length, steps]).toEqual([3, ['open', 'job']]);
});

/** Like the libraries, this factory starts the workers of `processors` while NestJS still creates providers. */
function processors(): Provider[] {
  type Options = { readonly processors?: ((() => void) | { callback(): void })[] };
  const options: Options = { processors: [() => note('job'), { callback: () => note('job') }] };
  const useFactory = (given: Options): object => {
    for (const each of given.processors ?? []) (typeof each === 'function' ? each : each.callback)();
    return {};
  };
  return [
    { provide: 'shared options', useFactory: () => options },
    { provide: 'options', inject: ['shared options'], useFactory: (shared: Options) => shared },
    { provide: 'BullQueue_mails', inject: ['options'], useFactory },
  ];
}

it.each([
  ['wait for the hooks', '', ['open', 'job', 'job']],
  ['take no job in a guest', 'true', ['open']],
])('the workers of the option processors %s', async (_name, guest, expected) => {
  jest.replaceProperty(process, 'env', { ...process.env, CORRAL_GUEST: guest });
  await (await create(...processors())).init();
  expect(steps).toEqual(expected);
});

function bull(): Provider {
  const queue = {
    handlers: { mail: true },
    start: async () => note('start'),
    pause: (isLocal: boolean) => delay(50).then(() => note(isLocal ? 'finished' : 'paused everyone')),
    onModuleInit: () => void queue.start(),
  };
  return { provide: 'BullQueue_mails', useValue: queue };
}

function golevelup(): Provider {
  const connection = {
    configuration: { registerHandlers: true },
    consumerTags: [] as string[],
    outstandingMessageProcessing: new Set<Promise<void>>(),
    cancelConsumer: async () =>
      void connection.outstandingMessageProcessing.add(delay(50).then(() => note('finished'))),
  };
  return class AmqpConnectionManager {
    getConnections(): object[] {
      return [connection];
    }
    async onApplicationBootstrap(): Promise<void> {
      await delay(100);
      if (!connection.configuration.registerHandlers) return;
      connection.consumerTags.push('tag');
      note('subscribe');
    }
  };
}

it.each([
  ['Bull', bull, ['open', 'start', 'finished', 'closed']],
  ['golevelup', golevelup, ['open', 'subscribe', 'finished', 'closed']],
])('a consumer of %s finishes its work before the shutdown hooks', async (_name, library, expected) => {
  const worker = await (await create(library())).init();
  await worker.close();
  expect(steps).toEqual(expected);
});

it.each([
  ['Bull', bull, ['open', 'finished', 'closed']],
  ['golevelup', golevelup, ['open', 'closed']],
])('a guest does not begin to consume with %s', async (_name, library, expected) => {
  jest.replaceProperty(process, 'env', { ...process.env, CORRAL_GUEST: 'true' });
  const worker = await (await create(library())).init();
  await worker.close();
  expect(steps).toEqual(expected);
});
