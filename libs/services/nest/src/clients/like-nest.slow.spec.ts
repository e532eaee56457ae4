/** The clients of `forClients` beside those of Nest's `ClientsModule`, on the same real servers. Both must pass the same tests. */
import 'reflect-metadata';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type Client as RawClient, type ClientReadableStream, Metadata } from '@grpc/grpc-js';
import { afterAll, afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Controller, type DynamicModule, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  ClientGrpcProxy,
  ClientProxy,
  ClientsModule,
  GrpcMethod,
  MessagePattern,
  Transport,
} from '@nestjs/microservices';
import { firstValueFrom, type Observable, of } from 'rxjs';
import { TestCorral } from '../../testing/index.js';
import { CorralModule } from '../corral.module.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import type { ServiceClientSettings } from './check-client-settings.js';

interface Text {
  text: string;
}
interface Pricing {
  quote(request: Text, ...rest: unknown[]): Observable<Text>;
}
interface RawPricing extends RawClient {
  quote(request: Text, answer: (error: Error | null, text?: Text) => void): { cancel(): void };
  list(request: Text): ClientReadableStream<Text>;
}

const folder = mkdtempSync(join(tmpdir(), 'corral-clients-'));
const grpc = { package: 'shop', protoPath: join(folder, 'shop.proto') };
writeFileSync(
  grpc.protoPath,
  `syntax = "proto3"; package shop; message Text { string text = 1; }
  service Pricing { rpc Quote(Text) returns (Text); rpc List(Text) returns (stream Text); }`,
);

let hang: (instance: object) => Promise<void>;

@Controller()
class PricingController {
  @MessagePattern('quote', Transport.TCP)
  async message(text: string) {
    if (text === 'hang') await hang(this);
    return `price of ${text}`;
  }

  @GrpcMethod('Pricing', 'Quote')
  async quote({ text }: Text, metadata: Metadata) {
    if (text === 'slow') await delay(300);
    if (text === 'hang') await hang(this);
    return { text: [text, ...metadata.get('trace')].join(' ') };
  }

  @GrpcMethod('Pricing', 'List')
  list() {
    return of({ text: 'one' }, { text: 'two' });
  }
}

let corral: TestCorral;
let apps: INestApplicationContext[];

beforeEach(() => {
  [corral, apps] = [new TestCorral(), []];
});
afterEach(async () => {
  for (const app of apps.reverse()) await app.close();
  await corral.close();
});
afterAll(() => rmSync(folder, { recursive: true }));

const root = (metadata: Omit<DynamicModule, 'module'>) => ({ module: class Root {}, ...metadata });

/** Nothing calls `announce`: a microservice registers by itself. */
async function start<Client>(maker: string, protocol: 'grpc' | 'tcp', settings: ServiceClientSettings = {}) {
  const transportOn = (port: number) =>
    protocol === 'tcp'
      ? ({ transport: Transport.TCP, options: { host: '127.0.0.1', port } } as const)
      : ({ transport: Transport.GRPC, options: { ...grpc, url: `127.0.0.1:${port}` } } as const);
  const imports = [corral.module({ registerService: { name: 'pricing' } })];
  const server = await NestFactory.createMicroservice(root({ imports, controllers: [PricingController] }), {
    ...transportOn(0),
    logger: false,
  });
  apps.push(server);
  await server.listen();
  const { port } = (await server.get(ServiceRegistrar).whenRegistered).instance;
  const own = { provide: 'it', service: 'pricing', connectTimeoutMs: 60_000, ...settings };
  const clients =
    maker === 'ClientsModule'
      ? ClientsModule.register([{ name: 'it', ...transportOn(port!) }])
      : CorralModule.forClients([{ ...own, ...(protocol === 'grpc' && { grpc }) }]);
  const caller = await NestFactory.createApplicationContext(root({ imports: [corral.module(), clients] }), {
    logger: false,
  });
  apps.push(caller);
  const stopServer = async () => {
    await apps.shift()!.close();
    await corral.settle();
  };
  return { client: caller.get<Client>('it'), stopServer };
}

describe.each(['ClientsModule', 'forClients'])('a client of %s', (maker) => {
  describe('for TCP', () => {
    it('tells its status and the events of its socket', async () => {
      const { client, stopServer } = await start<ClientProxy<Record<string, () => void>>>(maker, 'tcp');
      const [statuses, events] = [[] as string[], [] as string[]];
      client.status.subscribe((status) => statuses.push(status));
      client.on('connect', () => events.push('connect'));
      const closed = new Promise<void>((resolve) => client.on('close', resolve));
      expect([client instanceof ClientProxy, statuses]).toEqual([true, []]);
      await client.connect();
      expect(statuses).toEqual(['connected']);
      expect(await firstValueFrom(client.send('quote', 'tea'))).toBe('price of tea');
      await Promise.all([stopServer(), closed]);
      expect([statuses, events]).toEqual([['connected', 'disconnected'], ['connect']]);
    });

    it('connects again with the first message after close()', async () => {
      const { client } = await start<ClientProxy>(maker, 'tcp');
      await firstValueFrom(client.send('quote', 'tea'));
      client.close();
      expect(await firstValueFrom(client.send('quote', 'hat'))).toBe('price of hat');
      expect(await firstValueFrom(client.status)).toBe('connected');
    });

    it('calls its dispatch hook once for each message, and rejects a message without data', async () => {
      const { client } = await start<ClientProxy>(maker, 'tcp');
      const patterns: unknown[] = [];
      client.setOnDispatchHook(({ pattern }) => void patterns.push(pattern));
      await firstValueFrom(client.send('quote', 'tea'));
      await expect(firstValueFrom(client.send('quote', undefined))).rejects.toThrow('invalid data');
      expect(patterns).toEqual(['quote']);
    });
  });

  describe('for gRPC', () => {
    const pricingOf = (client: ClientGrpcProxy) => client.getService<Pricing>('Pricing');

    it("obeys the call's own deadline, whether that is longer or shorter than timeoutMs", async () => {
      const pricing = pricingOf((await start<ClientGrpcProxy>(maker, 'grpc', { timeoutMs: 150 })).client);
      await corral.settle();
      const within = (ms: number) =>
        firstValueFrom(pricing.quote({ text: 'slow' }, new Metadata(), { deadline: Date.now() + ms }));
      expect(await within(60_000)).toEqual({ text: 'slow' });
      await expect(within(20)).rejects.toMatchObject({ code: 4 });
    });

    it('sends the metadata of its dispatch hook', async () => {
      const { client } = await start<ClientGrpcProxy>(maker, 'grpc');
      client.setOnDispatchHook((packet) => void (packet.metadata = { trace: 'abc' }));
      expect(await firstValueFrom(pricingOf(client).quote({ text: 'tea' }))).toEqual({ text: 'tea abc' });
    });

    it("hands out gRPC's own client, which can call, stream, cancel and wait until it is ready", async () => {
      const { client } = await start<ClientGrpcProxy>(maker, 'grpc');
      const raw = client.getClientByServiceName<RawPricing>('Pricing');
      const cancelled = new Promise((resolve) => raw.quote({ text: 'tea' }, resolve).cancel());
      expect(await cancelled).toMatchObject({ code: 1 });
      await promisify(raw.waitForReady.bind(raw))(Date.now() + 60_000);
      expect(await promisify(raw.quote.bind(raw))({ text: 'tea' })).toEqual({ text: 'tea' });
      const texts: Text[] = [];
      await once(
        raw.list({ text: '' }).on('data', (text: Text) => texts.push(text)),
        'end',
      );
      expect(texts).toEqual([{ text: 'one' }, { text: 'two' }]);
    });

    it('fails with UNAVAILABLE while the service is down', async () => {
      const { client, stopServer } = await start<ClientGrpcProxy>(maker, 'grpc');
      await stopServer();
      const unavailable = { code: 14, details: expect.any(String) };
      await expect(firstValueFrom(pricingOf(client).quote({ text: 'tea' }))).rejects.toMatchObject(unavailable);
      const raw = client.getClientByServiceName<RawPricing>('Pricing');
      await expect(promisify(raw.quote.bind(raw))({ text: 'tea' })).rejects.toMatchObject(unavailable);
    });

    it('explains what gRPC does not support', async () => {
      const { client } = await start<ClientGrpcProxy>(maker, 'grpc');
      expect(client).toBeInstanceOf(ClientGrpcProxy);
      for (const use of [() => client.status, () => client.unwrap(), () => client.send('quote', {})])
        expect(use).toThrow(/not supported/);
      expect(() => client.getService('Missing')).toThrow('invalid gRPC service');
    });
  });
});

it('timeoutMs limits a gRPC call that has no deadline', async () => {
  const { client } = await start<ClientGrpcProxy>('forClients', 'grpc', { timeoutMs: 150 });
  await corral.settle();
  const answer = firstValueFrom(client.getService<Pricing>('Pricing').quote({ text: 'slow' }));
  await expect(answer).rejects.toMatchObject({ name: 'ServiceTimeoutError', code: 4 });
});

it.each(['TCP', 'gRPC', "gRPC's own client"])(
  'an instance that hangs is ejected although the caller ends each call on a timer of its own: %s',
  async (way) => {
    const protocol = way === 'TCP' ? 'tcp' : 'grpc';
    await start('forClients', protocol);
    const { client } = await start<ClientGrpcProxy & ClientProxy>('forClients', protocol);
    await corral.settle();
    const call = (next: () => void): (() => void) => {
      const request = { text: 'hang' };
      if (way === "gRPC's own client") {
        const raw = client.getClientByServiceName<RawPricing>('Pricing').quote(request, (error) => error ?? next());
        return () => raw.cancel();
      }
      const answers =
        way === 'TCP' ? client.send('quote', 'hang') : client.getService<Pricing>('Pricing').quote(request);
      const subscription = answers.subscribe(next);
      return () => subscription.unsubscribe();
    };
    const waiting: (() => void)[] = [];
    let hanging: object | undefined;
    for (let i = 0; i < 40; i += 1) {
      let cancel!: () => void;
      await new Promise<void>((resolve) => {
        hang = async (instance) => {
          if ((hanging ??= instance) !== instance) return;
          void delay(30).then(resolve);
          await new Promise<void>((end) => waiting.push(end));
        };
        cancel = call(resolve);
      });
      await delay(2);
      cancel();
    }
    for (const end of waiting) end();
    expect(waiting.length).toBeLessThan(10);
  },
);
