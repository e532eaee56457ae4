import 'reflect-metadata';
import { type CallHandler, Controller, Inject, UseInterceptors } from '@nestjs/common';
import { describe, expect, it } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { EventPattern, Server } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Transform } from 'class-transformer';
import { Allow } from 'class-validator';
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

it('keeps what a constructor, a factory or a hook reads, but not what their timers, callbacks and loops read', async () => {
  const kept = ['constructor', 'factory', 'hook', 'main', 'constructorTask', 'hookTask', 'joinedTask'].map(
    (name) => `by_${name}`,
  );
  const live = ['timer', 'tick', 'constructorLoop', 'hookLoop', 'olderTimer', 'poll'].map((name) => `by_${name}`);
  const valuesOf = (paths: string[], value: number) => Object.fromEntries(paths.map((path) => [path, value]));
  const read = new Set<string>();
  const readLater = async (config: LiveConfigService, path: string): Promise<void> => {
    await delay(5);
    config.get(path);
    read.add(path);
  };
  const untilRead = async (...paths: string[]): Promise<void> => {
    while (!paths.every((path) => read.has(path))) await delay(5);
  };
  let isOver = false;
  const loop = async (config: LiveConfigService, path: string): Promise<void> => {
    while (!isOver) await readLater(config, path);
  };
  let onTick = (): unknown => undefined;
  const olderTimer = setInterval(() => onTick(), 5);
  class Worker {
    constructor(@Inject(LiveConfigService) private readonly config: LiveConfigService) {
      config.get('by_constructor');
      void loop(config, 'by_constructorLoop');
      onTick = () => readLater(config, 'by_olderTimer');
    }

    onModuleInit(): void {
      void loop(this.config, 'by_hookLoop');
    }
  }
  class Poller {
    constructor(@Inject(LiveConfigService) private readonly config: LiveConfigService) {}

    onModuleInit(): void {
      void readLater(this.config, 'by_poll').then(() => isOver || setTimeout(() => this.onModuleInit(), 5));
    }
  }
  class Vault {
    readonly #ready: Promise<unknown>;
    #open = (): void => undefined;

    constructor(@Inject(LiveConfigService) config: LiveConfigService) {
      // A client leaves promises behind that never settle.
      void new Promise(() => {});
      this.#ready = new Promise<void>((open) => (this.#open = open)).then(() => config.get('by_joinedTask'));
    }

    async onModuleInit(): Promise<void> {
      this.#open();
      await this.#ready;
    }
  }
  class Client {
    constructor(@Inject(LiveConfigService) private readonly config: LiveConfigService) {
      void readLater(config, 'by_constructorTask');
    }

    onModuleInit(): void {
      void readLater(this.config, 'by_hookTask');
    }
  }
  class Database {
    constructor(@Inject(LiveConfigService) private readonly config: LiveConfigService) {}

    async onModuleInit(): Promise<void> {
      setTimeout(() => void readLater(this.config, 'by_timer'));
      process.nextTick(() => void readLater(this.config, 'by_tick'));
      await untilRead(...live, 'by_constructorTask', 'by_hookTask');
      await readLater(this.config, 'by_hook');
    }
  }
  const useFactory = (config: LiveConfigService): Promise<void> =>
    untilRead('by_constructorLoop').then(() => readLater(config, 'by_factory'));
  const corral = new TestCorral();
  await corral.publish('shop/mailer', valuesOf([...kept, ...live], 1));
  const imports = [
    corral.module({ config: { namespace: 'shop', application: 'mailer' } }),
    { module: class Workers {}, providers: [Worker, Poller, Vault, Client] },
  ];
  const providers = [Database, { provide: 'pool', inject: [LiveConfigService], useFactory }];
  const app = await NestFactory.create({ module: class Root {}, imports, providers }, new FastifyAdapter(), {
    logger: false,
  });
  try {
    const config = app.get(LiveConfigService);
    config.get('by_main');
    await app.init();
    read.clear();
    await untilRead('by_constructorLoop', 'by_hookLoop', 'by_poll');
    await corral.publish('shop/mailer', valuesOf([...kept, ...live], 2));
    await corral.settle();
    const seen = Object.fromEntries([...kept, ...live].map((path) => [path, config.get(path)]));
    expect(seen).toEqual({ ...valuesOf(kept, 1), ...valuesOf(live, 2) });
  } finally {
    isOver = true;
    clearInterval(olderTimer);
    await app.close();
    await corral.close();
  }
});

/** The test begins each round of a loop, so that nothing depends on a clock. */
class Rounds {
  #waiting: (() => void)[] = [];

  next(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  async run(): Promise<void> {
    for (const resolve of this.#waiting.splice(0)) resolve();
    await new Promise(setImmediate);
  }
}

interface Reader {
  readonly read: () => unknown;
  readonly rounds: Rounds;
}

/** The code of a provider, which runs in its constructor and may return its `onModuleInit`. */
type Shape = (reader: Reader) => (() => unknown) | undefined;

async function loop({ read, rounds }: Reader): Promise<never> {
  for (;;) {
    read();
    await rounds.next();
  }
}

async function load({ read }: Reader): Promise<unknown> {
  await Promise.resolve();
  return read();
}

const LOOPS: Record<string, Shape> = {
  'a loop that reads before its first await': (reader) => () => void loop(reader),
  'such a loop that another task awaits': (reader) => () => void (async () => await loop(reader))(),
  'a poll with an unreferenced timer': ({ read, rounds }) => {
    const poll = async (): Promise<void> => {
      await Promise.resolve();
      read();
      const timer = setTimeout(() => undefined, 60_000).unref();
      void rounds
        .next()
        .then(() => clearTimeout(timer))
        .then(poll);
    };
    return () => void poll();
  },
  'a loop of a constructor whose hook awaits this.ready': (reader) => {
    const ready = Promise.resolve();
    void ready.then(() => loop(reader));
    return async () => await ready;
  },
};

const COPIES: Record<string, Shape> = {
  'an unawaited task that leaves a promise behind': (reader) => () =>
    void (async () => {
      // NestJS has left the hook after these turns, but has not ended the start.
      for (let turn = 0; turn < 8; turn += 1) await Promise.resolve();
      reader.read();
      await new Promise(() => {});
    })(),
  'a constructor whose helper a loop calls too': (reader) => {
    reader.read();
    return () => void loop(reader);
  },
  'a hook whose asynchronous helper a loop calls too': (reader) => async () => {
    await load(reader);
    void reader.rounds.next().then(() => void load(reader));
  },
  'a loop that ends during the start': (reader) => async () => {
    for (let attempt = 0; attempt < 3; attempt += 1) await load(reader);
  },
};

describe.each(['get', '@ConfigValue', 'a class'] as const)('a value that is read through %s', (way) => {
  async function start(shape: Shape) {
    const rounds = new Rounds();
    const seen: unknown[] = [];
    class Values {
      @ConfigValue('mail.host') readonly host!: string;
    }
    class Worker {
      readonly #hook: ReturnType<Shape>;

      constructor(
        @Inject(LiveConfigService) config: LiveConfigService,
        @Inject(Values) values: Values,
        @Inject(Mail) mail: Mail,
      ) {
        const ways = {
          get: () => config.get('mail.host'),
          '@ConfigValue': () => values.host,
          'a class': () => mail.host,
        };
        this.#hook = shape({ read: () => seen.push(ways[way]()), rounds });
      }

      onModuleInit(): unknown {
        return this.#hook?.();
      }
    }
    const corral = new TestCorral();
    const publish = async (host: string): Promise<void> => {
      await corral.publish('shop/mailer', { mail: { host, key: 'ok', mask: 'x' } });
      await corral.settle();
    };
    await publish('old');
    const imports = [
      corral.module({ config: { namespace: 'shop', application: 'mailer' } }),
      CorralModule.forFeature([Mail]),
    ];
    const root = { module: class Root {}, imports, providers: [Values, Worker] };
    const app = await NestFactory.create(root, new FastifyAdapter(), { logger: false });
    await app.init();
    const close = (): Promise<void> => app.close().then(() => corral.close());
    return { config: app.get(LiveConfigService), corral, publish, rounds, seen, [Symbol.asyncDispose]: close };
  }

  it.each(Object.keys(LOOPS))('is live in %s', async (name) => {
    await using stage = await start(LOOPS[name]!);
    await stage.rounds.run();
    await stage.publish('new');
    await stage.rounds.run();
    expect(stage.seen).toEqual(['old', 'old', 'new']);
  });

  it('takes a release that has come before the second round of a loop', async () => {
    await using stage = await start((reader) => () => void loop(reader));
    await stage.publish('new');
    await stage.rounds.run();
    await stage.corral.settle();
    await stage.rounds.run();
    expect(stage.seen).toEqual(['old', 'old', 'new']);
  });

  it.each(Object.keys(COPIES))('is kept by %s', async (name) => {
    await using stage = await start(COPIES[name]!);
    await stage.rounds.run();
    await stage.publish('new');
    expect([stage.seen[0], stage.config.get('mail.host')]).toEqual(['old', 'old']);
  });
});
