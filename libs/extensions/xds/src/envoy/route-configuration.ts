import type { TrafficConfig } from '@corral/mesh';
import { OUTBOUND_ROUTES } from './listener.js';
import type { Message } from './messages.js';
import { routesOf } from './route.js';

/** Below which services have names, in DNS and in the `Host` of a request. */
const DOMAIN = 'service.corral';
const HOST_NAME = /^[a-z0-9_]([a-z0-9_.-]*[a-z0-9_])?$/;

/** The `RouteConfiguration` of an Envoy: a virtual host for each service whose name can be a host's. */
export function outboundRoutes(services: readonly string[], { services: traffic = {} }: TrafficConfig): Message {
  const taken = new Set<string>();
  const virtualHosts = services.flatMap((service) => {
    const host = service.toLowerCase();
    const domains = [host, `${host}.${DOMAIN}`].filter((domain) => HOST_NAME.test(domain) && !taken.has(domain));
    for (const domain of domains) taken.add(domain);
    if (domains.length === 0) return [];
    return [{ name: service, domains, routes: routesOf(service, traffic[service] ?? {}, 'envoy') }];
  });
  return { name: OUTBOUND_ROUTES, virtualHosts };
}

/**
 * The `RouteConfiguration` that proxyless gRPC uses for one service. The `warming` clusters get no requests yet, because their routes come
 * after the catch-all route, but gRPC connects to them all the same. The `secured` clusters are called with mutual TLS.
 */
export function serviceRoutes(
  service: string,
  { services: traffic = {} }: TrafficConfig,
  warming: readonly string[] = [],
  secured: readonly string[] = [],
): Message {
  const routes = [
    ...routesOf(service, traffic[service] ?? {}, 'grpc', secured),
    ...warming.map((cluster) => ({ match: { prefix: '/' }, route: { cluster } })),
  ];
  return { name: service, virtualHosts: [{ name: service, domains: ['*'], routes }] };
}
