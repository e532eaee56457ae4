import { isServing } from '@corral/registry';
import { atDeadline, CONNECTING, type Deadline, type GrpcChannel, READY } from './grpc-channel.js';
import type { ServicePool } from './service-pool.js';

/** A channel of @grpc/grpc-js that has no connection of its own, and whose state is that of a pool. */
export class BalancedChannel implements GrpcChannel {
  constructor(
    private readonly service: string,
    private readonly pool: ServicePool,
    readonly createCall: GrpcChannel['createCall'],
  ) {}

  getConnectivityState(): number {
    return this.pool.instances.some(isServing) ? READY : CONNECTING;
  }

  watchConnectivityState(state: number, deadline: Deadline, callback: (error?: Error) => void): void {
    let isOver = false;
    const end = (error?: Error): void => {
      if (isOver) return;
      isOver = true;
      cancelTimer();
      stopListening();
      callback(error);
    };
    const check = (): void => {
      if (this.getConnectivityState() !== state) end();
    };
    const cancelTimer = atDeadline(deadline, () => end(new Error(`the state of ${this.service} has not changed`)));
    const stopListening = this.pool.onChange(check);
    this.pool.ready().then(check, end);
  }

  getTarget(): string {
    return this.service;
  }

  /** The connections belong to the `ClientGrpc`, which closes them. */
  close(): void {}
}
