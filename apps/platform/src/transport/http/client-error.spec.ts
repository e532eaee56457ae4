import { describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { answerClientError } from '../../create-application.js';

const TIMEOUT = Object.assign(new Error('Request timeout'), { code: 'ERR_HTTP_REQUEST_TIMEOUT' });

/** Returns what a client receives if its connection times out after it has sent `bytes`. */
async function answerToTimeoutAfter(bytes: string) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  try {
    const [socket] = (await once(server, 'connection')) as [Socket];
    client.write(bytes);
    while (socket.bytesRead < bytes.length) await new Promise(setImmediate);
    answerClientError(TIMEOUT, socket);
    return await text(client);
  } finally {
    client.destroy();
    server.close();
  }
}

describe('answerClientError', () => {
  it('closes a connection that was never used without an answer', async () => {
    expect(await answerToTimeoutAfter('')).toBe('');
  });

  it('tells a client that its request has not ended in time', async () => {
    expect(await answerToTimeoutAfter('GET / HTTP/1.1\r\n')).toMatch(/^HTTP\/1.1 400 .*its end in time/s);
  });
});
