import { systemTimers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { addressTowards, ownHostAddresses, type ProcessIdentity, withConfigScope } from '@corral/recipes/internal';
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
      register: async (spec, call) => {
        const hostAddresses = ownHostAddresses().filter((address) => address !== spec.address);
        const { reach } = discovery;
        const made = await discovery.register(
          withConfigScope({ ...spec, host, hostAddresses, incarnation }, reach.config),
          call,
        );
        const update = made.update.bind(made);
        // New metadata replaces the old, and must not take the scope with it.
        made.update = (patch, options) =>
          update(patch.metadata ? withConfigScope(patch, reach.config) : patch, options);
        return made;
      },
    },
    activity,
    probes: networkProbes,
    addressTowardsEnsemble: (mayListenOnLoopback) => addressTowards(connection.servers, { mayListenOnLoopback }),
    timers: systemTimers,
    log,
  };
}
