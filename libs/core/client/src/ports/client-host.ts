import { HostClock, type Timers } from '@corral/timing';
import { randomUUID } from 'node:crypto';

/** Where the modules on a client take time and chance from, so that a simulated client makes all of them reproducible. */
export interface ClientHost {
  readonly clock: HostClock;
  /** From 0 to 1 (exclusive); not for secrets. */
  readonly random: () => number;
  /** A random UUID. */
  readonly newId: () => string;
}

const SYSTEM: ClientHost = { clock: HostClock.system, random: () => Math.random(), newId: () => randomUUID() };

/** The host of a client with these options. Plain `Timers` have no wall clock, so they do not make a simulated host. */
export function clientHostOf(timers: Timers | undefined, random: (() => number) | undefined): ClientHost {
  if (!(timers instanceof HostClock)) return SYSTEM;
  return { ...SYSTEM, clock: timers, ...(random && { random, newId: () => uuidFrom(random) }) };
}

export function uuidFrom(random: () => number): string {
  return 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replaceAll('x', () => Math.floor(random() * 16).toString(16));
}
