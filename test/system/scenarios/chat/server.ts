/** A chat server. All members of a room are at one server, and follow the room when it moves. `node server.js SERVERS` */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Client } from '@corral/client';
import { type OwnedShard, ShardMap, ShardWorker } from '@corral/sharding';

const [connect = ''] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const shards = new ShardMap(client, 'rooms');
await shards.ready();
const owned = new Set<OwnedShard>();
const members = new Map<string, Set<ServerResponse>>();

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const room = (request.url ?? '').slice(1);
  if (![...owned].some((shard) => !shard.signal.aborted && shard.hasKey(room))) {
    const owner = shards.ownerOf(room);
    if (owner === undefined || owner.instance === id) response.writeHead(503).end();
    else response.writeHead(307, { location: `http://${owner.instance}/${room}` }).end();
    return;
  }
  const listeners = members.get(room) ?? new Set();
  members.set(room, listeners);
  if (request.method === 'POST') {
    const message = (await request.setEncoding('utf8').toArray()).join('');
    for (const listener of listeners) listener.write(`${message}\n`);
    response.end(String(listeners.size));
    return;
  }
  listeners.add(response);
  response.once('close', () => listeners.delete(response)).flushHeaders();
}

const server = createServer((request, response) => {
  answer(request, response).catch(() => response.destroy());
});
server.listen(0, '127.0.0.1');
await once(server, 'listening');
const id = `127.0.0.1:${(server.address() as AddressInfo).port}`;
console.log(id);

const worker = new ShardWorker(client, 'rooms', { id });
process.once('SIGTERM', () => void worker.drain().then(() => process.exit()));
await worker.serve(async (shard) => {
  owned.add(shard);
  await once(shard.signal, 'abort');
  owned.delete(shard);
  // Members connect again, to the next owner.
  for (const [room, listeners] of members) if (shard.hasKey(room)) for (const listener of listeners) listener.end();
});
