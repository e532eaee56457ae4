import { isLoopback } from '@corral/primitives';
import type { Ports } from './ports.js';

/** Tells the pools where the process stands: whether Corral runs on its machine, and which namespace it belongs to. Returns the ports. */
export function placeCaller(
  ports: Ports,
  config: { readonly namespace: string; readonly application: string } | undefined,
): Ports {
  const { api, connection, discovery } = ports;
  discovery.reach.isCorralLocal = connection.servers.every(({ host }) => isLoopback(host));
  if (config === undefined) return ports;
  const { application, namespace } = config;
  discovery.reach.useConfig({ namespace, application, statusOf: (scope, call) => api.config.status(scope, call) });
  return ports;
}
