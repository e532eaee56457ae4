import { backoffMs, describeError } from '@corral/primitives';
import { pauseUnlessAborted } from './on-abort.js';
import type { Timers } from './timers.js';

const PAUSE_MS = 1000;
const REPEATED_LOG_INTERVAL_MS = 60_000;

export interface RetryPolicy {
  readonly timers: Timers;
  /** Ends the retries. A failure after the signal has aborted is neither logged nor thrown. */
  readonly signal?: AbortSignal | undefined;
  /** The pause after the first failure. Default: 1 s. */
  readonly pauseMs?: number;
  /**
   * The pause doubles up to this limit, and returns to `pauseMs` after an attempt that has lasted longer than the limit. By default the
   * pause does not grow, which is right wherever a lease, a failover or a recovery waits for the next attempt.
   */
  readonly pauseMsMax?: number;
  /** If true, an attempt that returns is also repeated after a pause, as for a watch that must last until the signal aborts. */
  readonly isEndless?: boolean;
  /** Returns true for an error that ends the retries silently, such as that of a closed client. */
  readonly isFinal?: (error: unknown) => boolean;
  /** Logs a failure. A new cause is logged at once, and one that repeats is logged once a minute, so an outage does not flood the log. */
  readonly log?: (error: unknown, pauseMs: number) => void;
  /** Runs after every failure that is not final, before the pause. It may throw to give up. */
  readonly onFailure?: (error: unknown) => Promise<void> | void;
}

/** Repeats background work until it succeeds, fails with a final error, or the signal aborts. @throws what `onFailure` throws */
export async function keepTrying(policy: RetryPolicy, attempt: () => Promise<unknown>): Promise<void> {
  const { pauseMs: minMs = PAUSE_MS, pauseMsMax: maxMs = minMs, signal, timers } = policy;
  const isAborted = (): boolean => signal?.aborted === true;
  let logged: { readonly cause: string; readonly atMs: number } | undefined;
  for (let doublings = 0; !isAborted(); doublings += 1) {
    const startedAtMs = timers.nowMs();
    try {
      await attempt();
      if (policy.isEndless !== true) return;
      doublings = 0;
    } catch (error) {
      if (isAborted() || policy.isFinal?.(error) === true) return;
      const [cause, atMs] = [describeError(error), timers.nowMs()];
      if (atMs - startedAtMs > maxMs) doublings = 0;
      if (cause !== logged?.cause || atMs - logged.atMs >= REPEATED_LOG_INTERVAL_MS) {
        logged = { cause, atMs };
        policy.log?.(error, backoffMs(doublings, { minMs, maxMs }));
      }
      await policy.onFailure?.(error);
    }
    await pauseUnlessAborted(timers, backoffMs(doublings, { minMs, maxMs }), signal);
  }
}

/** Limits a log line whose failure is repeated by other code, as a renewal fails every second during an outage. */
export function limitLog<Cause>(
  timers: Pick<Timers, 'nowMs'>,
  log: (cause: Cause) => void,
  intervalMs = REPEATED_LOG_INTERVAL_MS,
): (cause: Cause) => void {
  let loggedAtMs = -Infinity;
  return (cause) => {
    if (timers.nowMs() - loggedAtMs < intervalMs) return;
    loggedAtMs = timers.nowMs();
    log(cause);
  };
}
