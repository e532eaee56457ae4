/** A real HTTP server on an ensemble in memory: when an application is offered, when it is idle, and how its streams end. */
import 'reflect-metadata';
import { changeAvailability } from '@corral/api/internal';
import type { Client } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { Registry } from '@corral/registry';
import type { CorralUses } from '@corral/sdk/internal';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Controller, Get, type INestApplication, Module, Post, ServiceUnavailableException, Sse } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Transport } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { once } from 'node:events';
import { Agent, type IncomingMessage, request, type Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { interval, map, type Observable, Subject, takeUntil } from 'rxjs';
import { CorralModule } from '../corral.module.js';
import { CorralHealthIndicator } from '../health/corral.health.js';
import { CorralReadinessIndicator } from '../health/corral.readiness.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';

@Controller()
class Pages {
  isWarm = true;
  finishSlowCall = (): void => undefined;
  readonly #stopping = new Subject<void>();

  constructor(private readonly readiness: CorralReadinessIndicator) {}

  @Get('ready')
  ready(): string {
    if (!this.isWarm || this.readiness.check().corral.status === 'down') throw new ServiceUnavailableException();
    return 'ready';
  }

  @Get('slow-check')
  slowCheck(): Promise<void> {
    return this.slow();
  }

  @Post('slow')
  slow(): Promise<void> {
    return new Promise((resolve) => (this.finishSlowCall = resolve));
  }

  @Sse('prices')
  prices(): Observable<{ data: string }> {
    return interval(10).pipe(
      map((count) => ({ data: String(count) })),
      takeUntil(this.#stopping),
    );
  }

  onModuleDestroy(): void {
    this.#stopping.next();
  }
}

let ensemble: TestEnsemble;
let client: Client;
let operator: Client;
let app: INestApplication;
let agent: Agent;

beforeEach(() => {
  ensemble = new TestEnsemble();
  ensemble.automatic();
  [client, operator] = [ensemble.client(), ensemble.client()];
  agent = new Agent({ keepAlive: true });
});

afterEach(async () => {
  agent.destroy();
  await app.close();
  await Promise.all([client.close(), operator.close()]);
  ensemble.stopAutomatic();
});

async function start(uses: CorralUses = {}, isWarm = true, adapter = new FastifyAdapter()): Promise<void> {
  const registerService = { name: 'pricing', id: 'a', drainGraceMs: 0, leaveTimeoutMs: 100, ...uses.registerService };
  @Module({ imports: [CorralModule.forRoot({ client, ...uses, registerService })], controllers: [Pages] })
  class Root {}
  app = await NestFactory.create(Root, adapter, { logger: false, abortOnError: false });
  app.get(Pages).isWarm = isWarm;
  await app.listen(0, '127.0.0.1');
}

const port = (): number => ((app.getHttpServer() as Server).address() as AddressInfo).port;
const readiness = (): { status: string; reason?: string } => app.get(CorralReadinessIndicator).check().corral;
const listed = async () => (await new Registry(operator).instances('pricing'))[0];

async function send(method: string, path: string, headers = {}): Promise<IncomingMessage> {
  const [response] = (await once(request({ agent, headers, method, path, port: port() }).end(), 'response')) as [
    IncomingMessage,
  ];
  return response.resume();
}

/** The server and its probes run in real time. The test's own time limit ends the wait. */
async function until(isReached: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isReached())) await delay(20);
}

function setStatus(status: 'DRAINING' | 'UP'): Promise<boolean> {
  return changeAvailability(
    operator,
    new Registry(operator),
    { service: 'pricing', id: 'a' },
    { status },
    () => undefined,
  );
}

it('is offered only when its own check has passed, also if that check asks the readiness indicator', async () => {
  await start({ registerService: { name: 'pricing', check: { kind: 'http', path: '/ready' } } }, false);
  await app.get(ServiceRegistrar).whenRegistered;
  expect((await listed())?.status).toBe('DOWN');
  expect(app.get(ServiceRegistrar).notServingReason).toBe('its health check has not passed yet: the status is 503');
  app.get(Pages).isWarm = true;
  await until(async () => (await listed())?.status === 'UP');
  expect((await send('GET', '/ready')).statusCode).toBe(200);
});

it('serves during its drain although return503OnClosing is set, and refuses afterwards', async () => {
  const imports = [CorralModule.forRoot({ client })];
  const options = { logger: false as const, return503OnClosing: true };
  app = await NestFactory.create(
    { module: class Root {}, imports, controllers: [Pages] },
    new FastifyAdapter(),
    options,
  );
  await app.listen(0, '127.0.0.1');
  const statuses: unknown[] = [];
  const ask = async () => void statuses.push((await send('GET', '/unknown')).statusCode);
  const slowCall = send('POST', '/slow');
  await once(app.getHttpServer() as Server, 'request');
  const pages = Object.assign(app.get(Pages), { beforeApplicationShutdown: () => ask().catch(() => undefined) });
  const closing = app.close();
  await ask();
  pages.finishSlowCall();
  await Promise.all([slowCall, closing]);
  expect(statuses).toEqual([404, 503]);
});

it('is not ready for Kubernetes while its own check waits for an answer', async () => {
  await start({ registerService: { name: 'pricing', check: { kind: 'http', path: '/slow-check', timeoutMs: 4000 } } });
  await once(app.getHttpServer() as Server, 'request');
  const { statusCode } = await send('GET', '/ready', { 'user-agent': 'kube-probe/1.31' });
  app.get(Pages).finishSlowCall();
  expect(statusCode).toBe(503);
});

it('is not ready for a load balancer that probes the path of its own check at the same time', async () => {
  await start({ registerService: { name: 'pricing', check: { kind: 'http', path: '/slow-check', timeoutMs: 4000 } } });
  const server = app.getHttpServer() as Server;
  await once(server, 'request');
  const answered = send('GET', '/slow-check', { 'user-agent': 'ELB-HealthChecker/2.0' }).catch(() => undefined);
  await once(server, 'request');
  const { status } = readiness();
  agent.destroy();
  await answered;
  expect(status).toBe('down');
});

it('stays DOWN after its check has passed, if the application has set that status itself', async () => {
  await start({ registerService: { name: 'pricing', check: { kind: 'http', path: '/ready' } } }, false);
  const registrar = app.get(ServiceRegistrar);
  const registration = await registrar.whenRegistered;
  await registration.update({ status: 'DOWN' });
  app.get(Pages).isWarm = true;
  await until(() => registrar.notServingReason?.includes('health check') !== true);
  expect(registrar.notServingReason).toBe('its process reports that it is not ready');
  await registration.update({ status: 'UP' });
  expect((await listed())?.status).toBe('UP');
});

it('is not ready while it is drained, and stays ready during an outage', async () => {
  await start();
  await app.get(ServiceRegistrar).whenRegistered;
  await setStatus('DRAINING');
  await until(() => readiness().status === 'down');
  expect(readiness().reason).toBe('it is drained by an operator or an evacuation');
  expect(app.get(CorralHealthIndicator).check().corral.status).toBe('up');
  await setStatus('UP');
  await until(() => readiness().status === 'up');
  ensemble.cut(client);
  await until(() => client.state === 'suspended');
  expect(readiness()).toEqual({ status: 'up' });
});

it('is neither ready nor healthy when the ensemble refuses its credentials', async () => {
  await client.close();
  client = ensemble.client({ auth: [{ scheme: 'token', data: 'of-another-cluster' }] });
  await start();
  await until(() => client.state === 'closed');
  await delay(0);
  expect(readiness()).toEqual({ status: 'down', reason: expect.stringContaining('credentials') });
  expect(app.get(CorralHealthIndicator).check().corral.status).toBe('down');
});

it('reports calls and WebSockets while it is drained, and ends connections between two calls', async () => {
  await start();
  await app.get(ServiceRegistrar).whenRegistered;
  const server = app.getHttpServer() as Server;
  server.on('upgrade', (_request, socket: Socket) => socket.on('end', () => socket.destroy()).resume());
  const webSocket = connect(port(), '127.0.0.1');
  webSocket.write('GET / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n');
  await once(server, 'upgrade');
  const slow = send('POST', '/slow');
  await once(server, 'request');
  expect((await send('GET', '/ready')).headers.connection).toBe('keep-alive');
  await setStatus('DRAINING');
  await until(async () => (await listed())?.drain?.activity === 'busy');
  expect((await listed())?.drain?.detail).toBe('2 calls in flight from 127.0.0.1');
  expect((await send('GET', '/ready')).headers.connection).toBe('close');
  webSocket.end();
  app.get(Pages).finishSlowCall();
  // The call began before the drain, and its connection must not bring another one either.
  expect(await slow).toMatchObject({ statusCode: 201, headers: { connection: 'close' } });
  await until(async () => (await listed())?.drain?.activity === 'idle');
  expect((await listed())?.status).toBe('DRAINING');
}, 20_000);

it.each(['HTTP/2', 'a TCP microservice'])(
  'does not claim to be idle with %s, whose connections it cannot count',
  async (server) => {
    await start({}, true, new FastifyAdapter(server === 'HTTP/2' ? ({ http2: true } as never) : undefined));
    if (server !== 'HTTP/2') app.connectMicroservice({ transport: Transport.TCP, options: { port: 0 } });
    await app.get(ServiceRegistrar).whenRegistered;
    await setStatus('DRAINING');
    await until(async () => (await listed())?.drain?.activity !== 'unknown');
    expect((await listed())?.drain?.activity).toBe('quiet');
  },
  20_000,
);

it('becomes quiet although a probe keeps asking, when it also has a microservice', async () => {
  await start();
  app.connectMicroservice({ transport: Transport.TCP, options: { port: 0 } });
  await app.get(ServiceRegistrar).whenRegistered;
  await setStatus('DRAINING');
  await until(async () => {
    await send('GET', '/ready');
    await delay(500);
    return (await listed())?.drain?.activity === 'quiet';
  });
  expect((await listed())?.status).toBe('DRAINING');
}, 20_000);

it('runs the hook that ends an endless stream without waiting for shutdownTimeoutMs', async () => {
  await start({ shutdownStreamTimeoutMs: 50, shutdownTimeoutMs: 600_000 });
  const stream = await send('GET', '/prices');
  const ended = once(stream, 'end').then(() => agent.destroy());
  await Promise.all([app.close(), ended]);
  expect(stream.complete).toBe(true);
});
