/** The caller is a plain client of gRPC, which knows nothing of a drain. */
import 'reflect-metadata';
import { Client, credentials } from '@grpc/grpc-js';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Controller, type INestMicroservice } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { GrpcMethod, GrpcStreamCall, Transport } from '@nestjs/microservices';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { TestCorral } from '../../testing/index.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';

let folder: string;
let corral: TestCorral;
let app: INestMicroservice;
let client: Client;
let begun: number;

@Controller()
class Pricing {
  @GrpcMethod('Pricing', 'Quote')
  quote(_text: unknown): Promise<object> {
    begun += 1;
    return delay(200, {});
  }

  @GrpcStreamCall('Pricing', 'Upload')
  upload(texts: Readable, answer: (error: null, text: object) => void): void {
    begun += 1;
    texts.resume().on('end', () => answer(null, {}));
  }
}

beforeEach(async () => {
  [folder, corral, begun] = [mkdtempSync(join(tmpdir(), 'corral-grpc-')), new TestCorral(), 0];
  const protoPath = join(folder, 'shop.proto');
  writeFileSync(
    protoPath,
    `syntax = "proto3"; package shop; message Text { string text = 1; }
    service Pricing { rpc Quote(Text) returns (Text); rpc Upload(stream Text) returns (Text); }`,
  );
  const imports = [corral.module({ registerService: { name: 'pricing', drainGraceMs: 0 } })];
  app = await NestFactory.createMicroservice(
    { module: class Root {}, imports, controllers: [Pricing] },
    { transport: Transport.GRPC, options: { package: 'shop', protoPath, url: '127.0.0.1:0' }, logger: false },
  );
  await app.listen();
  const { port } = (await app.get(ServiceRegistrar).whenRegistered).instance;
  client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
});
afterEach(async () => {
  client.close();
  await corral.close();
  rmSync(folder, { recursive: true });
});

const bytes = (buffer: Buffer) => buffer;

it('answers every call that it has begun, although its caller keeps calling', async () => {
  let answered = 0;
  const calls: Promise<unknown>[] = [];
  const quote = (done: (value?: unknown) => void) =>
    client.makeUnaryRequest('/shop.Pricing/Quote', bytes, bytes, Buffer.alloc(0), (error) => done(error ?? answered++));
  const load = setInterval(() => calls.push(new Promise(quote)), 20);
  while (begun < 3) await delay(5);
  await app.close();
  clearInterval(load);
  await Promise.all(calls);
  expect(answered).toBe(begun);
});

it('waits for a stream whose handler has returned and answers by a callback', async () => {
  let upload!: { end(): void };
  const error = new Promise(
    (done) => (upload = client.makeClientStreamRequest('/shop.Pricing/Upload', bytes, bytes, done)),
  );
  while (begun === 0) await delay(5);
  await Promise.all([app.close(), delay(1000).then(() => upload.end())]);
  expect(await error).toBeNull();
});
