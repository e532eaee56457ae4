import { follow, type LinkedSignal, pauseUnlessAborted, unlessAborted } from './on-abort.js';
import { systemTimers, type Timers } from './timers.js';

export interface Deadline {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly timers?: Pick<Timers, 'setTimeout' | 'clearTimeout'>;
  /** Creates the error for the timeout. Default: "no answer within … ms". */
  readonly late?: () => Error;
}

/**
 * Runs an action with a signal that aborts at the deadline. Rejects then, even if the action ignores its signal.
 * @throws the signal's reason, the timeout error, what the action throws
 */
export async function withDeadline<T>(
  { timeoutMs, signal, timers = systemTimers, late }: Deadline,
  run: (signal: AbortSignal) => Promise<T> | T,
): Promise<T> {
  const limit = timedSignal(timers, timeoutMs, [signal], late);
  try {
    return await unlessAborted(Promise.resolve(run(limit.signal)), limit.signal);
  } finally {
    limit.release();
  }
}

/**
 * Runs an action with a signal that aborts after `timeoutMs`, or with one of `signals`. Unlike `withDeadline`, it waits until the action
 * has ended, so the caller gets a lock or a process that the action acquired at the last moment.
 */
export async function withLimit<T>(
  timers: Timers,
  timeoutMs: number,
  signals: readonly AbortSignal[],
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { signal, release } = timedSignal(timers, timeoutMs, signals);
  try {
    return await run(signal);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    release();
  }
}

/** Returns whether the work ends within `timeoutMs` and before one of the signals aborts. The work is not cancelled. @throws its error */
export async function endsWithin(
  timers: Timers,
  timeoutMs: number,
  work: Promise<unknown>,
  ...signals: readonly AbortSignal[]
): Promise<boolean> {
  const over = new AbortController();
  const timeIsUp = pauseUnlessAborted(timers, timeoutMs, over.signal, ...signals);
  try {
    return await Promise.race([work.then(() => true), timeIsUp.then(() => false)]);
  } finally {
    over.abort();
  }
}

/** Returns a signal that aborts with one of `signals`, or with the error of `late` after `timeoutMs`, which may be `Infinity`. */
export function timedSignal(
  timers: Pick<Timers, 'setTimeout' | 'clearTimeout'>,
  timeoutMs: number,
  signals: readonly (AbortSignal | undefined)[],
  late: () => Error = () => new Error(`no answer within ${timeoutMs} ms`),
): LinkedSignal {
  const limit = new AbortController();
  const unfollow = follow(limit, signals);
  if (timeoutMs === Infinity) return { signal: limit.signal, release: unfollow };
  const timer = timers.setTimeout(() => {
    unfollow();
    limit.abort(late());
  }, timeoutMs);
  return {
    signal: limit.signal,
    release: () => {
      timers.clearTimeout(timer);
      unfollow();
    },
  };
}
