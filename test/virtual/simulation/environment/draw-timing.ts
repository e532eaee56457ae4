import { type Timing, timingOf } from '@corral/zab';
import type { Prng } from '../../../harness/prng.js';

/** The interval of the members' timers, and ZooKeeper's tickTime. */
export const TICK_MS = 20;
export const TICK_TIME_MS = 200;

/** Draws the timeouts of an ensemble, and for some runs a small number of zxids per epoch. */
export function drawTiming(prng: Prng): { readonly timing: Timing; readonly counterMax: number | undefined } {
  const settings = { tickMs: TICK_MS, tickTimeMs: TICK_TIME_MS, initLimit: 5, syncLimit: 2 };
  const heartbeat = { intervalMs: 40, timeoutMs: 160 };
  const timing = timingOf(prng.chance(0.3) ? { ...settings, heartbeat } : settings);
  return { timing, counterMax: prng.chance(0.2) ? prng.between(5, 60) : undefined };
}
