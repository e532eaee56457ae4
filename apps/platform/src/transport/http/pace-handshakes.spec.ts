import { afterEach, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect as secure } from 'node:tls';
import { SYSTEM_HOST } from '../../core/host/system-host.js';
import { paceHandshakes } from './pace-handshakes.js';

const psk = Buffer.alloc(32, 1);
const CLIENT = { pskCallback: () => ({ psk, identity: 'test' }), checkServerIdentity: () => undefined };
let server: Server;
afterEach(() => once(server.close(), 'close'));

/** Resolves when the server has accepted all connections, none of which has sent anything. */
async function start(count: number) {
  const seen = { accepted: 0, delayed: 0, inTurn: 0, inTurnMax: 0 };
  const pskCallback = () => {
    if (seen.inTurn === 0) setImmediate(() => (seen.inTurn = 0));
    seen.inTurnMax = Math.max(seen.inTurnMax, ++seen.inTurn);
    return psk;
  };
  server = createServer({ pskCallback }, (request, response) => void text(request).then((body) => response.end(body)));
  const closeSilent = paceHandshakes(server, SYSTEM_HOST.clock, () => (seen.delayed += 1));
  await once(server.on('connection', () => (seen.accepted += 1)).listen(0, '127.0.0.1'), 'listening');
  const sockets = Array.from({ length: count }, () => connect((server.address() as AddressInfo).port, '127.0.0.1'));
  while (seen.accepted < count) await nextTurn();
  return { closeSilent, seen, sockets };
}

async function echo(socket: Socket, body: string) {
  const client = secure({ ...CLIENT, socket });
  client.write(`POST / HTTP/1.0\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  return (await text(client)).split('\r\n\r\n')[1];
}

it('spreads a wave of handshakes over turns, and keeps the bytes that arrive meanwhile in order', async () => {
  const { seen, sockets } = await start(60);
  const body = Array.from({ length: 40_000 }, (_, at) => at).join();
  const answers = await Promise.all(sockets.map((socket) => echo(socket, body)));
  expect(answers.filter((answer) => answer === body)).toHaveLength(60);
  expect(seen.inTurnMax).toBeLessThanOrEqual(12);
  expect(seen.delayed).toBeGreaterThan(0);
});

it('delays nobody for connections that are silent, closed or reset', async () => {
  const { closeSilent, seen, sockets } = await start(31);
  for (const socket of sockets.splice(0, 10)) socket.end();
  for (const socket of sockets.splice(0, 10)) socket.resetAndDestroy();
  expect(await echo(sockets.pop()!, 'hello')).toBe('hello');
  expect(seen.delayed).toBe(0);
  closeSilent();
  expect(await Promise.all(sockets.map((socket) => text(socket)))).toEqual(sockets.map(() => ''));
});
