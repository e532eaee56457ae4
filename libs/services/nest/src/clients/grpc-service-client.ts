import { messageOf } from '@corral/primitives';
import { isServing } from '@corral/registry';
import {
  BAGGAGE,
  currentLane,
  currentVisit,
  laneOfCall,
  MISDIRECTED,
  runInLane,
  runInVisit,
} from '@corral/registry/internal';
import { onAbort } from '@corral/timing';
import { catchError, Observable, throwError } from 'rxjs';
import { microservices } from '../microservices/load.js';
import { type GrpcMetadata, metadataInLane } from '../microservices/message-lanes.js';
import { MISDIRECTED_TRAILER, statusOfRpcError } from '../microservices/rpc-errors.js';
import type { ClientGrpc } from '../microservices/types.js';
import type { ServiceClientSettings } from './check-client-settings.js';
import { ServiceTimeoutError } from './client-errors.js';
import {
  atDeadline,
  CANCELLED,
  CONNECTING,
  type Deadline,
  DEADLINE_EXCEEDED,
  type GrpcCall,
  type GrpcChannel,
  type GrpcListener,
  type GrpcStatus,
  READY,
  UNAVAILABLE,
} from './grpc-channel.js';
import { GrpcLink, type GrpcOptions } from './grpc-link.js';
import { LightController } from './light-controller.js';
import { type Exchange, type LinkCall, ServiceCaller } from './service-caller.js';
import type { ServicePool } from './service-pool.js';

type Method = (...args: unknown[]) => Observable<unknown>;
type Stub = Record<string, { readonly requestStream?: boolean; readonly responseStream?: boolean } | undefined>;

/**
 * Creates Nest's own `ClientGrpcProxy`, on a channel that sends each call to an instance of the pool.
 * @throws InvalidOptionError; the errors of NestJS for an invalid definition
 */
export function createGrpcClient(
  service: string,
  pool: ServicePool,
  options: GrpcOptions,
  settings: ServiceClientSettings,
): ClientGrpc {
  let calledService = '';
  /** A channel sees only bytes. A method of `getService` leaves here what else it knows, while it creates its call. */
  let creating: LinkCall | undefined;
  const caller = new ServiceCaller(service, pool, settings, {
    protocol: 'grpc',
    makeLink: (where) => new GrpcLink(where, calledService, options),
  });
  pool.onChange(() => caller.poolChanged());
  const channelOverride = new BalancedChannel(service, pool, (path, deadline, ...rest) => {
    calledService = /([^./]+)\/[^/]+$/.exec(path)?.[1] ?? '';
    const { key, silenceMs } = creating ?? {};
    const limit = Number(deadline) === Infinity ? silenceMs : undefined;
    return new RoutedCall(
      deadline,
      (exchange, signal) => caller.call(exchange, { key, signal, silenceMs: limit }),
      ({ channel }) => channel.createCall(path, deadline, ...rest),
    );
  });
  const channelOptions = { ...options.channelOptions, channelOverride };
  const proxy = new (microservices().ClientGrpcProxy)({ ...options, channelOptions });
  const getService = proxy.getService.bind(proxy);

  const withSettings = (name: string, method: Method, { requestStream, responseStream }: Stub[string] = {}): Method => {
    const silenceMs = requestStream === true || responseStream === true ? undefined : settings.timeoutMs;
    return (...args) =>
      new Observable((subscriber) => {
        creating = { key: settings.keyOf?.(name, args[0]), silenceMs };
        try {
          return method(...args).subscribe(subscriber);
        } finally {
          creating = undefined;
        }
      }).pipe(catchError((error: unknown) => throwError(() => ownErrorOf(error))));
  };

  return Object.assign(proxy, {
    getService: (name: string) => {
      const stub = proxy.getClientByServiceName<Stub>(name);
      const methods = Object.entries(getService<Record<string, Method>>(name));
      return Object.fromEntries(methods.map(([each, method]) => [each, withSettings(each, method, stub[each])]));
    },
    close: () => caller.closeLinks(),
    onApplicationShutdown: () => {
      pool.close();
      caller.closeLinks();
    },
  });
}

/** An error of Corral keeps its class, and gets the fields by which the callers of a gRPC client tell errors apart. */
function ownErrorOf(error: unknown): unknown {
  const { cause, code, details, metadata } = Object(error) as Partial<GrpcStatus>;
  return cause instanceof Error && metadata !== undefined ? Object.assign(cause, { code, details, metadata }) : error;
}

/** A channel of @grpc/grpc-js that has no connection of its own, and whose state is that of a pool. */
class BalancedChannel implements GrpcChannel {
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

type Route = (exchange: Exchange<GrpcLink, GrpcStatus>, signal: AbortSignal) => Promise<GrpcStatus>;

/**
 * gRPC needs a call at once, but its instance is known only later, and an active may refuse it. This call records its operations, and
 * replays them for each attempt.
 */
class RoutedCall implements GrpcCall {
  readonly #ended = new LightController();
  /** The operations so far. They are dropped when the call can no longer be repeated, so that a stream does not fill the memory. */
  #operations: ((call: GrpcCall) => void)[] | undefined = [];
  /** Answers come from a shared connection, and the program must get them in the lane in which it has called. */
  readonly #visit = currentVisit();
  #call: GrpcCall | undefined;
  #attemptListener: GrpcListener | undefined;
  #isStreamingRequests = false;
  #isOver = false;

  constructor(
    private readonly deadline: Deadline,
    private readonly route: Route,
    private readonly create: (link: GrpcLink) => GrpcCall,
  ) {}

  start(given: object, listener: GrpcListener): void {
    const lane = laneOfCall((given as GrpcMetadata).get(BAGGAGE));
    const metadata = metadataInLane(given as GrpcMetadata, lane);
    const route = (): Promise<GrpcStatus> => this.route(this.#exchangeFor(listener), this.#ended.signal);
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
    void (lane === undefined || lane === currentLane() ? route() : runInLane(lane, route))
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
            runInVisit(this.#visit, () => listener.onReceiveMetadata(headers));
          },
          onReceiveMessage: (message) => {
            onAnswer();
            runInVisit(this.#visit, () => listener.onReceiveMessage(message));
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
