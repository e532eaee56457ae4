/** Chooses the named ports to register. It is pure; `transport-address.ts` in `@corral/nest` finds a microservice's address. */
import type { ServiceOptions } from './service-options.js';

/** A server of the application that listens. */
export interface Listener {
  readonly protocol: 'http' | 'https' | 'grpc' | 'tcp';
  readonly address: string;
  readonly port: number;
}

/** What the instance is registered with. */
export interface Advertised extends Pick<ServiceOptions, 'port' | 'ports' | 'sslPort'> {
  readonly address: string;
}

const LOOPBACK = /^(?:localhost$|::1$|(?:::ffff:)?127\.)/i;

/** Each listener under the name of its protocol, a second one as `grpc-2`. Configured names win. */
export function portsOf(listeners: readonly Listener[], advertised: Advertised): Record<string, number> {
  const ports: Record<string, number> = {};
  // If clients are given a port on which nothing listens here, something translates ports, and the others' numbers are unknown.
  const isDirect = listeners.some(({ port }) => port === (advertised.port ?? advertised.sslPort));
  for (const { address, port, protocol } of isDirect ? listeners : []) {
    if (LOOPBACK.test(address) && !LOOPBACK.test(advertised.address)) continue;
    let name: string = protocol;
    for (let number = 2; Object.hasOwn(ports, name); number += 1) name = `${protocol}-${number}`;
    ports[name] = port;
  }
  return { ...ports, ...advertised.ports };
}
