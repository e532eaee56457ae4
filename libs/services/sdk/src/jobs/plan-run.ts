/** Decides what a firing does once it holds the lock of its job. */
import type { Grant } from '@corral/recipes';
import { clockedSignal, DerivedGrant, isUnfinished, type JobHistory, type JobRun } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';
import type { ExclusiveOptions } from './job-limits.js';

/** Two firings that are closer together than this always count as one. Each instance takes the time from the clock by which it fires. */
const SAME_FIRING_MS = 500;
/** Until the runs show the period, calls that are further apart than this are separate firings. */
const LATE_MS_MAX = 30_000;
/** Two pauses between runs show the period if they differ by at most this share. */
const JITTER_SHARE = 0.1;
const ATTEMPTS_DEFAULT = 3;
const AGE_MS_DEFAULT = 86_400_000;

export interface Firing extends ExclusiveOptions {
  readonly firedAtMs: number;
  /** The time since this replica's previous call, if a scheduler does not say when the firing was due. It stands in for the period. */
  readonly sinceLastCallMs?: number | undefined;
  /** Whether `firedAtMs` is the due time of a stored run, and not a time of this process's clock. */
  readonly isResumed?: boolean | undefined;
  /** Whether a timer has made the call. Only such a call waits for the end of the start, because a hook of the start may await another. */
  readonly isScheduled?: boolean | undefined;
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
  const gapMs = gapMsOf(firing, history.runs);
  // The due time identifies a run, so each call of a job without a schedule gets a later one than the last.
  const latestMs = Math.max(history.lastRunMs, history.runs[0]?.dueAtMs ?? 0);
  const first = { dueAtMs: firing.hasSchedule === false ? Math.max(nowMs, latestMs + 1) : firedAtMs, attempt: 1 };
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

/** Returns how long after the due time of a run a call still belongs to that run. */
function gapMsOf(firing: Firing, runs: readonly JobRun[]): number {
  const { hasSchedule, intervalMs, sinceLastCallMs = 0 } = firing;
  if (hasSchedule === false) return -Infinity;
  // Each instance starts its interval at its own start, so their firings never coincide. The margin allows for timer jitter.
  if (intervalMs !== undefined) return intervalMs - Math.min(SAME_FIRING_MS, intervalMs / 10);
  const [newestMs = 0, olderMs] = runs.slice(1, 3).map((older, index) => runs[index]!.dueAtMs - older.dueAtMs);
  const isEven = olderMs !== undefined && Math.abs(newestMs - olderMs) <= JITTER_SHARE * olderMs;
  return Math.max(SAME_FIRING_MS, Math.min(sinceLastCallMs, isEven ? newestMs : 2 * LATE_MS_MAX) / 2);
}

/** The argument of a job. */
export interface FiringGrant extends Grant {
  /** When the firing was due. Every attempt of one firing gets the same time, so it can be the key that makes a job idempotent. */
  readonly dueAtMs: number;
}

/** The grant that a job gets. It also ends when a shutdown cannot wait any longer. */
interface JobGrant {
  readonly grant: FiringGrant;
  /** Whether the job can have seen the grant end. If so, its return does not show that its work is done. */
  mayHaveStopped(): boolean;
  close(): void;
}

export function jobGrantOf(lock: Grant, dueAtMs: number, interrupted: AbortSignal): JobGrant {
  const ended = new AbortController();
  let [isUsed, hasEnded] = [false, false];
  const stops = [lock.signal, interrupted].map((signal) =>
    onAbort(signal, () => {
      hasEnded = true;
      ended.abort(signal.reason);
    }),
  );
  const derived = new DerivedGrant(
    clockedSignal(ended, () => lock.signal.aborted),
    lock.fence,
    () => lock.release(),
  );
  const grant = new Proxy(Object.assign(derived, { dueAtMs }), {
    get: (target, name): unknown => {
      isUsed ||= name !== 'dueAtMs';
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  return { grant, mayHaveStopped: () => isUsed && hasEnded, close: () => stops.forEach((stop) => stop()) };
}
