/** A program that was written for Consul registers once when it starts, and then relies on the agent of its host. */
import type { Dice } from './dice.js';
import type { Interval } from './interval.js';

export interface ConsulHabits {
  readonly check: 'HTTP' | 'none' | 'TCP' | 'TTL';
  /** A `balancer` passes on connections from two addresses of its own. A `proxy` does too, but is trusted and forwards the caller's. */
  readonly route: 'balancer' | 'direct' | 'proxy';
  /** Consul's default id is the same on every host. */
  readonly hasDefaultId: boolean;
}

/** This is what really happened to one process of such a program. */
export interface ConsulService extends ConsulHabits {
  readonly id: string;
  readonly address: string;
  /** The time is infinite until Corral has accepted the registration. */
  registeredAtMs: number;
  /** The time is infinite while the process runs. */
  endedAtMs: number;
  /** In these periods no packet reaches or leaves its host. The last one stays open if the host has died. */
  readonly cuts: Interval[];
}

export function drawHabits(dice: Dice): ConsulHabits {
  const route = dice.pick(['direct', 'direct', 'proxy', 'balancer'] as const);
  // The manual asks for unique ids behind a load balancer that hides its callers.
  const hasDefaultId = route !== 'balancer' && dice.chance(0.5);
  return { check: dice.pick(['HTTP', 'none', 'TCP', 'TTL', 'TTL'] as const), route, hasDefaultId };
}
