/** Keeps a replica at the service of a job: it declares the job, and claims whatever the job's orders say is waiting. */
import { messageOf } from '@corral/primitives';
import { linkSignals, pauseUnlessAborted } from '@corral/timing';
import type { DutyContext } from '../duties/duty-context.js';

/** A process attends its jobs this long after its start. A script that only borrows the application has ended by then. */
const ATTEND_AFTER_MS = 5000;
/** While the orders stay the same, as on an evacuated host, the pause between claims grows within these limits. */
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 30_000;

export interface Attendance {
  readonly name: string;
  /** Whether the replica can begin a run without a caller. Otherwise it only declares the job. */
  readonly isRunnable: () => boolean;
  /** Claims without a call, and runs what it gets. Resolves with whether Corral has accepted the claim, and never rejects. */
  readonly claim: () => Promise<boolean>;
}

/** Runs until the signal aborts, and never rejects. */
export async function attendJob(
  { clock, coordination, log, state }: Pick<DutyContext, 'clock' | 'coordination' | 'log' | 'state'>,
  { claim, isRunnable, name }: Attendance,
  signal: AbortSignal,
): Promise<void> {
  await pauseUnlessAborted(clock.background, ATTEND_AFTER_MS, signal);
  await state.until(() => state.mayRunRoles, signal);
  while (!signal.aborted && !(await claim())) await pauseUnlessAborted(clock.background, RETRY_MS_MAX, signal);
  if (signal.aborted || !isRunnable()) return;
  const claimUntil = async (outdated: AbortSignal): Promise<void> => {
    const linked = linkSignals(signal, outdated);
    for (let pauseMs = RETRY_MS_MIN; !linked.signal.aborted; pauseMs = Math.min(2 * pauseMs, RETRY_MS_MAX)) {
      await claim();
      await pauseUnlessAborted(clock.background, pauseMs, linked.signal);
    }
    linked.release();
  };
  while (!signal.aborted) {
    let outdated = new AbortController();
    let claiming = Promise.resolve();
    try {
      for await (const { needsSchedule, waitingSinceMs } of coordination.followJob(name, { signal })) {
        outdated.abort();
        const current = (outdated = new AbortController()).signal;
        if (needsSchedule || waitingSinceMs !== undefined) claiming = claiming.then(() => claimUntil(current));
      }
    } catch (error) {
      if (!signal.aborted) log('warn', 'failed to follow a job, will retry', { job: name, error: messageOf(error) });
    }
    outdated.abort();
    await pauseUnlessAborted(clock.background, RETRY_MS_MAX, signal);
  }
}
