/** An HTTP service that the programs of a scenario use. It is in the process of the test, so the test sees what happens in its order. */
import { createServer, type Server, type ServerResponse } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

/** Answers every request with its path, at once or when the test says so. */
export class Service implements AsyncDisposable {
  /** The paths that were asked for. */
  readonly begun: string[] = [];
  /** The paths that were answered. */
  readonly done: string[] = [];
  /** Those that were asked for while another path with the same first part was open. */
  readonly clashes: string[] = [];
  /** The most requests that were open at once. */
  openCountMax = 0;
  readonly #server: Server;
  readonly #open = new Map<ServerResponse, string>();
  #isAnswered: (path: string) => boolean;

  private constructor(isBusy: boolean) {
    this.#isAnswered = () => !isBusy;
    this.#server = createServer((request, response) => {
      const path = (request.url ?? '').slice(1);
      this.begun.push(path);
      const firstPart = (text: string): string => text.split('/')[0]!;
      if ([...this.#open.values()].some((other) => firstPart(other) === firstPart(path))) this.clashes.push(path);
      this.#open.set(response, path);
      this.openCountMax = Math.max(this.openCountMax, this.#open.size);
      response.once('close', () => this.#open.delete(response));
      response.once('finish', () => this.done.push(path));
      if (this.#isAnswered(path)) response.end(path);
    });
    // Only clients close idle connections: a request on one that the server is closing would fail.
    this.#server.keepAliveTimeout = 0;
  }

  /** With `isBusy`, requests stay open until `answer`. */
  static async start({ isBusy = false } = {}): Promise<Service> {
    const service = new Service(isBusy);
    service.#server.listen(0, '127.0.0.1');
    await once(service.#server, 'listening');
    return service;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Answers the requests that fit, all by default, and from now on each such request at once. */
  answer(fits: (path: string) => boolean = () => true): void {
    this.#isAnswered = fits;
    for (const [response, path] of this.#open) if (fits(path)) response.end(path);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, 'close');
  }
}
