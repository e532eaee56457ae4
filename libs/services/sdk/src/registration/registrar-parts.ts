import type { TrafficSource } from '@corral/api/internal';
import { systemTimers } from '@corral/client';
import { type Logger, messageOf } from '@corral/primitives';
import type { ProcessIdentity } from '@corral/recipes';
import { addressTowards, ownHostAddresses, withConfigScope } from '@corral/recipes/internal';
import { networkProbes } from '@corral/registry/internal';
import { isGuest, ownLane } from '../connection/guest.js';
import type { ServerActivity } from '../lifecycle/server-activity.js';
import type { Ports } from '../ports/ports.js';
import type { RegistrarParts } from './registrar.js';

/** Returns the dependencies of a registrar that runs on this machine. */
export function registrarParts(
  { connection, discovery }: Pick<Ports, 'connection' | 'discovery'>,
  { host, incarnation }: ProcessIdentity,
  activity: ServerActivity,
  traffic: TrafficSource,
  log: Logger,
): RegistrarParts {
  return {
    registry: {
      register: async (spec, call) => {
        const hostAddresses = ownHostAddresses().filter((address) => address !== spec.address);
        const { reach } = discovery;
        const hasConfig = reach.config !== undefined;
        const made = await discovery.register(
          withConfigScope({ ...spec, host, hostAddresses, incarnation }, reach.config),
          { ...call, traffic },
        );
        const update = made.update.bind(made);
        // New metadata replaces the old, and must not take the scope with it.
        made.update = (patch, options) =>
          update(patch.metadata ? withConfigScope(patch, reach.config) : patch, options);
        // A program may load its configuration after it has registered.
        const addScope = (): void => {
          if (hasConfig || reach.config === undefined) return;
          stop();
          made
            .update({ metadata: made.instance.metadata })
            .catch((error: unknown) =>
              log('error', "failed to register the configuration's scope", { error: messageOf(error) }),
            );
        };
        const stop = reach.changes.add(addScope);
        addScope();
        return made;
      },
    },
    activity,
    probes: networkProbes,
    isGuest: isGuest() && ownLane() === undefined,
    addressTowardsEnsemble: (mayListenOnLoopback) => addressTowards(connection.servers, { mayListenOnLoopback }),
    timers: systemTimers,
    log,
  };
}
