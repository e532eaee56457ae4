import { type CallTimeoutError, Client } from '@corral/client';
import { silentLogger } from '@corral/primitives';
import { expect, it } from '@jest/globals';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { whyNoAnswer } from './clients.js';

/** What the command says once the real client has failed to connect to a server that treats its handshake like this. */
async function messageFor(answer: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => undefined).once('data', () => answer(socket)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const options = { connect: `127.0.0.1:${(server.address() as AddressInfo).port}`, logger: silentLogger };
  const client = new Client(options);
  try {
    for (;;) {
      const error = (await client.connected({ timeoutMs: 50 }).catch((cause: unknown) => cause)) as CallTimeoutError;
      if (error.unreached[0]?.cause !== undefined) return whyNoAnswer(options, error);
    }
  } finally {
    await client.close();
    server.close();
  }
}

it('suggests --read-only if a server hangs up on the handshake, as a member without a quorum does', async () => {
  expect(await messageFor((socket) => socket.end())).toContain('--read-only');
  expect(await messageFor((socket) => socket.resetAndDestroy())).toContain('--read-only');
});

it('does not suggest it if the server speaks another protocol', async () => {
  expect(await messageFor((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'))).not.toContain('--read-only');
});
