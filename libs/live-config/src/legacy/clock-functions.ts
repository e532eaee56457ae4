import { type HostClock, pauseUnlessAborted } from '@corral/client/internal';
import { type Clock, toHostClock } from './clock-option.js';

/** @deprecated Pass the `HostClock` itself. */
export const clockOn = (clock: HostClock): HostClock => clock;

/** @deprecated Use `HostClock.nowMs`. */
export const monotonicMs = (clock: Clock): number => toHostClock(clock).nowMs();

/** @deprecated Use `pauseUnlessAborted` of `@corral/client/internal`. */
export function pause(clock: Clock, ms: number, signal: AbortSignal | undefined): Promise<void> {
  return pauseUnlessAborted(toHostClock(clock), ms, signal);
}
