import type { TestHost } from '@corral/client/testing';
import { createServer } from 'node:http';
import type { TwoPlatforms } from '../support/two-platforms.js';
import { ConsulCaller } from './consul-caller.js';

/** This is a machine with a service on port 80, which registers from the machine's own address. */
export class ServiceHost {
  readonly caller: ConsulCaller;
  /** The service answers its checks with this status. */
  status = 200;
  /** Ends the service, so that the machine refuses connections. */
  readonly endService: () => void;
  readonly #host: TestHost;

  constructor(
    private readonly two: TwoPlatforms,
    readonly address: string,
  ) {
    const { cluster } = two.stage;
    const server = createServer((_request, response) => response.writeHead(this.status).end());
    this.#host = cluster.host();
    this.endService = cluster.serve(server, { address, port: 80 }, this.#host);
    this.caller = new ConsulCaller(two, { from: address });
  }

  /** Platforms can no longer reach the machine. Its `caller` still gets through, as it would from behind a firewall. */
  cutOff(): void {
    this.two.stage.cluster.cutOff(this.#host);
  }

  /** A firewall drops every connection. The simulated network refuses a port without a listener, so the ports that tests probe get one. */
  hide(): void {
    const { address } = this;
    for (const port of [9, 81]) this.two.stage.cluster.serve(createServer(), { address, port }, this.#host);
    this.cutOff();
  }

  /** Listens on the service's port again, and returns the function that ends this. Only a port with a listener can be silent. */
  listen(): () => void {
    return this.two.stage.cluster.serve(createServer(), { address: this.address, port: 80 }, this.#host);
  }

  heal(): void {
    this.two.stage.cluster.heal(this.#host);
  }
}
