import 'reflect-metadata';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { RoleHolders } from '@corral/sdk/internal';
import { Controller, type INestApplication, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, Server, Transport } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { setTimeout as delay } from 'node:timers/promises';
import { TestCorral } from '../../testing/index.js';
import { RunWhileActive } from '../failover/run-while-active.decorator.js';
import { CorralReadinessIndicator } from '../health/corral.readiness.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';

const TCP = { transport: Transport.TCP, options: { host: '127.0.0.1', port: 0 } } as const;

let corral: TestCorral;
let app: INestApplication;
let [taken, sent] = [0, 0];

/** A custom transport, which takes messages until it is closed. */
class Queue extends Server {
  #timer: NodeJS.Timeout | undefined;

  listen(ready: () => void): void {
    this.#timer = setInterval(
      () => void this.handleEvent('mail', { pattern: 'mail', data: (taken += 1) }, {} as never),
      20,
    );
    ready();
  }
  close(): void {
    clearInterval(this.#timer);
  }
  on(): void {}
  unwrap<T>(): T {
    return this as unknown as T;
  }
}

@Controller()
class Mailer {
  @EventPattern('mail')
  async send(_id: unknown): Promise<void> {
    await delay(200);
    sent += 1;
  }
}

async function create(...providers: Provider[]): Promise<ServiceRegistrar> {
  const imports = [corral.module({ registerService: { name: 'mailer', drainGraceMs: 0 } })];
  const root = { module: class Root {}, imports, providers, controllers: [Mailer] };
  app = await NestFactory.create(root, new FastifyAdapter(), { logger: false });
  return app.get(ServiceRegistrar);
}

const readiness = (): string => app.get(CorralReadinessIndicator).check().corral.status;

beforeEach(() => void (corral = new TestCorral()));
afterEach(async () => {
  await app.close();
  await corral.close();
});

it('registers a hybrid application that does not listen on HTTP, and moves its main port and its role when it does', async () => {
  class Work {
    @RunWhileActive('mailer') takeOver(): void {}
  }
  const registrar = await create(Work);
  app.connectMicroservice(TCP);
  await app.startAllMicroservices();
  const registration = await registrar.whenRegistered;
  expect(registration.instance.ports).toEqual({ tcp: registration.instance.port });
  const tcp = registration.instance.port;
  const untilActiveAt = async (port: number | undefined): Promise<void> => {
    while ((await app.get(RoleHolders).activeOf('mailer'))?.address !== `127.0.0.1:${port}`) await delay(20);
  };
  await app.init();
  await untilActiveAt(tcp);
  await app.listen(0, '127.0.0.1');
  const http = Number(new URL(await app.getUrl()).port);
  await untilActiveAt(http);
  expect(registration.instance).toMatchObject({ port: http, ports: { http, tcp } });
});

it('registers only after a slow hook, and then with HTTP as the main port', async () => {
  const registrar = await create({ provide: 'database', useValue: { onModuleInit: () => delay(1500) } });
  app.connectMicroservice(TCP);
  await app.startAllMicroservices();
  await app.listen(0, '127.0.0.1');
  const { port, ports } = (await registrar.whenRegistered).instance;
  expect(ports).toEqual({ http: port, tcp: expect.any(Number) });
});

it('is DOWN while the application reports that it is not ready', async () => {
  const registrar = await create();
  registrar.setReady(false);
  app.connectMicroservice(TCP);
  await app.startAllMicroservices();
  const registration = await registrar.whenRegistered;
  const seen = [[registration.instance.status, readiness()]];
  for (const isReady of [true, false]) {
    registrar.setReady(isReady);
    await corral.settle();
    seen.push([registration.instance.status, readiness()]);
  }
  expect(seen).toEqual([
    ['DOWN', 'down'],
    ['UP', 'up'],
    ['DOWN', 'down'],
  ]);
});

it('a consumer is ready and takes roles without a registration, and finishes its messages before the hooks', async () => {
  let isActive = false;
  let unfinished: number | undefined;
  class Work {
    @RunWhileActive('mailer') takeOver(): void {
      isActive = true;
    }
    onModuleDestroy(): void {
      unfinished ??= taken - sent;
    }
  }
  const registrar = await create(Work);
  app.connectMicroservice({ strategy: new Queue() });
  await app.startAllMicroservices();
  await app.init();
  while (!isActive) await delay(50);
  expect([readiness(), registrar.registration]).toEqual(['up', undefined]);
  await app.close();
  expect([sent > 0, unfinished]).toEqual([true, 0]);
});

it.each([
  ['true', false],
  ['consumer', true],
])('a process with CORRAL_GUEST=%s starts its TCP transport, and takes messages: %s', async (CORRAL_GUEST, takes) => {
  const environment = jest.replaceProperty(process, 'env', { ...process.env, CORRAL_GUEST });
  try {
    taken = 0;
    const registrar = await create();
    const tcp = app.connectMicroservice(TCP);
    app.connectMicroservice({ strategy: new Queue() });
    await app.startAllMicroservices();
    await app.init();
    await delay(100);
    expect([taken > 0, tcp.unwrap<{ listening: boolean }>().listening, registrar.state]).toEqual([takes, true, 'none']);
  } finally {
    environment.restore();
  }
});
