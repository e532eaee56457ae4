import { afterEach, expect, it, jest } from '@jest/globals';
import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, createServer, Socket } from 'node:net';
import { sendFourLetterWord } from './index.js';

afterEach(() => void jest.restoreAllMocks());

it("starts a word's time limit after the lookup", async () => {
  const server = createServer((socket) => socket.resume().end('imok'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const lookup = jest.spyOn(dns, 'lookup').mockReturnValue(undefined);
  const limits = jest.spyOn(Socket.prototype, 'setTimeout');
  const reply = sendFourLetterWord('member.test', (server.address() as AddressInfo).port, 'ruok');
  const early = [...limits.mock.calls];
  (lookup.mock.calls[0]!.at(-1) as (error: null, found: unknown) => void)(null, [{ address: '127.0.0.1', family: 4 }]);
  expect(await reply.finally(() => server.close())).toEqual({ kind: 'answer', text: 'imok' });
  expect([early, limits.mock.calls]).toEqual([[], [[3000]]]);
});
