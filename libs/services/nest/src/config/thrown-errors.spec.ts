import { countRequests } from '@corral/sdk/internal';
import { expect, it } from '@jest/globals';
import { UnauthorizedException } from '@nestjs/common';
import { ExternalContextCreator, NestFactory } from '@nestjs/core';
import { EventEmitter } from 'node:events';
import type { Server } from 'node:http';
import { observeThrownErrors } from '../lifecycle/process-health.js';

it('counts the error of a resolver that Nest calls as GraphQL does, although the status is 200', async () => {
  const app = await NestFactory.createApplicationContext({ module: class Empty {} }, { logger: false });
  const [server, outcomes] = [new EventEmitter(), [] as unknown[]];
  observeThrownErrors();
  countRequests(
    server as Server,
    { countRequest: (each, count) => count && outcomes.push(each) },
    { timers: { nowMs: () => 0, setTimeout: () => undefined } },
  );
  const resolver = { price: () => Promise.reject(new UnauthorizedException()) };
  const resolve = app
    .get(ExternalContextCreator)
    .create(resolver, resolver.price, 'price', undefined, undefined, undefined, undefined, undefined, 'graphql');
  const req = { headers: {} };
  const response = Object.assign(new EventEmitter(), { statusCode: 200, headersSent: true, writableEnded: true, req });
  server.emit('request', req, response);
  await expect(resolve({}, {}, { req }, {})).rejects.toThrow('Unauthorized');
  response.emit('close');
  await app.close();
  expect(outcomes).toEqual(['refused']);
});
