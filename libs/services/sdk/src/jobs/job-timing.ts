import type { CronTimes, JobSchedule } from '@corral/recipes/internal';
import type { FiringGrant } from './firing-grant.js';
import type { ExclusiveOptions } from './job-limits.js';

export type Job = (grant: FiringGrant) => unknown;

/** The times of a cron schedule. The library that fires the job computes them, so that Corral cannot read the expression differently. */
export interface CronClock {
  nextAfter(timeMs: number): number;
  /** Returns the newest time that is not after this one. */
  lastUntil(timeMs: number): number | undefined;
}

/** What fires a job. */
export interface JobTiming extends Pick<JobSchedule, 'cron' | 'intervalMs' | 'kind' | 'timeZone'> {
  readonly clock?: CronClock | undefined;
}

/** A job as its process declares it. */
export interface DeclaredJob {
  /** Runs the job without a caller. It is absent if the job may need its caller's arguments. */
  readonly job: Job | undefined;
  readonly options: ExclusiveOptions;
  /** This is asked at each claim, because an application can stop a timer or change its time. */
  timingNow(): JobTiming;
}

/** A timer that is this late for its next call has been cleared. Corral asks for a replica only after a second. */
const TIMER_LATE_MS = 500;

/**
 * Returns the timing of a job that a scheduler of the application calls. Corral cannot see such a timer, so a process stands in for it
 * only within one period of its last call, or of its start.
 */
export function timingOf({ hasSchedule, intervalMs }: ExclusiveOptions, sinceLastCallMs = 0): JobTiming {
  if (intervalMs !== undefined && sinceLastCallMs <= intervalMs + TIMER_LATE_MS)
    return { kind: 'interval', intervalMs };
  return { kind: hasSchedule === false ? 'none' : 'caller' };
}

/** Returns what a claim says of the schedule. `firedAtMs` is absent if the claim has no call. */
export function declarationOf(
  declared: DeclaredJob,
  firedAtMs: number | undefined,
): { readonly schedule: JobSchedule; readonly cronTimes: CronTimes | undefined } {
  const { clock, ...timing } = declared.timingNow();
  const isRunnable = declared.job !== undefined;
  const schedule = { ...timing, isRunnable, catchesUp: isRunnable && declared.options.catchesUp !== false };
  if (clock === undefined) return { schedule, cronTimes: undefined };
  if (firedAtMs !== undefined) return { schedule, cronTimes: { nextMs: clock.nextAfter(firedAtMs) } };
  const nowMs = Date.now();
  const lastMs = clock.lastUntil(nowMs);
  const previousMs = lastMs === undefined ? undefined : clock.lastUntil(lastMs - 1);
  return { schedule, cronTimes: { nextMs: clock.nextAfter(lastMs ?? nowMs), lastMs, previousMs } };
}
