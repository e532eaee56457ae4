import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** A TCP path to a Redis server on which only the replicas can be cut off, while its Sentinels still reach it. */
export class ReplicationPath {
  readonly #listener: Server;
  readonly #sockets = new Set<Socket>();
  readonly #replicas = new Set<Socket>();
  #isCut = false;

  private constructor(targetPort: number) {
    this.#listener = createServer((client) => this.#accept(client, targetPort));
  }

  static async to(targetPort: number): Promise<ReplicationPath> {
    const path = new ReplicationPath(targetPort);
    await once(path.#listener.listen(0, '127.0.0.1'), 'listening');
    return path;
  }

  get port(): number {
    return (this.#listener.address() as AddressInfo).port;
  }

  cut(): void {
    this.#isCut = true;
    for (const socket of this.#replicas) socket.destroy();
  }

  mend(): void {
    this.#isCut = false;
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#listener.close();
  }

  #accept(client: Socket, targetPort: number): void {
    const server = connect({ host: '127.0.0.1', port: targetPort });
    client.on('data', (bytes: Buffer) => {
      if (!bytes.includes('PSYNC')) return;
      this.#replicas.add(client);
      if (this.#isCut) server.destroy();
    });
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(from);
      from.on('error', () => undefined);
      from.on('close', () => {
        this.#sockets.delete(from);
        this.#replicas.delete(from);
        to.destroy();
      });
      from.pipe(to);
    }
  }
}
