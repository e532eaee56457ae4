/** A program may handle an uncaught exception with an orderly shutdown, which must not pass for a graceful one. */

/** A shutdown that begins so soon after an uncaught exception counts as caused by it. */
const CRASH_MS = 10_000;

/** One listener serves all applications of the process, so that none has to be removed after a failed start. */
let lastUncaughtAtMs = -Infinity;
const noteUncaught = (): void => void (lastUncaughtAtMs = performance.now());

/** The function is idempotent. */
export function watchForCrashes(): void {
  if (!process.listeners('uncaughtExceptionMonitor').includes(noteUncaught))
    process.on('uncaughtExceptionMonitor', noteUncaught);
}

/** Whether a shutdown that begins now is due to a failure. Exceptions from before `sinceMs`, a value of `performance.now()`, do not count. */
export function isEndingInFailure(sinceMs: number): boolean {
  return lastUncaughtAtMs > Math.max(sinceMs, performance.now() - CRASH_MS) || Boolean(Number(process.exitCode));
}
