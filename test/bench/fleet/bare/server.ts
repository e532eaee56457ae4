/**
 * The least that a link costs in Node.js, which shows how far tuning can go. This server answers a frame after 5 s, as a platform does at
 * rest, and sends a published document to all its sockets once the log is synced. It has no tokens, leases or acknowledgements.
 */
import { fdatasyncSync, openSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { WebSocketServer } from 'ws';

const WAIT_MS = 5000;
/** A platform ends its waits on such ticks too, because that saves wakeups. */
const TICK_MS = 200;

const log = openSync('releases.log', 'a');
const ticks = Array.from({ length: WAIT_MS / TICK_MS }, (): (() => void)[] => []);

const server = createServer((request, response) => {
  if (request.method !== 'PUT') return void response.end();
  void text(request).then((release) => {
    writeSync(log, release);
    fdatasyncSync(log);
    response.end();
    for (const socket of sockets.clients) socket.send(release);
  });
});
const sockets = new WebSocketServer({ server }).on('connection', (socket) => {
  socket.on('error', () => undefined);
  socket.on('message', (frame) => ticks.at(-1)!.push(() => socket.send(frame)));
});

setInterval(() => {
  ticks.push([]);
  for (const answer of ticks.shift()!) answer();
}, TICK_MS);
server.listen(Number(process.argv[2]), '127.0.0.1');
