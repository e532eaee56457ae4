import { catchError, Observable, throwError } from 'rxjs';
import { microservices } from '../microservices/load.js';
import type { ClientGrpc } from '../microservices/types.js';
import { BalancedChannel } from './balanced-channel.js';
import type { ServiceClientSettings } from './check-client-settings.js';
import type { GrpcStatus } from './grpc-channel.js';
import { GrpcLink, type GrpcOptions } from './grpc-link.js';
import { RoutedCall } from './routed-call.js';
import { type LinkCall, ServiceCaller } from './service-caller.js';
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
