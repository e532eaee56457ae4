/** The clock and the timers of a client. Tests and simulators replace them. */
export interface Timers {
  /** Milliseconds of a monotonic clock. */
  nowMs(): number;
  /** Calls `run` after `delayMs`. Returns the argument for `clearTimeout`. */
  setTimeout(run: () => void, delayMs: number): unknown;
  /** Does nothing if the timer has fired. */
  clearTimeout(timer: unknown): void;
  /** Calls `run` after everything that has arrived is processed, like `setImmediate`. */
  defer(run: () => void): void;
}

/** The process's own clock. */
export const systemTimers: Timers = {
  nowMs: () => performance.now(),
  setTimeout: (run, delayMs) => setTimeout(run, delayMs),
  clearTimeout: (timer) => {
    clearTimeout(timer as NodeJS.Timeout);
  },
  defer: (run) => {
    setImmediate(run);
  },
};
