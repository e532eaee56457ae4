import { allChecks } from '@corral/registry/internal';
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
 * An application is registered when its first server listens and its hooks have run. Every port is also registered under the name of its
 * protocol, and later ports are added. An application that only consumes from a broker is registered under
 * [another name](services.md#sources-of-work). If any other has no server within 10 s of the start, a warning says so. Call `announce`
 * yourself for a custom transport that listens on a port.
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
  /** Such a check probes the main port, so the registration must wait for the HTTP server. */
  readonly #isCheckedByHttp: boolean;
  #firstTransport: Listener | undefined;
  #hasSettledOnTransport = false;

  /** @throws InvalidInstanceError for options that cannot be registered */
  constructor(options: ServiceOptions | undefined, parts: RegistrarParts) {
    super(options, parts);
    this.#parts = parts;
    this.#isCheckedByHttp = allChecks(options ?? {}).some(
      (check) => check.kind === 'http' && (check.port ?? check.portName) === undefined,
    );
    parts.onListening?.((listener) => {
      this.#firstTransport ??= listener;
      this.addListener(listener);
    });
  }

  onApplicationBootstrap(): void {
    const { http } = this.#parts;
    if (this.state === 'none') return;
    this.warnUnlessAnnounced(REMEDY);
    if (http?.httpAdapter == null) return;
    const announce = (): void => {
      const server = http.httpAdapter.getHttpServer() as Server;
      this.addHttp(server);
      // DNS, proxies and the callers of an active know only the main port, and expect HTTP there.
      if (this.#hasSettledOnTransport) this.moveTo(server);
      else this.announce(server);
    };
    if (http.listening) announce();
    else http.listen$.subscribe(announce);
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.leave();
  }

  /** @internal Registers the first transport, unless an HTTP server has been registered. The application has a transport or a worker. */
  settle(): void {
    // A call of `announce` directly after `listen()` comes first, because it may name another address.
    this.#parts.timers.setTimeout(() => {
      if (!this.isUnannounced) return;
      if (this.#firstTransport === undefined) this.expectNoServer();
      else if (this.#isCheckedByHttp && this.#parts.http?.httpAdapter != null) this.warnUnlessAnnounced(REMEDY);
      else {
        this.#hasSettledOnTransport = true;
        this.announce(this.#firstTransport);
      }
    }, 0);
  }
}
