/** Registers itself, answers with its id, and finishes its calls before it stops. `node replica.js SERVERS ID` */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Client } from '@corral/client';
import { Registry } from '@corral/registry';

const WORK_MS = 20;

const [connect = '', id = ''] = process.argv.slice(2);
const stopRequested = once(process, 'SIGTERM');
const server = createServer((_request, response) => void setTimeout(() => response.end(id), WORK_MS));
await once(server.listen(0, '127.0.0.1'), 'listening');
const { address, port } = server.address() as AddressInfo;

const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const registration = await new Registry(client).register({ service: 'pricing', id, address, port });

await stopRequested;
// The drain ends when every pool has confirmed that its calls to this replica are over.
await registration.drain({ graceMs: 1000, confirmWithinMs: 10_000 });
server.close();
await client.close();
