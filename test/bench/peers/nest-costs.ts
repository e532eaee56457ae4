/**
 * Prints what importing `@corral/nest` costs, and the CPU time of its own code for one request. The benchmark copies this program beside
 * the package that it measures. Requests are events without a socket, because a real one costs a hundred times as much as Corral's part.
 */
import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { EventEmitter } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

const REQUESTS = 1_000_000;

const cpuUs = (): number => process.cpuUsage().user + process.cpuUsage().system;
function residentMb(): number {
  globalThis.gc!();
  globalThis.gc!();
  return process.memoryUsage.rss() / 1e6;
}

const [beforeMb, beforeUs] = [residentMb(), cpuUs()];
const { ConfigValue, CorralModule } = await import('@corral/nest');
const [importMs, importMb] = [(cpuUs() - beforeUs) / 1000, residentMb() - beforeMb];

@Injectable()
class Prices {
  @ConfigValue('discount') readonly discount!: number;
}

class Response extends EventEmitter {
  readonly req = { headers: { 'user-agent': 'bench' }, httpVersionMajor: 1, url: '/price' };
  readonly headersSent = true;
  readonly writableEnded = true;
  readonly statusCode = 200;
}

function requestNs(server: EventEmitter, prices: Prices): number {
  const startUs = cpuUs();
  let sum = 0;
  for (let count = 0; count < REQUESTS; count += 1) {
    const response = new Response();
    server.emit('request', response.req, response);
    sum += prices.discount;
    response.emit('close');
  }
  if (sum !== REQUESTS) throw new Error('the service has not read its configuration');
  return ((cpuUs() - startUs) * 1000) / REQUESTS;
}

const imports = [
  CorralModule.forRoot({ registerService: { name: 'costs' }, config: { namespace: 'shop', application: 'pricing' } }),
];
const app = await NestFactory.create({ module: class Root {}, imports, providers: [Prices] }, new FastifyAdapter(), {
  logger: false,
});
const server = (app.getHttpServer() as EventEmitter).removeAllListeners('request');
await app.listen(0, '127.0.0.1');
await delay(500);
const samples = [1, 2, 3].map(
  () => requestNs(server, app.get(Prices)) - requestNs(new EventEmitter(), { discount: 1 }),
);
console.log(JSON.stringify({ importMs, importMb, requestNs: samples.sort((a, b) => a - b)[1] }));
await app.close();
