import { microservices } from '../microservices/load.js';
import type { ClientGrpcProxy, GrpcOptions as NestGrpcOptions } from '../microservices/types.js';
import { type GrpcChannel, READY } from './grpc-channel.js';
import type { Connection, InstanceAddress } from './instance-links.js';

/** The options of Nest's gRPC transport without the URL. */
export type GrpcOptions = Omit<NestGrpcOptions['options'], 'url'>;

/** A channel to one instance, with the credentials and options that Nest's own client would have. */
export class GrpcLink implements Connection {
  readonly channel: GrpcChannel;
  readonly #proxy: ClientGrpcProxy;
  #opening: Promise<void> | undefined;

  /** `name` is that of any gRPC service in the definition. The channel serves all of them. */
  constructor({ address, port }: InstanceAddress, name: string, options: GrpcOptions) {
    this.#proxy = new (microservices().ClientGrpcProxy)({
      ...options,
      url: `${address.includes(':') ? `[${address}]` : address}:${port}`,
    });
    this.channel = this.#proxy.getClientByServiceName<{ getChannel(): GrpcChannel }>(name).getChannel();
  }

  open(): Promise<void> | undefined {
    if (this.channel.getConnectivityState(true) === READY) return undefined;
    return (this.#opening ??= this.#untilReady().finally(() => (this.#opening = undefined)));
  }

  close(): void {
    this.#proxy.close();
  }

  /** Unlike gRPC's `waitForReady`, this method fails at once when the connection is refused. */
  async #untilReady(): Promise<void> {
    for (;;) {
      const state = this.channel.getConnectivityState(true);
      if (state === READY) return;
      if (state > READY) throw new Error('failed to connect');
      await new Promise((resolve) => this.channel.watchConnectivityState(state, Infinity, resolve));
    }
  }
}
