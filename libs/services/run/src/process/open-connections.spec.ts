import { afterEach, describe, expect, it } from '@jest/globals';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { openConnections } from './open-connections.js';
import { connectionsOf, parseSocketTable, sinceClosedMs } from './socket-table.js';

const row = (local: string, remote: string, state: string): string =>
  `   0: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000     0        0 355 1 0 100 0 0 10 0`;

it('counts the open sockets of a listener, and not those of another address or port, or closed ones', () => {
  const mapped = '0000000000000000FFFF0000';
  const sockets = parseSocketTable(
    [
      row('1B00007F:1F90', '00000000:0000', '0A'),
      row('1B00007F:1F90', '0900007F:C000', '01'),
      row(`${mapped}1B00007F:1F90`, `${mapped}0A00007F:C000`, '01'),
      // This client has ended its side, and waits for the answer.
      row('1B00007F:1F90', '0E00007F:C004', '08'),
      row('1B00007F:1F90', '0B00007F:C001', '06'),
      row('1C00007F:1F90', '0C00007F:C002', '01'),
      row('1B00007F:1F91', '0D00007F:C003', '01'),
    ].join('\n'),
  );
  expect(connectionsOf(sockets.slice(0, 1), sockets).map(({ peer }) => peer)).toEqual([
    '127.0.0.9',
    '127.0.0.10',
    '127.0.0.14',
  ]);
});

it('tells when the last connection at a port was closed', () => {
  const closed = (local: string, timer: string): string =>
    `   2: ${local} 0100007F:A752 06 00000000:00000000 03:${timer} 00000000     0        0 0 3 00000000a1f80aa5`;
  const table = [
    closed('0100007F:1F90', '0000173D'),
    closed('0100007F:1F90', '00000100'),
    closed('0100007F:1F91', '00001770'),
  ];
  expect(sinceClosedMs(table.join('\n'), [8080])).toBe(510);
  expect(sinceClosedMs(table.join('\n'), [8082])).toBeUndefined();
});

// eslint-disable-next-line no-restricted-syntax -- `npm test` also runs on macOS.
(process.platform === 'linux' ? describe : describe.skip)('on Linux', () => {
  let child: ChildProcess;
  afterEach(() => void child.kill('SIGKILL'));

  it('sees the connections of a child, and knows nothing about a port at which none listens', async () => {
    const script = `const server = require('net').createServer({ allowHalfOpen: true }, (socket) => socket.write('.'));
      server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;
    child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
    const port = Number(String(await once(child.stdout!, 'data')));
    expect(openConnections([port])).toEqual({ connections: 0, peers: [] });
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'data');
    expect(openConnections([port])).toMatchObject({ connections: 1, peers: ['127.0.0.1'] });
    await once(socket.end(), 'finish');
    expect(openConnections([port])).toBeUndefined();
    socket.destroy();
    expect(openConnections([1])).toBeUndefined();
  });

  it('notices a caller that has closed its connection itself', async () => {
    const script = `const server = require('net').createServer((socket) => socket.resume().on('close', () => console.log('closed')));
      server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;
    child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
    const port = Number(String(await once(child.stdout!, 'data')));
    openConnections([port]);
    const startedMs = performance.now();
    connect(port, '127.0.0.1').end();
    await once(child.stdout!, 'data');
    let found = openConnections([port]);
    while (found?.connections !== 0) found = await delay(10).then(() => openConnections([port]));
    expect(found.sinceClosedMs).toBeLessThanOrEqual(performance.now() - startedMs);
  });

  // eslint-disable-next-line no-restricted-syntax -- `npm test` may need nothing but Node.js.
  (spawnSync('ss', ['-V']).status === 0 ? describe : describe.skip)('with ss', () => {
    it('tells a request that waits for its answer from a connection that is kept alive', async () => {
      const script = `const server = require('net').createServer((socket) =>
          socket.on('data', (data) => (String(data).startsWith('slow') ? console.log('got it') : socket.write('.'))));
        server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)));`;
      child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
      const port = Number(String(await once(child.stdout!, 'data')));
      const socket = connect(port, '127.0.0.1');
      // The kernel delays acknowledgements, and a request that closely follows an answer might be one.
      const settled = async (): Promise<unknown> => delay(1200).then(() => openConnections([port]));
      socket.write('fast');
      await once(socket, 'data');
      expect(await settled()).toEqual({ connections: 1, peers: ['127.0.0.1'], isAnswered: true });
      socket.write('slow'.repeat(20));
      await once(child.stdout!, 'data');
      expect(openConnections([port])).toMatchObject({ calls: 1, connections: 1, isAnswered: false });
      socket.destroy();
    });
  });
});
