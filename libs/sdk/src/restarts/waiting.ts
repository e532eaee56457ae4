import type { Timers } from '@corral/client';
import { pauseUnlessAborted } from '@corral/client/internal';

/** Waits for a promise, at most `ms` and until a signal aborts. Resolves with whether it was fulfilled by then. */
export async function within(
  timers: Timers,
  ms: number,
  promise: Promise<unknown>,
  ...signals: AbortSignal[]
): Promise<boolean> {
  const over = new AbortController();
  try {
    return await Promise.race([
      promise.then(() => true),
      pauseUnlessAborted(timers, ms, over.signal, ...signals).then(() => false),
    ]);
  } finally {
    over.abort();
  }
}

/**
 * Runs a function with a signal that aborts after `ms`, or with one of `signals`. `AbortSignal.any` is not used, because it would leak on
 * long-lived signals.
 */
export async function withLimit<T>(
  timers: Timers,
  ms: number,
  signals: readonly AbortSignal[],
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limit = new AbortController();
  const follow = (): void => limit.abort(signals.find(({ aborted }) => aborted)?.reason);
  const timer =
    ms === Infinity ? undefined : timers.setTimeout(() => limit.abort(new Error(`no answer within ${ms} ms`)), ms);
  for (const signal of signals) signal.addEventListener('abort', follow);
  if (signals.some(({ aborted }) => aborted)) follow();
  try {
    return await run(limit.signal);
  } catch (error) {
    throw limit.signal.aborted ? limit.signal.reason : error;
  } finally {
    timers.clearTimeout(timer);
    for (const signal of signals) signal.removeEventListener('abort', follow);
  }
}
