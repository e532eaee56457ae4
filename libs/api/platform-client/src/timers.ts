/** The clock and the timers of a client. Tests and simulators replace them. */
export interface PlatformTimers {
  /** Milliseconds of a monotonic clock. */
  nowMs(): number;
  /** Calls `run` after `delayMs`. Returns the argument for `clearTimeout`. */
  setTimeout(run: () => void, delayMs: number): unknown;
  /** Does nothing if the timer has fired. */
  clearTimeout(timer: unknown): void;
}

/** Returns the timers for a request. Those of a background request do not keep the process alive. */
export function timersOf(
  request: { readonly isBackground?: boolean | undefined },
  timers: PlatformTimers,
): PlatformTimers {
  if (request.isBackground !== true) return timers;
  return {
    nowMs: () => timers.nowMs(),
    clearTimeout: (timer) => timers.clearTimeout(timer),
    setTimeout: (run, delayMs) => {
      const timer = timers.setTimeout(run, delayMs);
      (Object(timer) as Partial<NodeJS.Timeout>).unref?.();
      return timer;
    },
  };
}

/** Resolves after `delayMs`. @throws the signal's reason when it aborts first */
export async function sleep(timers: PlatformTimers, delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  signal?.throwIfAborted();
  await new Promise<void>((resolve) => {
    const end = (): void => {
      timers.clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = timers.setTimeout(end, delayMs);
    signal?.addEventListener('abort', end);
  });
  signal?.throwIfAborted();
}

/** A connection or an answer has not come in time. */
export class TimeoutError extends Error {}

/** The process's own clock. */
export const SYSTEM_TIMERS: PlatformTimers = {
  nowMs: () => performance.now(),
  setTimeout: (run, delayMs) => setTimeout(run, delayMs),
  clearTimeout: (timer) => clearTimeout(timer as NodeJS.Timeout),
};
