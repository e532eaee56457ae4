/** Decides what a firing does once it holds the lock of its job. */
import { isUnfinished, type JobHistory, type JobRun } from '@corral/recipes/internal';
import type { JobLimits } from './job-limits.js';

/**
 * Two firings that are closer together than this count as one. Each instance takes the time from the clock by which it fires, so the clocks
 * may differ by more. @nestjs/schedule skips a firing whose timer is more than 250 ms late.
 */
const SAME_FIRING_MS = 500;
const ATTEMPTS_DEFAULT = 3;
const AGE_MS_DEFAULT = 86_400_000;

export interface Firing extends JobLimits {
  readonly firedAtMs: number;
  /** The period of a job that each replica fires on its own rhythm. */
  readonly intervalMs?: number | undefined;
  readonly hasArguments?: boolean | undefined;
}

export interface RunPlan {
  /** An earlier run that will not be tried again. */
  readonly abandoned?: JobRun;
  readonly next?: Pick<JobRun, 'attempt' | 'dueAtMs'>;
}

/** Returns when the last run that has ended was due. A process that has lost the lock can say so only in the history. */
export function lastEndedMs({ lastRunMs, runs }: JobHistory): number {
  return Math.max(lastRunMs, runs.find((run) => !isUnfinished(run))?.dueAtMs ?? 0);
}

/** Returns the run that waits for its end. A replica before 0.4.0 may have ended it, and has then written only `lastRunMs`. */
export function openRunOf({ lastRunMs, runs: [last] }: JobHistory): JobRun | undefined {
  return last !== undefined && isUnfinished(last) && (lastRunMs === 0 || last.dueAtMs >= lastRunMs + SAME_FIRING_MS)
    ? last
    : undefined;
}

export function planRun(history: JobHistory, firing: Firing, nowMs: number): RunPlan {
  const { ageMsMax = AGE_MS_DEFAULT, attemptsMax = ATTEMPTS_DEFAULT, firedAtMs } = firing;
  const gapMs = gapMsOf(firing.intervalMs);
  const first = { dueAtMs: firedAtMs, attempt: 1 };
  const open = openRunOf(history);
  if (open === undefined) return firedAtMs < lastEndedMs(history) + gapMs ? {} : { next: first };
  const abandon = (error: string): JobRun => ({ ...open, state: 'abandoned', endedAtMs: nowMs, error });
  if (firedAtMs >= open.dueAtMs + gapMs)
    return { abandoned: abandon('it was interrupted, and the next firing has taken its place'), next: first };
  if (nowMs - open.dueAtMs > ageMsMax)
    return { abandoned: abandon(`it was interrupted, and is older than ageMsMax (${ageMsMax})`) };
  const attempt = open.attempt + (open.state === 'running' ? 1 : 0);
  if (attempt <= attemptsMax) return { next: { dueAtMs: open.dueAtMs, attempt } };
  return {
    abandoned: abandon(
      `its process died or lost the lock in ${open.attempt} attempts; if it blocks its thread, set silenceMsMax`,
    ),
  };
}

/**
 * Returns the minimum time between two runs. Each instance starts its interval at its own start, so their firings never coincide. The
 * margin allows for timer jitter.
 */
function gapMsOf(intervalMs: number | undefined): number {
  return intervalMs === undefined ? SAME_FIRING_MS : intervalMs - Math.min(SAME_FIRING_MS, intervalMs / 10);
}
