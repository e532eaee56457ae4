import { afterEach, expect, it, jest } from '@jest/globals';
import dns from 'node:dns';
import { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { askGrpc } from '../survey/platform.js';
import { askHttp, peerCertificate } from './ask-http.js';

const PORT = 1;

afterEach(() => void jest.restoreAllMocks());

it.each<[string, (host: string) => Promise<unknown>]>([
  ['certificate', (host) => peerCertificate(host, PORT)],
  ['http', (host) => askHttp({ host, port: PORT }, '/')],
  ['grpc', (host) => askGrpc(host, PORT, false)],
])('starts the time limit of the %s probe after the lookup', async (name, probe) => {
  const lookup = jest.spyOn(dns, 'lookup').mockReturnValue(undefined);
  const limits = jest.spyOn(Socket.prototype, 'setTimeout');
  const connects = jest.spyOn(Socket.prototype, 'connect');
  let hasEnded = false;
  const answer = probe(`${name}.test`).finally(() => (hasEnded = true));
  await nextTurn();
  const early = limits.mock.calls.length + connects.mock.calls.length;
  while (!hasEnded) {
    for (const call of lookup.mock.calls.splice(0))
      (call.at(-1) as (error: Error) => void)(Object.assign(new Error('no such name'), { code: 'ENOTFOUND' }));
    await nextTurn();
  }
  expect([early, await answer]).toEqual([0, undefined]);
});
