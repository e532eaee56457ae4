/** The few things that the product takes from its process instead of its host. A run replaces them, so that it stays in virtual time. */
import { systemTimers } from '@corral/client';
import { largeFleet } from '@corral/serving';
import { networkProbes } from '@corral/registry/internal';
import { simulatedHost } from '@corral/platform/testing';
import type { Servers } from './servers.js';

/** The limits of a large fleet, shrunk so far that a dozen leases reach them. */
const SCALED_DOWN: typeof largeFleet = { absencesMax: 2, earlyAbsencesMax: 1, runningTasksMax: 1 };

/** Returns how to restore the process. */
export function enterSandbox({ logs, world }: Servers): () => void {
  const { caller, clock, network } = world.cluster;
  const restores = [
    override(largeFleet, world.plan.actsLarge ? SCALED_DOWN : {}),
    // The Nest module times its shutdown with these.
    override(systemTimers, {
      nowMs: () => clock.nowMs(),
      setTimeout: (run, delayMs) => clock.setTimeout(run, delayMs),
      clearTimeout: (timer) => clock.clearTimeout(timer),
    }),
    // The Nest module runs its own check with these.
    override(networkProbes, simulatedHost(caller, network).probes),
    // Commands print their results here.
    override(process.stdout, { write: (text: unknown) => logs.push(() => String(text)) > 0 }),
  ];
  const hostName = process.env['CORRAL_HOST_NAME'];
  process.env['CORRAL_HOST_NAME'] = 'elsewhere';
  return () => {
    for (const restore of restores) restore();
    if (hostName === undefined) delete process.env['CORRAL_HOST_NAME'];
    else process.env['CORRAL_HOST_NAME'] = hostName;
  };
}

function override<T extends object>(target: T, changes: Partial<T>): () => void {
  const originals = Object.fromEntries(Object.keys(changes).map((key) => [key, target[key as keyof T]]));
  Object.assign(target, changes);
  return () => void Object.assign(target, originals);
}
