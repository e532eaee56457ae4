import { afterEach, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { RepeatedMessages } from './repeated-messages.js';

let server: Server;
afterEach(() => void server.close());

/** Sends the parts with a turn of the server between them. Only the body `known` is a repeated message. */
async function answerTo(target: string, ...parts: string[]) {
  const messages = Object.assign(new RepeatedMessages(), {
    links: { repeatedIn: (body: string) => (body === 'known' ? {} : undefined) },
    answers: { admits: () => true },
    edge: { handle: (_request: unknown, reply: { send(body: string): void }) => reply.send('repeated') },
  }) as RepeatedMessages;
  server = createServer(messages.before((raw, response) => void text(raw).then((body) => response.end(`new ${body}`))));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const length = Buffer.byteLength(parts.join(''));
  socket.write(
    `POST ${target} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: ${length}\r\n\r\n${parts[0]}`,
  );
  await once(server, 'request');
  for (const part of parts.slice(1)) socket.write(part);
  return (await text(socket)).split('\r\n\r\n')[1];
}

it.each([
  ['repeated', '/v1/link', ['known']],
  ['new größer', '/v1/link', ['größer']],
  ['new ', '/v1/link', ['']],
  ['new known', '/v1/link', ['', 'known']],
  ['new known too', '/v1/link', ['known', ' too']],
  ['new known', '/v1/links', ['known']],
])('answers "%s" to a request for %s in the parts %j', async (expected, target, parts) => {
  expect(await answerTo(target, ...parts)).toBe(expected);
});
