import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { type Answer, decode, encode } from 'dns-packet';
import { createSocket } from 'node:dgram';
import { EventEmitter, once } from 'node:events';
import { connect, Server, type Socket } from 'node:net';
import type { DnsAnswers } from './dns-answers.js';
import { DnsForwarder } from './dns-forwarder.js';
import { RCODES } from './dns-message.js';
import { DnsServer } from './start-dns.js';
import { framed } from './tcp-messages.js';

const HOST = '127.0.0.1';
const name = 'web.service.corral';
const impossible: Answer = { type: 'SRV', name, data: { port: 70_000, target: name } };
const answers = {
  covers: () => true,
  answer: () => Promise.resolve({ rcode: 'ok', answers: [impossible] }),
} as unknown as DnsAnswers;

const client = createSocket('udp4');
const server = new DnsServer({
  answers,
  forwarder: new DnsForwarder([]),
  isAllowed: () => true,
  onAnswer: () => undefined,
});

let port: number;

beforeAll(async () => {
  port = await server.listen(HOST, 0);
});

afterAll(async () => {
  client.close();
  await server.close();
});

const rcodeOf = async (type: 'AXFR' | 'SRV'): Promise<number> => {
  client.send(encode({ type: 'query', id: 7, questions: [{ type, name }] }), port, HOST);
  const [reply] = (await once(client, 'message')) as [Buffer];
  expect(decode(reply)).toMatchObject({ id: 7, questions: [{ name }] });
  return reply.readUInt16BE(2) & 0xf;
};

/** The next connection to a server of this process appears to come from `address`. macOS cannot bind a second loopback address. */
function disguiseNextClient(address: string): Promise<void> {
  return new Promise((resolve) => {
    const emit = jest.spyOn(Server.prototype, 'emit').mockImplementation(function (
      this: Server,
      event: string,
      ...args: unknown[]
    ) {
      if (event === 'connection') {
        Object.defineProperty(args[0], 'remoteAddress', { value: address });
        emit.mockRestore();
        resolve();
      }
      return EventEmitter.prototype.emit.call(this, event, ...args);
    });
  });
}

it('answers that it failed when no record can hold what is registered', async () => {
  expect(await rcodeOf('SRV')).toBe(RCODES['server failure']);
});

it('refuses to transfer a zone', async () => {
  expect(await rcodeOf('AXFR')).toBe(RCODES.refused);
});

it('closes further TCP connections of an address that has 100, and serves others', async () => {
  const connected = async (): Promise<Socket> => {
    const socket = connect({ host: HOST, port });
    await once(socket, 'connect');
    return socket.resume();
  };
  const idle = await Promise.all(Array.from({ length: 100 }, () => connected()));
  await once(await connected(), 'close');
  expect(idle.filter(({ closed }) => closed)).toEqual([]);
  const [, other] = await Promise.all([disguiseNextClient('127.0.0.2'), connected()]);
  other.write(framed(encode({ type: 'query', id: 7, questions: [{ type: 'AXFR', name }] })));
  const [reply] = (await once(other, 'data')) as [Buffer];
  expect(decode(reply.subarray(2)).id).toBe(7);
  for (const socket of [...idle, other]) socket.destroy();
});
