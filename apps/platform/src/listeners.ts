import { HostClock } from '@corral/timing';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { ConnectionBacklog } from './core/limits/connection-backlog.js';
import type { ListenDns } from './protocols/dns/start-dns.js';
import { GRPC_ON_SOCKETS, type GrpcListener } from './transport/grpc/grpc-transport.js';
import { paceHandshakes } from './transport/http/pace-handshakes.js';

/** The system drops a connection beyond this many that wait, and its client tries again only after a second or more. */
const BACKLOG = 4096;

/** How the servers of a platform get their connections. Each resolves with its port. */
export interface Listeners {
  readonly http: (application: NestFastifyApplication, address: string, port: number) => Promise<number>;
  readonly grpc: GrpcListener;
  readonly dns: ListenDns;
  readonly consul: (server: Server, address: string, port: number) => Promise<number>;
}

export const SOCKET_LISTENERS: Listeners = {
  http: async (application, address, port) => {
    const server = application.getHttpServer();
    const fastify = application.getHttpAdapter().getInstance();
    if (server instanceof TlsServer) {
      const closeSilent = paceHandshakes(
        server,
        application.get(HostClock),
        application.get(ConnectionBacklog).accepted,
      );
      fastify.addHook('preClose', async () => closeSilent());
    }
    await fastify.listen({ port, host: address, backlog: BACKLOG });
    return (server.address() as AddressInfo).port;
  },
  grpc: GRPC_ON_SOCKETS,
  dns: (server, address, port) => server.listen(address, port),
  consul: async (server, address, port) => {
    await once(server.listen(port, address), 'listening');
    return (server.address() as AddressInfo).port;
  },
};
