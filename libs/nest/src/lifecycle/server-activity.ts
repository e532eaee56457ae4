import type { IncomingMessage, Server as HttpServer, ServerResponse } from 'node:http';
import type { InstanceActivity } from '@corral/registry';
import { CHECK_USER_AGENT } from '@corral/registry/internal';
import { Inject, Injectable } from '@nestjs/common';
import { protocolOf } from '../microservices/transport-servers.js';
import type { Server } from '../microservices/types.js';
import { Connection } from '../ports/connection.js';
import { HttpConnections } from './http-connections.js';
import { InProgress } from './in-progress.js';
import { trackMessages } from './track-requests.js';

/** Anyone can send the user agent of a check, and must not be able to fill our memory with paths. */
const CHECKED_PATHS_MAX = 16;

/**
 * What the servers of the application are working on. Requests are counted at the servers, because a global interceptor would miss
 * middleware, guards and the microservices of a hybrid application.
 */
@Injectable()
export class ServerActivity {
  /** The requests and messages that a shutdown waits for. */
  readonly requests = new InProgress();
  /** The requests of an `EventSource`. They do not end by themselves and their clients reconnect, so only a drain counts them. */
  readonly #eventSources = new InProgress();
  readonly #checks = new InProgress();
  /** The readiness probes of others, such as a kubelet or a load balancer. */
  readonly #foreignProbes = new InProgress();
  /** The paths that Corral's checks have asked for. */
  readonly #checkedPaths = new Set<string | undefined>();
  readonly #connections: HttpConnections;
  #hasUncountedConnections = false;

  constructor(@Inject(Connection) connection: Connection) {
    this.#connections = new HttpConnections(connection.clock);
  }

  /** Whether a health check of Corral is being answered now, and no other probe that could be mistaken for it. */
  get isAnsweringCheck(): boolean {
    return this.#checks.size > 0 && this.#foreignProbes.size === 0;
  }

  attachHttp(server: HttpServer): void {
    // An HTTP/2 server has sessions instead, which only its clients end.
    if ('updateSettings' in server) this.#hasUncountedConnections = true;
    else this.#connections.attach(server);
    // A response closes only once, and `once` would cost each request a wrapper and a removal.
    server.prependListener('request', (request, response) => response.on('close', this.#begin(request, response)));
  }

  /** Must be called before the handlers are added. */
  attachTransport(server: Server): void {
    // The callers of the other transports connect to a broker, not to the instance.
    if (protocolOf(server) !== undefined) this.#hasUncountedConnections = true;
    trackMessages(server, this.requests);
  }

  read(): InstanceActivity {
    const { plain, upgraded } = this.#connections;
    return {
      calls: this.requests.size + this.#eventSources.size + upgraded.length,
      connections: plain.length + upgraded.length,
      ...(this.#hasUncountedConnections && { hasUncountedConnections: true, startedCalls: this.requests.begunCount }),
      peers: [...upgraded, ...plain].flatMap(({ remoteAddress }) => remoteAddress?.replace(/^::ffff:/, '') ?? []),
    };
  }

  /** While the instance gets no new calls, its server ends connections between two calls. */
  setDraining(isDraining: boolean): void {
    this.#connections.setDraining(isDraining);
  }

  #begin({ headers, url }: IncomingMessage, response: ServerResponse): () => void {
    if (headers['user-agent'] === CHECK_USER_AGENT) {
      if (this.#checkedPaths.size < CHECKED_PATHS_MAX) this.#checkedPaths.add(url);
      return this.#checks.begin();
    }
    if (this.#checkedPaths.has(url) || headers['user-agent']?.startsWith('kube-probe/') === true)
      response.once('close', this.#foreignProbes.begin());
    if (headers.accept === 'text/event-stream') return this.#eventSources.begin();
    return this.requests.begin(() => isEventStream(response));
  }
}

/** `getHeader` does not show what was passed to `writeHead`, which is how NestJS starts an event stream. */
function isEventStream(response: ServerResponse): boolean {
  const sent = (response as { _header?: string | null })._header;
  return /^content-type: *text\/event-stream/im.test(
    sent ?? `content-type: ${String(response.getHeader('content-type'))}`,
  );
}
