import { messageOf } from '@corral/primitives';
import { MISDIRECTED } from '@corral/registry/internal';
import { onAbort } from '@corral/timing';
import { MISDIRECTED_TRAILER, statusOfRpcError } from '../microservices/rpc-errors.js';
import { ServiceTimeoutError } from './client-errors.js';
import {
  atDeadline,
  CANCELLED,
  type Deadline,
  DEADLINE_EXCEEDED,
  type GrpcCall,
  type GrpcListener,
  type GrpcStatus,
  UNAVAILABLE,
} from './grpc-channel.js';
import type { GrpcLink } from './grpc-link.js';
import { LightController } from './light-controller.js';
import type { Exchange } from './service-caller.js';

type Route = (exchange: Exchange<GrpcLink, GrpcStatus>, signal: AbortSignal) => Promise<GrpcStatus>;

/**
 * gRPC needs a call at once, but its instance is known only later, and an active may refuse it. This call records its operations, and
 * replays them for each attempt.
 */
export class RoutedCall implements GrpcCall {
  readonly #ended = new LightController();
  /** The operations so far. They are dropped when the call can no longer be repeated, so that a stream does not fill the memory. */
  #operations: ((call: GrpcCall) => void)[] | undefined = [];
  #call: GrpcCall | undefined;
  #attemptListener: GrpcListener | undefined;
  #isStreamingRequests = false;
  #isOver = false;

  constructor(
    private readonly deadline: Deadline,
    private readonly route: Route,
    private readonly create: (link: GrpcLink) => GrpcCall,
  ) {}

  start(metadata: object, listener: GrpcListener): void {
    this.#run((call) => call.start(metadata, this.#attemptListener!));
    // The name makes the pool count a missed deadline against the instance.
    const cancelTimer = atDeadline(this.deadline, () =>
      this.#ended.abort({ name: 'TimeoutError', code: DEADLINE_EXCEEDED, details: 'Deadline exceeded' }),
    );
    const { signal } = this.#ended;
    const statusOf = (cause: unknown): GrpcStatus => {
      const trailers = new (metadata.constructor as new () => GrpcStatus['metadata'])();
      const own = cause instanceof ServiceTimeoutError ? DEADLINE_EXCEEDED : UNAVAILABLE;
      if (!signal.aborted) return { code: own, details: messageOf(cause), metadata: trailers, cause };
      const { code, details } = signal.reason as GrpcStatus;
      return { code, details, metadata: trailers };
    };
    void this.route(this.#exchangeFor(listener), signal)
      .catch(statusOf)
      .then((status) => {
        this.#isOver = true;
        this.#operations = undefined;
        cancelTimer();
        listener.onReceiveStatus(status);
      });
  }

  setCredentials(credentials: unknown): void {
    this.#run((call) => call.setCredentials(credentials));
  }

  /** Only a stream of requests waits for its writes. Its callback must not be called twice, so such a call is not repeated. */
  sendMessageWithContext(context: { readonly callback?: unknown }, message: unknown): void {
    this.#isStreamingRequests ||= context.callback !== undefined;
    this.#run((call) => call.sendMessageWithContext(context, message));
  }

  startRead(): void {
    this.#run((call) => call.startRead());
  }

  halfClose(): void {
    this.#run((call) => call.halfClose());
  }

  cancelWithStatus(code: number, details: string): void {
    if (!this.#isOver) this.#ended.abort({ code, details });
  }

  getPeer(): string {
    return this.#call?.getPeer() ?? 'unknown';
  }

  getAuthContext(): unknown {
    return this.#call?.getAuthContext() ?? null;
  }

  #exchangeFor(listener: GrpcListener): Exchange<GrpcLink, GrpcStatus> {
    return (link, signal, onAnswer) =>
      new Promise((resolve) => {
        const call = (this.#call = this.create(link));
        this.#attemptListener = {
          onReceiveMetadata: (headers) => {
            this.#operations = undefined;
            onAnswer();
            listener.onReceiveMetadata(headers);
          },
          onReceiveMessage: (message) => {
            onAnswer();
            listener.onReceiveMessage(message);
          },
          onReceiveStatus: (value) => {
            const { code, details, metadata } = value;
            const isRefused = this.#operations !== undefined && metadata.get(MISDIRECTED_TRAILER).length > 0;
            resolve({
              value,
              status: isRefused ? MISDIRECTED : code === 0 ? 200 : statusOfRpcError({ code, details }),
            });
          },
        };
        for (const operation of [...(this.#operations ?? [])]) operation(call);
        if (this.#isStreamingRequests) this.#operations = undefined;
        onAbort(signal, () => call.cancelWithStatus(CANCELLED, 'Cancelled on client'));
      });
  }

  #run(operation: (call: GrpcCall) => void): void {
    if (this.#call !== undefined && this.#isStreamingRequests) this.#operations = undefined;
    this.#operations?.push(operation);
    if (this.#call !== undefined) operation(this.#call);
  }
}
