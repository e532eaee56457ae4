import {
  type Listener,
  Registrar,
  type RegistrarParts as CommonParts,
  type ServiceOptions,
} from '@corral/sdk/internal';
import type { BeforeApplicationShutdown, OnApplicationBootstrap } from '@nestjs/common';
import type { HttpAdapterHost } from '@nestjs/core';
import type { Server } from 'node:net';

const REMEDY = 'call app.listen(), or app.get(ServiceRegistrar).announce({ port }) once your server listens';

/** The dependencies of a registrar. */
export interface RegistrarParts extends CommonParts {
  /** The HTTP adapter is absent in an application without HTTP. */
  readonly http: Pick<HttpAdapterHost, 'httpAdapter' | 'listening' | 'listen$'> | undefined;
  /** Calls `tell` for each TCP or gRPC microservice that begins to listen. */
  onListening?(tell: (listener: Listener) => void): void;
}

/**
 * Registers this instance when it listens, and removes the registration before the server closes. An instance that declares a check is
 * `DOWN` until that has passed once.
 *
 * An application is registered when its HTTP server listens, and a microservice without HTTP when its TCP or gRPC transport does. Every
 * port is also registered under the name of its protocol. If no such server listens within 10 s of the start, a warning says so. That
 * happens with a broker as the transport, and with NestJS before 11.1.4, which does not tell a module of its microservices. Call
 * `announce` yourself then.
 *
 * @example
 * ```ts
 * import { ServiceRegistrar } from '@corral/nest';
 * import type { INestMicroservice } from '@nestjs/common';
 *
 * async function start(app: INestMicroservice) {
 *   await app.listen();
 *   app.get(ServiceRegistrar).announce({ port: 3001 });
 * }
 * ```
 */
export class ServiceRegistrar extends Registrar implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #parts: RegistrarParts;

  /** @throws InvalidInstanceError for options that cannot be registered */
  constructor(options: ServiceOptions | undefined, parts: RegistrarParts) {
    super(options, parts);
    this.#parts = parts;
    if (options !== undefined) parts.onListening?.((listener) => this.#onTransportListening(listener));
  }

  onApplicationBootstrap(): void {
    const { http } = this.#parts;
    if (this.state === 'none') return;
    this.warnUnlessAnnounced(REMEDY);
    if (http?.httpAdapter == null) return;
    const announce = (): void => {
      const server = http.httpAdapter.getHttpServer() as Server;
      this.addHttp(server);
      this.announce(server);
    };
    if (http.listening) announce();
    else http.listen$.subscribe(announce);
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.leave();
  }

  #onTransportListening(listener: Listener): void {
    this.addListener(listener);
    const { http, timers } = this.#parts;
    if (http?.httpAdapter != null) return this.warnUnlessAnnounced(REMEDY);
    // A call of `announce` directly after `listen()` comes first, because it may name another address.
    timers.setTimeout(() => {
      if (this.isUnannounced) this.announce(listener);
    }, 0);
  }
}
