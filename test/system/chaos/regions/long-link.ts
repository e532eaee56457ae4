/** A TCP path between two regions: it delays and counts bytes, and can be cut without a word to either side. */
import { connect, createServer, type Server, type Socket } from 'node:net';

/** Listens on a free loopback port. "Out" is from the side that connects to the side that listens. */
export class LongLink {
  bytesOut = 0;
  bytesBack = 0;
  readonly #listener: Server;
  readonly #oneWayMs: number;
  readonly #sockets = new Set<Socket>();
  #isCut = false;
  /** Rises with each cut. A connection passes bytes only as long as it is that of its start. */
  #generation = 0;

  private constructor(targetPort: number, roundTripMs: number) {
    this.#oneWayMs = roundTripMs / 2;
    this.#listener = createServer({ noDelay: true, allowHalfOpen: true }, (near) => this.#accept(near, targetPort));
  }

  static async to(targetPort: number, roundTripMs: number): Promise<LongLink> {
    const link = new LongLink(targetPort, roundTripMs);
    await new Promise<void>((resolve) => link.#listener.listen(0, '127.0.0.1', resolve));
    return link;
  }

  get port(): number {
    return (this.#listener.address() as { port: number }).port;
  }

  /**
   * A black hole: bytes and the ends of connections vanish. Connections of before and during the cut stay so for good, as behind a firewall
   * that has forgotten them.
   */
  cut(): void {
    this.#isCut = true;
    this.#generation += 1;
  }

  mend(): void {
    this.#isCut = false;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#listener.close(resolve));
  }

  #accept(near: Socket, targetPort: number): void {
    this.#own(near);
    if (this.#isCut) return void near.on('end', () => near.destroy()).resume();
    const far = this.#own(connect({ port: targetPort, host: '127.0.0.1', noDelay: true, allowHalfOpen: true }));
    this.#pass(near, far, (count) => (this.bytesOut += count));
    this.#pass(far, near, (count) => (this.bytesBack += count));
  }

  #own(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
  }

  /** Timers of the same length fire in order. */
  #pass(from: Socket, to: Socket, count: (bytes: number) => void): void {
    const generation = this.#generation;
    const later = (deliver: () => void): void => {
      setTimeout(() => (generation === this.#generation ? deliver() : undefined), this.#oneWayMs);
    };
    from.on('data', (chunk: Buffer) =>
      later(() => {
        count(chunk.length);
        to.write(chunk);
      }),
    );
    from.on('end', () => from.destroy());
    from.on('close', () => later(() => to.destroySoon()));
  }
}
