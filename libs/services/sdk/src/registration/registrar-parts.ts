import { systemTimers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { addressTowards, ownHostAddresses, type ProcessIdentity } from '@corral/recipes/internal';
import { networkProbes } from '@corral/registry/internal';
import type { ServerActivity } from '../lifecycle/server-activity.js';
import type { Ports } from '../ports/ports.js';
import type { RegistrarParts } from './registrar.js';

/** Returns the dependencies of a registrar that runs on this machine. */
export function registrarParts(
  { connection, discovery }: Pick<Ports, 'connection' | 'discovery'>,
  { host, incarnation }: ProcessIdentity,
  activity: ServerActivity,
  log: Logger,
): RegistrarParts {
  return {
    registry: {
      register: (spec, call) => {
        const hostAddresses = ownHostAddresses().filter((address) => address !== spec.address);
        return discovery.register({ ...spec, host, hostAddresses, incarnation }, call);
      },
    },
    activity,
    probes: networkProbes,
    addressTowardsEnsemble: (mayListenOnLoopback) => addressTowards(connection.servers, { mayListenOnLoopback }),
    timers: systemTimers,
    log,
  };
}
