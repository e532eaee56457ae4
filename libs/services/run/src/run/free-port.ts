import { pauseUnlessAborted } from '@corral/timing';
import type { RunOptions } from './options.js';
import { failureOf } from './program-monitor.js';

const POLL_MS = 250;

/**
 * A check that passes before the program has started is answered by another process, which would be registered as the service and get its
 * calls. That process may be a predecessor that is still stopping, so it gets the time of a start's wait. @throws if it stays
 */
export async function awaitFreePort(options: RunOptions, signal: AbortSignal): Promise<void> {
  const { check, checkedPort, host, instance, logger, timing } = options;
  if (checkedPort === undefined || instance === undefined) return;
  const isAnswered = async (): Promise<boolean> =>
    (await failureOf(host.clock, check, timing.checkTimeoutMs, signal)) === undefined && !signal.aborted;
  if (!(await isAnswered())) return;
  logger('warn', 'another process answers on the port; waiting for it to stop', { port: checkedPort });
  const endsAtMs = host.clock.nowMs() + timing.waitMs;
  while (host.clock.nowMs() < endsAtMs) {
    await pauseUnlessAborted(host.clock, POLL_MS, signal);
    if (!(await isAnswered())) return;
  }
  throw new Error(
    `another process answers on port ${checkedPort}, and would be registered in place of the program; stop it, or correct --port. If it is a proxy for the program, give --check a path that only the program answers, or a URL`,
  );
}
