import type { Timers } from '@corral/client';
import { describeError } from '@corral/primitives';
import { type Probe, stepHealth, UNCHECKED } from '@corral/probes';
import { pause, withDeadline } from '@corral/timing';

/** How a candidate checks its own health. */
export interface HealthCheck {
  readonly probe: Probe;
  /** The time from the end of one check to the start of the next. Default: 2,000. */
  readonly intervalMs?: number;
  /** A check that takes longer has failed; 1,000 by default. */
  readonly timeoutMs?: number;
  /** Consecutive successes to become healthy. Default: 2. */
  readonly rise?: number;
  /** Consecutive failures to become unhealthy. Default: 3. */
  readonly fall?: number;
}

/** Checks a candidate until the signal aborts, and reports every change: what is wrong, or nothing. */
export async function monitorHealth(
  check: Required<HealthCheck>,
  timers: Timers,
  signal: AbortSignal,
  report: (problem: string | undefined) => void,
): Promise<void> {
  const { intervalMs, probe, timeoutMs } = check;
  let state = UNCHECKED;
  while (!signal.aborted) {
    const problem = await withDeadline({ signal, timeoutMs, timers }, probe).then(() => undefined, describeError);
    if (signal.aborted) return;
    const next = stepHealth(state, problem === undefined, check);
    if (next.health !== state.health)
      report(next.health === 'passing' ? undefined : `health check failed: ${problem ?? ''}`);
    state = next;
    await pause(timers, intervalMs, signal).catch(() => undefined);
  }
}
