import type { Server as HttpServer } from 'node:http';
import type { ModulesContainer } from '@nestjs/core';
import { afterListen, onTransportServer } from '../microservices/transport-servers.js';

/** Knows whether every server of the application has begun to listen. */
export class ServersListening {
  readonly #waiting = new Set<object>();
  readonly #onChange: () => void;

  constructor(modules: ModulesContainer, onChange: () => void) {
    this.#onChange = onChange;
    onTransportServer(modules, (server) => afterListen(server, this.#expect(server)));
  }

  get isComplete(): boolean {
    return this.#waiting.size === 0;
  }

  addHttp(server: HttpServer): void {
    if (!server.listening) server.once('listening', this.#expect(server));
  }

  /** Returns the function to call when the server listens. */
  #expect(server: object): () => void {
    this.#waiting.add(server);
    return () => {
      this.#waiting.delete(server);
      this.#onChange();
    };
  }
}
