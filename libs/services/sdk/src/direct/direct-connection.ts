import type { Api } from '@corral/api';
import {
  AuthFailedError,
  type Client,
  type ConnectionState,
  type HostAddress,
  parseConnectString,
  TlsError,
} from '@corral/client';
import type { Registry } from '@corral/registry';
import type { HostClock } from '@corral/timing';
import type { DirectOptions } from '../connection/resolve-connection.js';
import type { Connection } from '../ports/ports.js';

/** A session with the ensemble. */
export class DirectConnection implements Connection {
  readonly #client: Client;
  readonly #registry: Registry;
  readonly #options: DirectOptions;
  readonly #api: Api | undefined;
  #refusal: string | undefined;

  constructor(client: Client, registry: Registry, options: DirectOptions, api?: Api) {
    this.#api = api;
    this.#client = client;
    this.#registry = registry;
    this.#options = options;
    const readRefusal = (): void => {
      if (client.state !== 'closed') return;
      // A closed client rejects `connected()` with the error that closed it.
      client.connected().catch((error: unknown) => {
        if (error instanceof AuthFailedError || error instanceof TlsError) this.#refusal = error.message;
      });
    };
    client.onState(readRefusal);
    readRefusal();
  }

  get state(): ConnectionState {
    return this.#client.state;
  }

  get refusal(): string | undefined {
    return this.#refusal;
  }

  get clock(): HostClock {
    return this.#client.lifetime.host.clock;
  }

  get servers(): readonly HostAddress[] {
    return 'client' in this.#options ? [] : parseConnectString(this.#options.connect).hosts;
  }

  async close(): Promise<void> {
    await this.#api?.close();
    await this.#registry.close();
    // Closing ends the session, and with it all ephemeral znodes of this process.
    if (!('client' in this.#options)) await this.#client.close();
    await this.#options.local?.close();
  }
}
