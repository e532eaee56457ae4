/** A TCP path to a server that can be cut and mended, for what a client or a member meets when the network goes away. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { connect as connectSecurely, type ConnectionOptions } from 'node:tls';

/** Listens on a free loopback port and passes bytes both ways while it is whole. */
export class CuttablePath {
  readonly #listener: Server;
  readonly #sockets = new Set<Socket>();
  #isCut = false;

  private constructor(targetPort: number, tls: ConnectionOptions | undefined) {
    this.#listener = createServer((client) => this.#accept(client, targetPort, tls));
  }

  /** `tls`: the path speaks TLS to the server, for clients that cannot. */
  static async to(targetPort: number, tls?: ConnectionOptions): Promise<CuttablePath> {
    const path = new CuttablePath(targetPort, tls);
    await new Promise<void>((resolve) => path.#listener.listen(0, '127.0.0.1', resolve));
    return path;
  }

  /** The loopback port of this side of the path. */
  get port(): number {
    const address = this.#listener.address();
    if (address === null || typeof address === 'string') throw new Error('the path does not listen on TCP');
    return address.port;
  }

  /** `127.0.0.1:<port>` of this side of the path. */
  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** Ends all connections; new ones end at once until `mend`. */
  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Passes nothing on any more and closes nothing, as when a host vanishes: neither side is told. */
  silence(): void {
    for (const socket of this.#sockets) socket.unpipe().pause();
  }

  /** As `silence`, and new connections end at once until `mend`. */
  isolate(): void {
    this.silence();
    this.#isCut = true;
  }

  mend(): void {
    this.#isCut = false;
  }

  async close(): Promise<void> {
    this.cut();
    await new Promise((resolve) => this.#listener.close(resolve));
  }

  #accept(client: Socket, targetPort: number, tls: ConnectionOptions | undefined): void {
    if (this.#isCut) {
      client.destroy();
      return;
    }
    const place = { port: targetPort, host: '127.0.0.1' };
    const server = tls === undefined ? connect(place) : connectSecurely({ ...place, ...tls });
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(from);
      from.on('error', () => undefined);
      from.on('close', () => {
        this.#sockets.delete(from);
        to.destroy();
      });
      from.pipe(to);
    }
  }
}
