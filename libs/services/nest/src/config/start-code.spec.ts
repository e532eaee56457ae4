import 'reflect-metadata';
import { type CallHandler, Controller, Inject, UseInterceptors } from '@nestjs/common';
import { expect, it } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { EventPattern, Server } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Transform } from 'class-transformer';
import { Allow } from 'class-validator';
import { stat } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { TestCorral } from '../../testing/index.js';
import { CorralModule } from '../corral.module.js';
import { ConfigValue } from './config-value.decorator.js';
import { LiveConfigService } from './live-config.service.js';
import { ConfigClass } from './typed-config.js';

@ConfigClass('mail')
class Mail {
  @Allow() host = '';
  @Allow() isPaused = false;
  @Allow() copies = [{ to: 'archive' }];
  @Allow() @Transform(({ value }) => Buffer.from(String(value))) key!: Buffer;
  @Allow() @Transform(({ value }) => new RegExp(String(value), 'g')) mask!: RegExp;
}

class Queue extends Server {
  listen(ready: () => void): void {
    void this.handleEvent('mail', { pattern: 'mail', data: {} }, {} as never);
    ready();
  }
  close(): void {}
  on(): void {}
  unwrap<T>(): T {
    return this as unknown as T;
  }
}

it.each([false, true])('a value that a handler reads at the start stays live (interceptor: %s)', async (has) => {
  let handled = (): void => undefined;
  const isHandled = new Promise<void>((resolve) => (handled = resolve));
  const seen: unknown[] = [];
  @Controller()
  @UseInterceptors(...(has ? [{ intercept: (_: unknown, next: CallHandler) => next.handle() }] : []))
  class Mailer {
    constructor(@Inject(Mail) private readonly mail: Mail) {}

    @EventPattern('mail')
    async send(_mail: unknown) {
      await delay(5);
      seen.push(this.mail.isPaused);
      handled();
    }

    async onModuleInit() {
      await isHandled;
      seen.push(this.mail.host);
    }
  }
  const corral = new TestCorral();
  const values = { host: 'old', isPaused: false, key: 'ok', mask: '[0-9]' };
  await corral.publish('shop/mailer', { mail: values });
  const imports = [
    // A broker's message reaches its handler during a hook only when the hook has outlasted this limit.
    corral.module({ config: { namespace: 'shop', application: 'mailer' }, startWaitMsMax: 10 }),
    CorralModule.forFeature([Mail]),
  ];
  const root = { module: class Root {}, imports, controllers: [Mailer] };
  const app = await NestFactory.create(root, new FastifyAdapter(), { logger: false });
  try {
    app.connectMicroservice({ strategy: new Queue() });
    await app.startAllMicroservices();
    await app.init();
    await corral.publish('shop/mailer', { mail: { ...values, host: 'new', isPaused: true } });
    await corral.settle();
    const { copies, host, isPaused, key, mask } = app.get(Mail);
    expect([seen, host, isPaused]).toEqual([[false, 'old'], 'old', true]);
    expect([String(key), 'a1b2'.replace(mask, ''), Object.isFrozen(copies[0])]).toEqual(['ok', 'ab', true]);
  } finally {
    await app.close();
    await corral.close();
  }
});

type Read = () => unknown;

/** The `onModuleInit` of a provider. `until` resolves at the end of the test. */
type Hook = (read: Read, until: Promise<void>) => unknown;

/** Resolves after the first tick, with the function that clears the interval. */
const startInterval = (tick: Read): Promise<() => void> =>
  new Promise((resolve) => {
    const round = async (): Promise<void> => {
      await Promise.resolve();
      tick();
      resolve(() => clearInterval(timer));
    };
    const timer = setInterval(() => void round(), 1);
  });

const runningInterval: Hook = (read, until) => startInterval(read).then((clear) => void until.then(clear));

const KEEPERS: Record<string, Hook> = {
  hook: (read) => delay(1).then(read),
  callback: (read) => new Promise((resolve) => stat('.', () => resolve(read()))),
  timeout: (read) => new Promise((resolve) => setTimeout(() => resolve(read()))),
  clearedInterval: async (read) => (await startInterval(read))(),
  intervalAndHook: (read, until) => Promise.all([read(), runningInterval(read, until)]),
  retryAfterStart: (read, until) => {
    let isOver = false;
    void until.then(() => (isOver = true));
    void (async () => {
      for (; !isOver; await delay(1)) read();
    })();
  },
};

@ConfigClass('db')
class Database {
  @Allow() host = '';
}

class Values {
  @ConfigValue('db.host') readonly host!: string;
}

/** Returns what the program reads after a release has changed a value that the hook has read. */
async function valueAfterRelease(hook: Hook, way: 'get' | '@ConfigValue' | 'a class'): Promise<unknown> {
  let end = (): void => undefined;
  const until = new Promise<void>((resolve) => (end = resolve));
  class Worker {
    readonly read: Read;

    constructor(
      @Inject(LiveConfigService) config: LiveConfigService,
      @Inject(Values) values: Values,
      @Inject(Database) database: Database,
    ) {
      const ways = {
        get: () => config.get('db.host'),
        '@ConfigValue': () => values.host,
        'a class': () => database.host,
      };
      this.read = ways[way];
    }

    onModuleInit(): unknown {
      return hook(this.read, until);
    }
  }
  const corral = new TestCorral();
  await corral.publish('shop/mailer', { db: { host: 'old' } });
  const imports = [
    corral.module({ config: { namespace: 'shop', application: 'mailer' } }),
    CorralModule.forFeature([Database]),
  ];
  const root = { module: class Root {}, imports, providers: [Values, Worker] };
  const app = await NestFactory.create(root, new FastifyAdapter(), { logger: false });
  try {
    await app.init();
    await delay(5);
    await corral.publish('shop/mailer', { db: { host: 'new' } });
    await corral.settle();
    return app.get(Worker).read();
  } finally {
    end();
    await app.close();
    await corral.close();
  }
}

it.each(Object.keys(KEEPERS))('keeps a value that the start has read (%s)', async (name) => {
  expect(await valueAfterRelease(KEEPERS[name]!, 'get')).toBe('old');
});

it.each(['get', '@ConfigValue', 'a class'] as const)(
  'only a running interval leaves a value live (%s)',
  async (way) => {
    expect(await valueAfterRelease(runningInterval, way)).toBe('new');
    expect(await valueAfterRelease(KEEPERS['clearedInterval']!, way)).toBe('old');
  },
);
