/** How a started platform connects its ports and its ensemble to the limits. Each limit's own spec covers its rules. */
import { Client, credentials, status } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { Agent, get } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pino } from 'pino';
import { tooManyRequests } from './core/errors/problem-of.js';
import { InitialLoad } from './core/initial-load.js';
import { EarlyReturns } from './core/limits/early-returns.js';
import { RequestQueue } from './core/limits/request-queue.js';
import { loadPlatformConfiguration } from './core/settings/load-platform-configuration.js';
import { type RunningPlatform, startPlatform } from './platform.js';

const INSTANCES = '/v1/registry/services/pricing/instances';
/** It sends the beginning of a reply. */
const member = createServer((socket) =>
  socket
    .on('error', () => undefined)
    .resume()
    .write(Buffer.alloc(1)),
);
// No ensemble will answer, so the start need not wait for one.
jest.spyOn(InitialLoad.prototype, 'run').mockImplementation((_load, openPorts) => openPorts());
let platform: RunningPlatform;
let closing: Promise<void> | undefined;

beforeAll(async () => {
  await once(member.listen(0, '127.0.0.1'), 'listening');
  const environment = {
    CORRAL_PLATFORM_CONNECT: `127.0.0.1:${(member.address() as AddressInfo).port}`,
    CORRAL_PLATFORM_HTTP_PORT: '0',
    CORRAL_PLATFORM_GRPC_PORT: '0',
    CORRAL_PLATFORM_DNS_ENABLED: 'false',
  };
  platform = await startPlatform(await loadPlatformConfiguration({ environment }), pino({ enabled: false }));
}, 120_000);

afterAll(async () => {
  await (closing ?? platform.close());
  member.close();
  jest.restoreAllMocks();
}, 120_000);

async function until(isMet: () => boolean): Promise<void> {
  while (!isMet()) await nextTurn();
}

it('both ports hold the rejection of a caller that returns early, until the platform stops', async () => {
  jest.spyOn(RequestQueue.prototype, 'tryStart').mockReturnValue(false);
  const problem = tooManyRequests('overloaded', 3_600_000);
  jest.spyOn(RequestQueue.prototype, 'enqueue').mockImplementation((_rate, request) => request.reject(problem));
  const held: { patienceMs: number }[] = [];
  const { reject } = Object.getOwnPropertyDescriptors(EarlyReturns.prototype);
  const rejections = jest.spyOn(EarlyReturns.prototype, 'reject');
  rejections.mockImplementation(function (this: EarlyReturns, request, cause, send) {
    const sent = jest.fn(send);
    reject.value!.call(this, request, cause, sent);
    if (sent.mock.calls.length === 0) held.push(request);
  });

  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const options = { agent, host: '127.0.0.1', port: platform.httpPort, path: INSTANCES, headers: { via: '1.1 edge' } };
  const overHttp = () =>
    new Promise((resolve, fail) => get(options, (answer) => resolve(answer.resume().statusCode)).once('error', fail));
  const grpc = new Client(`127.0.0.1:${platform.grpcPort}`, credentials.createInsecure());
  const same = (bytes: Buffer): Buffer => bytes;
  const overGrpc = () =>
    new Promise((resolve) => {
      const [path, deadline] = ['/corral.registry.v1.Registry/List', Date.now() + 2_000_000];
      grpc.makeUnaryRequest(path, same, same, Buffer.alloc(0), { deadline }, (error) => resolve(error?.code));
    });

  expect([await overHttp(), await overGrpc(), held]).toEqual([429, status.RESOURCE_EXHAUSTED, []]);
  const answers = Promise.all([overHttp(), overGrpc()]);
  await until(() => held.length === 2);
  // That of a proxied request, and half of the deadline.
  const patiences = held.map(({ patienceMs }) => patienceMs).sort((one, other) => one - other);
  expect(patiences).toEqual([10_000, expect.closeTo(1_000_000, -6)]);

  const [returns] = rejections.mock.contexts as EarlyReturns[];
  returns!.onModuleDestroy();
  expect(await answers).toEqual([429, status.RESOURCE_EXHAUSTED]);
  agent.destroy();
  grpc.close();
  const stop = jest.spyOn(returns!, 'onModuleDestroy');
  await (closing = platform.close());
  expect(stop).toHaveBeenCalled();
}, 120_000);
