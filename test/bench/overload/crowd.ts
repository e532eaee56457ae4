/** The callers of one load, over its protocol. Each has one request at a time. */
import { requestText } from '../leases/http-pool.js';
import type { OverloadLoad } from '../options.js';
import { Connection, type Done } from './callers.js';
import { GrpcChannel } from './grpc-channel.js';
import { GRPC_LOADS, HTTP_LOADS } from './loads.js';

/** Connections are opened in steps that fit the server's backlog. */
const CONNECTS_PER_STEP = 256;

/** Sends the load's next request. */
export type Caller = (done: Done) => void;

export interface Crowd {
  readonly callers: readonly Caller[];
  close(): void;
}

let count = 0;

/** An HTTP caller has its own connection. gRPC callers share `channels` connections. */
export async function openCrowd(address: string, load: OverloadLoad, size: number, channels: number): Promise<Crowd> {
  return load === 'reads' || load === 'writes'
    ? httpCrowd(address, load, size)
    : grpcCrowd(address, load, size, channels);
}

async function httpCrowd(address: string, load: keyof typeof HTTP_LOADS, size: number): Promise<Crowd> {
  const port = Number(address.split(':')[1]);
  const probe = requestText(address, { method: 'GET', path: '/health/live' });
  const connections: Connection[] = [];
  while (connections.length < size) {
    const length = Math.min(CONNECTS_PER_STEP, size - connections.length);
    const step = Array.from({ length }, () => new Connection(port));
    await Promise.all(step.map((connection) => new Promise((done) => connection.send(probe, done))));
    connections.push(...step);
  }
  return {
    callers: connections.map((_, index) => (done) => {
      if (connections[index]!.socket.destroyed) connections[index] = new Connection(port);
      connections[index]!.send(requestText(address, HTTP_LOADS[load]((count += 1))), done);
    }),
    close: () => connections.forEach(({ socket }) => socket.destroy()),
  };
}

async function grpcCrowd(address: string, load: keyof typeof GRPC_LOADS, size: number, length: number): Promise<Crowd> {
  const channels = await Promise.all(Array.from({ length }, () => GrpcChannel.open(address)));
  const callers = Array.from({ length: size }, (_, index): Caller => {
    return (done) => channels[index % length]!.send(GRPC_LOADS[load]((count += 1)), done);
  });
  await Promise.all(callers.slice(0, length).map((caller) => new Promise(caller)));
  return { callers, close: () => channels.forEach((channel) => channel.close()) };
}
