import { type ListenAddress, socketAddress } from './listener.js';
import { anyOf, duration, type Message } from './messages.js';

const CONNECT_ATTEMPTS = 3;

/** The filter that forwards a connection to a cluster. */
export function tcpProxyFilter(statPrefix: string, cluster: string, more: Message = {}): Message {
  return {
    name: 'envoy.filters.network.tcp_proxy',
    typedConfig: anyOf('envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy', {
      statPrefix,
      cluster,
      // By default Envoy closes a pooled database connection after an idle hour.
      idleTimeout: duration(0),
      // A connection of a replaced filter chain closes at its next use, and not only after Envoy's drain time.
      checkDrainClose: { value: true },
      ...more,
    }),
  };
}

/** The name of the listener on a local TCP port. */
export function upstreamListenerName({ port }: ListenAddress): string {
  return `/upstream/${port}`;
}

/**
 * The `Listener` on a local port that leads to a cluster. A new `generation` ends all open connections, because Envoy closes those of a
 * replaced filter chain, whereas it keeps those to an endpoint that was removed.
 */
export function upstreamListener(listen: ListenAddress, cluster: string, generation = ''): Message {
  const filter = tcpProxyFilter(`upstream_${listen.port}`, cluster, {
    maxConnectAttempts: { value: CONNECT_ATTEMPTS },
  });
  return {
    name: upstreamListenerName(listen),
    address: socketAddress(listen),
    // Otherwise another sidecar could bind the same port, and call with its own identity.
    enableReusePort: { value: false },
    filterChains: [{ name: generation, filters: [filter] }],
  };
}
