import type { GroupStatus } from '@corral/failover';
import { isIP } from 'node:net';

export interface Endpoint {
  readonly address: string;
  readonly port?: number;
}

/** Where the active of a group is, or its healthy standbys. A standby with a life cycle must be replicating, and within its maximum lag. */
export function endpointsOf({ active, candidates }: GroupStatus, role: 'active' | 'standby'): Endpoint[] {
  const standbys = candidates.filter(
    ({ id, lag = 0, problem, replication }) =>
      id !== active?.id &&
      problem === undefined &&
      (replication === undefined || (replication.role === 'standby' && lag <= (replication.lagMax ?? Infinity))),
  );
  const addresses = role === 'active' ? [active?.address] : standbys.map(({ address }) => address);
  return addresses.flatMap((address) => (address === undefined ? [] : endpointOf(address)));
}

/** Candidates give their address as `host`, `host:port`, `[::1]:port` or a URL. */
function endpointOf(address: string): Endpoint[] {
  if (isIP(address) !== 0) return [{ address }];
  try {
    const { hostname, port, protocol } = new URL(address.includes('://') ? address : `tcp://${address}`);
    const known = port === '' ? { 'http:': 80, 'https:': 443 }[protocol] : Number(port);
    return [{ address: hostname.replace(/^\[(.*)\]$/, '$1'), port: known }];
  } catch {
    return [];
  }
}
