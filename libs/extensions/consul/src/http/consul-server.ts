import { HostClock } from '@corral/timing';
import { type BeforeApplicationShutdown, Injectable } from '@nestjs/common';
import { createServer, type Server } from 'node:http';
import { createServer as createTlsServer, type Server as TlsServer, type ServerOptions } from 'node:https';
import { ConsulEdge } from './consul-edge.js';

/** Longer than Go's client keeps an idle connection, so that it never sends on one that is being closed. */
const IDLE_MS = 120_000;
/** A host that vanishes during a blocking query closes nothing. */
const SOCKETS = { keepAliveTimeout: IDLE_MS, keepAlive: true, keepAliveInitialDelay: 15_000 };
const DRAIN_MS_MAX = 3_000;

interface PortTls {
  readonly httpsOptions: ServerOptions;
  keepCurrent(server: TlsServer): void;
  guard(server: TlsServer, port: 'http'): void;
}

/** The server of the Consul port. */
@Injectable()
export class ConsulServer implements BeforeApplicationShutdown {
  #server: Server | undefined;

  constructor(
    private readonly edge: ConsulEdge,
    private readonly clock: HostClock,
  ) {}

  /** It does not listen yet. With `tls` it has the certificates of the platform's other ports. */
  create(tls: PortTls | undefined): Server {
    this.#server = tls === undefined ? createServer(SOCKETS) : secureServer(tls);
    return this.#server.on('request', (request, response) => void this.edge.handle(request, response));
  }

  /** Blocking queries have been answered by now. */
  async beforeApplicationShutdown(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    const timer = this.clock.setTimeout(() => server.closeAllConnections(), DRAIN_MS_MAX);
    await new Promise((resolve) => server.close(resolve));
    this.clock.clearTimeout(timer);
  }
}

function secureServer(tls: PortTls): Server {
  const server = createTlsServer({ ...SOCKETS, ...tls.httpsOptions });
  tls.keepCurrent(server);
  tls.guard(server, 'http');
  return server;
}
