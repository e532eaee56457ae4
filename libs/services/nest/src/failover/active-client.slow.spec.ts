import 'reflect-metadata';
import { afterAll, expect, it, jest } from '@jest/globals';
import { Discovery, RoleHolders } from '@corral/sdk/internal';
import { Controller, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type ClientGrpc,
  type ClientProxy,
  EventPattern,
  GrpcMethod,
  MessagePattern,
  RpcException,
  Transport,
} from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { firstValueFrom, type Observable } from 'rxjs';
import { TestCorral } from '../../testing/index.js';
import { CorralModule } from '../corral.module.js';
import { RunWhileActive } from './run-while-active.decorator.js';

interface Text {
  text: string;
}

const folder = mkdtempSync(join(tmpdir(), 'corral-active-'));
const grpc = { package: 'shop', protoPath: join(folder, 'shop.proto') };
writeFileSync(
  grpc.protoPath,
  'syntax = "proto3"; package shop; message Text { string text = 1; } service Orders { rpc Add(Text) returns (Text); }',
);
afterAll(() => rmSync(folder, { recursive: true }));

it.each(['TCP', 'gRPC'])(
  'a call by %s waits for the transport of a hybrid active without reading its service, and is repeated only after the status 421',
  async (protocol) => {
    const received: string[] = [];
    @Controller()
    class Orders {
      @RunWhileActive('primary') takeOver(): void {}

      @MessagePattern('add', Transport.TCP)
      message(order: Text): Text {
        return this.add(order);
      }

      @GrpcMethod('Orders', 'Add')
      add({ text }: Text): Text {
        if (received.push(text) < 3) throw new RpcException({ status: 421, message: 'not the active' });
        if (text === 'hat') throw new RpcException({ code: 14, message: 'no database' });
        return { text: `added ${text}` };
      }
    }
    const corral = new TestCorral();
    const apps: INestApplicationContext[] = [];
    try {
      const client = CorralModule.forActive([
        { provide: 'it', group: 'primary', ...(protocol === 'gRPC' && { grpc }) },
      ]);
      const root = { module: class Gateway {}, imports: [corral.module(), client] };
      const gateway = await NestFactory.createApplicationContext(root, { logger: false });
      apps.push(gateway);
      jest.spyOn(gateway.get(Discovery), 'pool').mockImplementation(() => {
        throw new Error('the token may read only the group');
      });
      const orders = gateway.get<ClientGrpc & ClientProxy>('it');
      const add = (text: string): Promise<Text> =>
        firstValueFrom(
          protocol === 'TCP'
            ? orders.send<Text>('add', { text })
            : orders.getService<{ add(order: Text): Observable<Text> }>('Orders').add({ text }),
        );
      const early = add('tea');

      const imports = [corral.module({ registerService: { name: 'orders', drainGraceMs: 0 } })];
      const service = await NestFactory.create(
        { module: class Service {}, imports, controllers: [Orders] },
        new FastifyAdapter(),
        { logger: false },
      );
      apps.push(service);
      service.connectMicroservice({ transport: Transport.TCP, options: { host: '127.0.0.1', port: 0 } });
      service.connectMicroservice({ transport: Transport.GRPC, options: { ...grpc, url: '127.0.0.1:0' } });
      await service.listen(0, '127.0.0.1');
      while ((await gateway.get(RoleHolders).activeOf('primary')) === undefined) await delay(20);
      await service.startAllMicroservices();

      expect(await early).toEqual({ text: 'added tea' });
      await expect(add('hat')).rejects.toMatchObject({ code: 14 });
      expect(received).toEqual(['tea', 'tea', 'tea', 'hat']);
    } finally {
      for (const app of apps) await app.close();
      await corral.close();
    }
  },
);

it('an event is repeated only after the status 421, and its sender does not wait for the handler', async () => {
  const received: string[] = [];
  let finish = (): void => undefined;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  @Controller()
  class Orders {
    @RunWhileActive('orders') takeOver(): void {}

    @EventPattern('added')
    async added(text: string): Promise<void> {
      received.push(text);
      if (text === 'hat') throw new RpcException('no database');
      if (received.length < 4) throw new RpcException({ status: 421 });
      await finished;
    }
  }
  const corral = new TestCorral();
  const imports = [
    corral.module({ registerService: { name: 'orders', drainGraceMs: 0 } }),
    CorralModule.forActive([{ provide: 'it', group: 'orders' }]),
  ];
  const app = await NestFactory.createMicroservice(
    { module: class Service {}, imports, controllers: [Orders] },
    { transport: Transport.TCP, options: { host: '127.0.0.1', port: 0 }, logger: false },
  );
  try {
    await app.listen();
    for (const text of ['hat', 'tea']) await firstValueFrom(app.get<ClientProxy>('it').emit('added', text));
    while (received.length < 4) await delay(20);
    expect(received).toEqual(['hat', 'tea', 'tea', 'tea']);
  } finally {
    finish();
    await app.close();
    await corral.close();
  }
});

it('events keep their order while there is no active, and while it refuses them', async () => {
  const [taken, refused] = [[], []] as [number[], number[]];
  let isRefusing = false;
  @Controller()
  class Orders {
    @RunWhileActive('orders') takeOver(): void {}

    @EventPattern('added')
    added(n: number): void {
      (isRefusing ? refused : taken).push(n);
      if (isRefusing) throw new RpcException({ status: 421 });
    }
  }
  const corral = new TestCorral();
  const imports = [
    corral.module({ registerService: { name: 'orders', drainGraceMs: 0 } }),
    CorralModule.forActive([{ provide: 'it', group: 'orders' }]),
  ];
  const app = await NestFactory.createMicroservice(
    { module: class Service {}, imports, controllers: [Orders] },
    { transport: Transport.TCP, options: { host: '127.0.0.1', port: 0 }, logger: false },
  );
  let count = 0;
  const emit = async (): Promise<void> => {
    for (let i = 0; i < 10; i += 1, await delay(15)) app.get<ClientProxy>('it').emit('added', count++);
  };
  try {
    await emit();
    await app.listen();
    while (taken.length < count) await delay(20);
    isRefusing = true;
    await emit();
    while (refused.length < 3) await delay(20);
    isRefusing = false;
    await emit();
    while (taken.length < count) await delay(20);
    expect(taken).toEqual([...Array(count).keys()]);
  } finally {
    await app.close();
    await corral.close();
  }
});
