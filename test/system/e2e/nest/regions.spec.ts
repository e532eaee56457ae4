/** A NestJS application with a region, as its backends see it. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { type ServiceClient, ServiceHttp } from '@corral/nest';
import { type Registration, Registry } from '@corral/registry';
import { firstValueFrom } from 'rxjs';
import { type RunningServer, startCorral } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { startApplication } from './application-context.js';
import { TcpService } from './tcp-service.js';

const SESSION = { sessionTimeoutMs: 30_000 };
const PATIENT = { timeoutMs: 30_000, ejection: { consecutiveFailures: 1, baseMs: 200 } };
const CALLS = 6;

/** An instance that answers with its region, over TCP as `greeter` and over HTTP as `web`. */
class Backend {
  readonly registrations: Registration[] = [];
  readonly #tcp: TcpService;
  readonly #http: Server;

  constructor(readonly region: string) {
    this.#tcp = new TcpService((message) => message.answer(region));
    this.#http = createServer((_request, response) => response.setHeader('Connection', 'close').end(region));
  }

  async start(client: Client): Promise<void> {
    await once(this.#http.listen(0, '127.0.0.1'), 'listening');
    const ports = { greeter: await this.#tcp.listen(), web: (this.#http.address() as AddressInfo).port };
    const registry = new Registry(client, { region: this.region });
    for (const [service, port] of Object.entries(ports)) {
      this.registrations.push(await registry.register({ service, id: this.region, address: '127.0.0.1', port }));
    }
  }

  /** Stops serving, but stays registered. */
  async die(): Promise<void> {
    await Promise.all([this.#tcp.die(), new Promise((resolve) => this.#http.close(resolve))]);
  }
}

const [near, far] = [new Backend('eu'), new Backend('us')];
let server: RunningServer;
let client: Client;
let application: Awaited<ReturnType<typeof startApplication>>;

beforeAll(async () => {
  server = await startCorral();
  const connect = `127.0.0.1:${server.clientPort}`;
  client = new Client({ connect, ...SESSION }).start();
  await Promise.all([near.start(client), far.start(client)]);
  application = await startApplication(
    { connect, ...SESSION, registry: { region: 'eu' }, http: { services: ['web'], ...PATIENT } },
    [{ provide: 'greeter', service: 'greeter', ...PATIENT }],
  );
});

afterAll(async () => {
  await application?.close();
  await Promise.all([near.die(), far.die(), client?.close()]);
  await server?.stop();
});

/** The regions that answer several messages and HTTP calls. @throws the first failure */
async function whoAnswers(): Promise<string> {
  const regions = new Set<string>();
  for (let call = 0; call < CALLS; call += 1) {
    regions.add(await firstValueFrom(application.get<ServiceClient>('greeter').send<string>('greet', {})));
    regions.add(await (await application.get(ServiceHttp).fetch('http://web/')).text());
  }
  return [...regions].sort().join();
}

it('calls its own region, another while that is down or dead, and returns', async () => {
  const setNear = (status: 'DOWN' | 'UP') => Promise.all(near.registrations.map((each) => each.update({ status })));
  expect(await whoAnswers()).toBe('eu');
  await setNear('DOWN');
  await until('the other region answers', whoAnswers, (regions) => regions === 'us');
  await setNear('UP');
  await until('the own region answers again', whoAnswers, (regions) => regions === 'eu');
  await near.die();
  await until('the other region answers for the dead one', whoAnswers, (regions) => regions === 'us');
});
