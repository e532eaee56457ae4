/** gRPC callers that share one HTTP/2 connection, as those of one process do. Node's own client would take as much CPU as the platform. */
import { GrpcConnection, type GrpcRequest } from '../leases/grpc-connection.js';
import type { Done } from './callers.js';
import { RetryAfterReader } from './retry-after-reader.js';

export class GrpcChannel {
  readonly #connection: GrpcConnection;
  readonly #retryAfter = new RetryAfterReader();

  private constructor(connection: GrpcConnection) {
    this.#connection = connection;
  }

  static async open(address: string): Promise<GrpcChannel> {
    return new GrpcChannel(await GrpcConnection.open(address));
  }

  /** The status is 200 for a call that was answered with a message, and 500 for any other. */
  send(request: GrpcRequest, done: Done): void {
    const sentAtMs = performance.now();
    let status = 500;
    let retryAfterMs = 0;
    const onEnd = (): void => done({ status, retryAfterMs, latencyMs: performance.now() - sentAtMs });
    this.#connection.start(request, {
      onData: () => (status = 200),
      onHeaders: (block) => (retryAfterMs = 1000 * this.#retryAfter.read(block)),
      onEnd,
      onBroken: onEnd,
    });
  }

  close(): void {
    this.#connection.close();
  }
}
