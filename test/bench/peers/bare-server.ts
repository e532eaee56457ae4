/**
 * The least that Node.js needs for the loads of `peers`: Corral's routes and answers on `node:http` and `node:http2`, and one log that is
 * synced before a write is acknowledged. It has no authentication, validation, limits, metrics, history or replication. Prints its two ports.
 * With the argument `nest`, NestJS serves the HTTP routes.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { fdatasync, openSync, writeSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import { field } from '../leases/grpc-connection.js';

interface Lease {
  readonly instance: { readonly id: string };
  readonly lease: { readonly leaseId: string; readonly ttlMs: number };
  renewedAtMs: number;
}

const log = openSync('bare.log', 'a');
let unsynced: { readonly record: string; readonly done: () => void }[] = [];
let isSyncing = false;

/** Records that arrive during one sync share the next. */
function store(record: string, done: () => void): void {
  unsynced.push({ record, done });
  if (!isSyncing) sync();
}

function sync(): void {
  const batch = unsynced;
  unsynced = [];
  isSyncing = batch.length > 0;
  if (!isSyncing) return;
  writeSync(log, batch.map(({ record }) => record).join('\n'));
  fdatasync(log, (error) => {
    if (error !== null) throw error;
    for (const { done } of batch) done();
    sync();
  });
}

function answer(response: ServerResponse, body: Buffer | string, headers: string[] = []): void {
  const length = String(Buffer.byteLength(body));
  response.writeHead(200, ['Content-Type', 'application/json', 'Content-Length', length, ...headers]).end(body);
}

function grpcFrame(fields: readonly Buffer[]): Buffer {
  const frame = Buffer.concat([Buffer.alloc(5), ...fields]);
  frame.writeUInt32BE(frame.length - 5, 1);
  return frame;
}

const services = new Map<string, Map<string, Lease>>();
const lists = new Map<string, Buffer>();

function register(service: string, body: object, done: (lease: Lease, record: string) => void): void {
  const { ttlMs, ...fields } = body as { id: string; ttlMs: number };
  const instance = { service, ...fields, status: 'UP', registeredAtMs: Date.now() };
  const lease = { instance, lease: { leaseId: randomUUID(), ttlMs }, renewedAtMs: performance.now() };
  const record = JSON.stringify(lease);
  store(record, () => {
    services.set(service, (services.get(service) ?? new Map<string, Lease>()).set(instance.id, lease));
    lists.delete(service);
    done(lease, record);
  });
}

function renew(service: string, id: string): Lease {
  const lease = services.get(service)!.get(id)!;
  lease.renewedAtMs = performance.now();
  return lease;
}

/** Encoded once. The generator only counts the instances, so their values stand in for their messages. */
function listOf(service: string): Buffer {
  const encode = ({ instance }: Lease): Buffer => field(3, JSON.stringify(Object.values(instance)));
  if (!lists.has(service)) lists.set(service, grpcFrame([...services.get(service)!.values()].map(encode)));
  return lists.get(service)!;
}

let release = 0;
let encoded: Readonly<Record<'json' | 'event' | 'message', Buffer>>;
let polls: ServerResponse[] = [];
const eventStreams = new Set<Socket>();
const grpcStreams = new Set<ServerHttp2Stream>();

const answerPoll = (response: ServerResponse): void =>
  answer(response, encoded.json, ['X-Corral-Index', String(release)]);

function publish(body: string, response: ServerResponse): void {
  const [change] = (JSON.parse(body) as { changes: [{ content: string }] }).changes;
  store(body, () => {
    release += 1;
    const values: unknown = JSON.parse(change.content);
    const json = JSON.stringify({ release, values, documents: [{ ...change, value: values }] });
    encoded = {
      json: Buffer.from(json),
      event: Buffer.from(`id: ${release}\nevent: config\ndata: ${json}\n\n`),
      message: grpcFrame([field(4, change.content), field(5, field(3, change.content))]),
    };
    answer(response, '{}');
    for (const waiting of polls) answerPoll(waiting);
    polls = [];
    for (const socket of eventStreams) socket.write(encoded.event);
    for (const stream of grpcStreams) stream.write(encoded.message);
  });
}

function follow<Stream extends Socket | ServerHttp2Stream>(all: Set<Stream>, stream: Stream, first: Buffer): void {
  all.add(stream);
  stream.once('close', () => all.delete(stream));
  stream.write(first);
}

function poll(index: string | undefined, response: ServerResponse): void {
  if (index === String(release)) polls.push(response);
  else answerPoll(response);
}

function watch(response: ServerResponse): void {
  response.useChunkedEncodingByDefault = false;
  response.writeHead(200, ['Content-Type', 'text/event-stream']).flushHeaders();
  follow(eventStreams, response.socket!, encoded.event);
}

const plain = createServer({ keepAliveTimeout: 0 }, (request, response) => {
  const [path = '', query] = request.url!.split('?');
  const [, , feature, , service = '', , id = '', resource] = path.split('/');
  if (request.method === 'PUT') return answer(response, JSON.stringify(renew(service, id)));
  if (request.method === 'POST') {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      if (feature === 'config') publish(body, response);
      else register(service, JSON.parse(body) as object, (_lease, record) => answer(response, record));
    });
  } else if (resource === 'watch') watch(response);
  else poll(query?.split('index=')[1], response);
});

const grpc = createHttp2Server().on('stream', (stream, headers) => {
  // A generator that ends resets its connections.
  stream.on('error', () => undefined);
  stream.once('data', (request: Buffer) => {
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    if (headers[':path']!.endsWith('/Watch')) return follow(grpcStreams, stream, encoded.message);
    stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
    // Five bytes of the frame, and the tag and length of the only field.
    stream.end(listOf(request.toString('utf8', 7)));
  });
});

const nest = process.argv[2] === 'nest' ? await import('./nest-routes.js') : undefined;
const http = await nest?.createNestServer(
  { register: (service, body) => new Promise((resolve) => register(service, body, resolve)), renew },
  { publish, poll, watch },
);
const servers = [http ?? plain, grpc].map((server) => server.listen(0, '127.0.0.1'));
await Promise.all(servers.map((server) => once(server, 'listening')));
process.stdout.write(`${servers.map((server) => (server.address() as AddressInfo).port).join(' ')}\n`);
