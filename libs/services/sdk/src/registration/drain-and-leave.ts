import type { Timers } from '@corral/client';
import { type Logger, messageOf } from '@corral/primitives';
import type { Registration } from '@corral/registry';
import { limits } from '@corral/registry/internal';
import type { ServerActivity } from '../lifecycle/server-activity.js';
import type { ServiceOptions } from './service-options.js';

/** After a drain that was extended, the deregistration gets this long. */
const DEREGISTER_MS = 1000;

interface DrainDependencies {
  readonly activity?: Pick<ServerActivity, 'read'> | undefined;
  readonly timers: Timers;
  readonly log: Logger;
}

/**
 * Drains the instance and removes its registration. The promise never rejects. An unreachable ensemble must not delay the shutdown, so
 * there is a time limit, after which the registration ends with the session. By default, that limit grows with the wait for DNS clients,
 * and up to `shutdownMs` while callers restart.
 */
export function drainAndLeave(
  registration: Registration,
  options: ServiceOptions,
  { activity, log, timers }: DrainDependencies,
  shutdownMs: number,
): Promise<void> {
  const { drainGraceMs: graceMs = 1000, leaveTimeoutMs = graceMs + 4000 } = options;
  // The last fifth of the time limit is reserved for the deregistration.
  const confirmWithinMs = Math.min(Math.ceil(leaveTimeoutMs * 0.8), limits.drainGraceMsMax);
  const startedMs = timers.nowMs();
  const overdue = new AbortController();
  return new Promise((resolve) => {
    const giveUp = (reason: string): void => {
      log('warn', 'failed to remove registration; it expires by itself', { reason });
      resolve();
    };
    const at = (ms: number, run: () => void): unknown =>
      timers.setTimeout(run, Math.max(0, startedMs + ms - timers.nowMs()));
    const limitTo = (ms: number): unknown => at(ms, () => giveUp(`not done within ${ms} ms`));
    let timer = limitTo(leaveTimeoutMs);
    let overdueTimer: unknown;
    const onDeadline = (totalMs: number): void => {
      if (options.leaveTimeoutMs === undefined) {
        timers.clearTimeout(timer);
        timer = limitTo(Math.max(leaveTimeoutMs, totalMs + DEREGISTER_MS));
        return;
      }
      if (totalMs <= confirmWithinMs) return;
      overdueTimer = at(confirmWithinMs, () => {
        log('warn', 'ending the drain early, so calls may fail; raise leaveTimeoutMs', { neededMs: totalMs });
        overdue.abort();
      });
    };
    const confirmed = {
      confirmWithinMs,
      restartsWithinMs: options.leaveTimeoutMs === undefined ? shutdownMs - DEREGISTER_MS : undefined,
      onDeadline,
      activity: activity && (() => activity.read()),
      signal: overdue.signal,
    };
    registration
      .drain({ graceMs, ...(options.drainGraceMs === undefined && confirmed) })
      .then(resolve, (error: unknown) => giveUp(messageOf(error)))
      .finally(() => [timer, overdueTimer].forEach((each) => timers.clearTimeout(each)));
  });
}
