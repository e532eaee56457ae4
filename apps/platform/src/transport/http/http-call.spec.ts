import { expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { WatcherGoneError } from './event-stream.js';
import { HttpCall } from './http-call.js';

it('begins no work for a caller that has already hung up, because nothing would undo that work', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  client.write('POST / HTTP/1.1\r\nHost: corral\r\nContent-Length: 0\r\n\r\n');
  const [request, raw] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  client.destroy();
  await once(raw, 'close');
  server.close();

  const streams = { enter: () => ({ signal: new AbortController().signal, leave: () => undefined }) };
  const call = new HttpCall({ request, raw } as never, streams as never, undefined as never);
  const grant = jest.fn(() => Promise.resolve('lease'));
  await expect(call.whileConnected(grant)).rejects.toThrow(WatcherGoneError);
  expect(grant).not.toHaveBeenCalled();
});
