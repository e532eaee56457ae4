import { type Logger, placeInLane } from '@corral/primitives';
import type { InstanceSpec, Registration } from '@corral/registry';
import { LanePool, setProcessLane } from '@corral/registry/internal';
import { unlessAborted } from '@corral/timing';
import { randomUUID } from 'node:crypto';
import { ownLane } from '../connection/guest.js';
import { isEndingInFailure, watchForCrashes } from '../lifecycle/crashes.js';
import type { Discovery, Ports } from '../ports/ports.js';
import { supervisorLink } from '../restarts/supervisor-link.js';
import { serveRequestsInLanes } from './incoming-lanes.js';
import { LaneClaim } from './lane-claim.js';
import { profilesInLane } from './lane-profiles.js';

/** Returns ports whose pools respect the lane of each call, and which register and subscribe in the lane of the process. */
export function withLanes(ports: Ports, log: Logger): Ports {
  const { configuration, connection, discovery } = ports;
  const lane = ownLane();
  setProcessLane(lane);
  serveRequestsInLanes();
  return {
    ...ports,
    configuration: {
      subscribe: (scope, options) =>
        configuration.subscribe(
          scope,
          lane === undefined ? options : { ...options, profiles: profilesInLane(options.profiles, lane) },
        ),
    },
    discovery: {
      reach: discovery.reach,
      register: (spec, call) =>
        lane === undefined ? discovery.register(spec, call) : registerInLane(ports, lane, spec, call, log),
      pool: (service, options) =>
        new LanePool(service, options, (...args) => discovery.pool(...args), connection.clock),
    },
  };
}

async function registerInLane(
  { api, connection, discovery }: Ports,
  lane: string,
  spec: InstanceSpec,
  call: Parameters<Discovery['register']>[1],
  log: Logger,
): Promise<Registration> {
  const registration = await discovery.register(placeInLane({ ...spec, id: spec.id ?? randomUUID() }, lane), call);
  const claim = new LaneClaim(registration.instance, {
    registry: api.registry,
    timers: connection.clock.background,
    log,
  });
  const registeredAtMs = performance.now();
  watchForCrashes();
  let hasFailed = false;
  // The signal aborts when the shutdown begins, and the drain may take long after that.
  const noteFailure = (): void => void (hasFailed ||= isEndingInFailure(registeredAtMs));
  call.signal?.addEventListener('abort', noteFailure, { once: true });
  const leave = registration.leave.bind(registration);
  registration.leave = async () => {
    noteFailure();
    // A supervisor may only be restarting the program, so it releases the claim itself.
    const isSupervised = supervisorLink() !== undefined;
    await Promise.all([hasFailed || isSupervised ? claim.abandon() : claim.release(), leave()]);
  };
  // A shutdown must get the registration in order to end it.
  await unlessAborted(claim.takeOver(), call.signal).catch(() => undefined);
  return registration;
}
