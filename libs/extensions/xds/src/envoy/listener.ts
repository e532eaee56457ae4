import { anyOf, duration, emptyAny, FROM_THIS_SERVER, type Message } from './messages.js';
import { FAULT_FILTER } from './route.js';

/** An address at which an Envoy accepts requests. */
export interface ListenAddress {
  readonly address: string;
  readonly port: number;
}

export interface OutboundAddress extends ListenAddress {
  /**
   * Keeps other Envoys from binding the port, which would let them carry some of the calls under their own identity. It is set in the
   * bootstrap file, because a running Envoy rejects a change of it.
   */
  readonly isExclusive?: boolean;
}

/** The names of an Envoy's outbound listener and its routes. The slash keeps the name of the routes apart from those of services. */
export const OUTBOUND_LISTENER = 'outbound';
export const OUTBOUND_ROUTES = 'outbound/services';

const CONNECTION_MANAGER = 'envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager';

/** What Envoy rejects or cuts off by default, although it works without a proxy. */
export const TRANSPARENT: Message = {
  httpProtocolOptions: {
    // nginx's proxy_pass speaks HTTP/1.0 by default.
    acceptHttp_10: true,
    // Apache HttpClient offers TLS with every GET. Servers ignore the offer, whereas Envoy would answer 403.
    ignoreHttp_11Upgrade: [{ prefix: 'TLS/', ignoreCase: true }],
  },
  upgradeConfigs: [{ upgradeType: 'websocket' }],
  // Only `timeoutMs` limits a request.
  streamIdleTimeout: duration(0),
};

/** The last HTTP filter. */
export const ROUTER: Message = {
  name: 'envoy.filters.http.router',
  typedConfig: emptyAny('envoy.extensions.filters.http.router.v3.Router'),
};

/** An `Address`. */
export function socketAddress({ address, port }: ListenAddress): Message {
  return { socketAddress: { address, portValue: port } };
}

/** The network filter that speaks HTTP. */
export function connectionManagerFilter(config: Message): Message {
  return { name: 'envoy.filters.network.http_connection_manager', typedConfig: anyOf(CONNECTION_MANAGER, config) };
}

/** The outbound `Listener` of an Envoy. It accepts HTTP/1, WebSockets and HTTP/2 for all services, which it tells apart by `Host`. */
export function outboundListener(listen: OutboundAddress): Message {
  return {
    name: OUTBOUND_LISTENER,
    address: socketAddress(listen),
    ...(listen.isExclusive === true && { enableReusePort: { value: false } }),
    filterChains: [{ filters: [connectionManagerFilter({ ...connectionManager(OUTBOUND_ROUTES), ...TRANSPARENT })] }],
  };
}

/** The `Listener` that proxyless gRPC asks for, to call `xds:///SERVICE`. */
export function serviceListener(service: string): Message {
  return { name: service, apiListener: { apiListener: connectionManager(service) } };
}

function connectionManager(routeConfigName: string): Message {
  return anyOf(CONNECTION_MANAGER, {
    statPrefix: 'outbound',
    rds: { configSource: FROM_THIS_SERVER, routeConfigName },
    httpFilters: [
      // Does nothing by itself: routes say which faults they want.
      {
        name: FAULT_FILTER,
        typedConfig: anyOf('envoy.extensions.filters.http.fault.v3.HTTPFault', {}),
        isOptional: true,
      },
      ROUTER,
    ],
    stripAnyHostPort: true,
  });
}
