/** The guides restart the next member once `corral status` succeeds, so it must not succeed while one is still out. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from '@jest/globals';
import { corral } from './platform/command-in-process.js';

const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests\n';

it.each([
  ['follows', 0, 'Mode: follower\n'],
  ['is looking for a leader', 1, NOT_SERVING],
  ['is read-only', 1, 'Mode: read-only\n'],
])('if the third member %s, corral status exits with %i', async (_state, code, answer) => {
  const servers = ['Mode: leader\n', 'Mode: follower\n', answer].map((text) =>
    createServer((socket) => socket.once('data', () => socket.end(text))).listen(0, '127.0.0.1'),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const hosts = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  const ran = await corral(['status', ...hosts]);
  for (const server of servers) server.close();
  expect(ran).toMatchObject({ code, stdout: expect.stringContaining('leader') });
});
