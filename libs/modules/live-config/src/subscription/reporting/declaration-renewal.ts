import type { HostClock } from '@corral/timing';

const CHECK_MS = 5000;
/** A process that has stood still for this long may have been given up. */
const PAUSE_MS_MIN = 20_000;
/** This also repairs a loss that the process cannot notice, such as a restore. */
const RENEWAL_MS = 3_600_000;

/**
 * A declaration is kept for the subscribers that are present, so it may be deleted while its process is cut off or frozen. This function
 * calls `declare` whenever the process may have returned from such an absence, until the signal aborts.
 */
export function renewDeclaration(
  clock: HostClock,
  isCutOff: () => boolean,
  declare: () => void,
  signal: AbortSignal,
): void {
  if (signal.aborted) return;
  let checkedAtMs = clock.wallClockMs();
  let declaredAtMs = checkedAtMs;
  let wasAway = false;
  // Only the wall clock counts the time for which a machine was suspended.
  const stop = clock.background.every(CHECK_MS, () => {
    const nowMs = clock.wallClockMs();
    wasAway ||= isCutOff() || nowMs - checkedAtMs >= PAUSE_MS_MIN;
    checkedAtMs = nowMs;
    if (isCutOff() || !(wasAway || nowMs - declaredAtMs >= RENEWAL_MS)) return;
    wasAway = false;
    declaredAtMs = nowMs;
    declare();
  });
  signal.addEventListener('abort', stop, { once: true });
}
