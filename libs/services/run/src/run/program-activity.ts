import type { InstanceActivity, InstanceSpec } from '@corral/registry';
import type { RunOptions } from './options.js';

/** Reads the open connections at the registered ports of the program; `undefined` if they cannot be counted. */
export function activityOf({ host, instance }: Pick<RunOptions, 'host' | 'instance'>): InstanceActivity | undefined {
  // Prometheus keeps its connection open between scrapes, and loses no call when it is closed.
  const { metrics: _metrics, ...named } = instance?.ports ?? {};
  const ports = [instance?.port, instance?.sslPort, ...Object.values(named)].filter((port) => port !== undefined);
  return ports.length === 0 ? undefined : host.processes.connections?.(ports);
}

/** The fields of the registration that tell an evacuation where the program runs, and how to wait for it. */
export function drainFieldsOf({ host, instance, timing }: RunOptions): Pick<InstanceSpec, 'drain' | 'hostAddresses'> {
  const hostAddresses = host.addresses?.().filter((address) => address !== instance?.address) ?? [];
  const drain = {
    ...(timing.drainMs !== undefined && { minMs: timing.drainMs }),
    ...(host.processes.connections !== undefined && { activity: 'unknown' as const }),
  };
  return { ...(hostAddresses.length > 0 && { hostAddresses }), ...(Object.keys(drain).length > 0 && { drain }) };
}
