/** Says what is due for a job. Claims, the orders to the replicas, the list and the alerts all ask these functions. */
import { hasFailed, isUnfinished, type JobRecord, type JobRun } from './job-record.js';

/** Two firings that are closer together than this always count as one. */
export const SAME_FIRING_MS = 500;
/** The replicas' own timers get this long to claim a firing, before Corral asks for a replica. */
const TIMERS_FIRST_MS = 1000;
/** A job is overdue this long after its time. That leaves room for a takeover after a crash, and for a restart. */
const JOB_OVERDUE_AFTER_MS = 45_000;
/** A failure, or a job that no replica takes, is a problem for this long, because a deployment may have removed the job. */
const PROBLEM_MS = 86_400_000;
/** A pause without an end is a problem after this time, because someone may have forgotten it. */
const PAUSE_FORGOTTEN_MS = 86_400_000;

/** A record, and whether some process holds the lock of its job. */
export interface JobSituation {
  readonly record: JobRecord;
  readonly isLocked: boolean;
}

const isFiring = ({ requestedBy }: JobRun): boolean => requestedBy === undefined;

/** Returns when the last firing that has ended was due. */
export function lastEndedMs({ lastRunMs, runs }: JobRecord): number {
  return Math.max(lastRunMs, runs.find((run) => isFiring(run) && !isUnfinished(run))?.dueAtMs ?? 0);
}

/** Returns when the last firing that has a run was due, whether or not that run has ended. */
export function lastBegunMs({ lastRunMs, runs }: JobRecord): number {
  return Math.max(lastRunMs, runs.find(isFiring)?.dueAtMs ?? 0);
}

/** Returns the run that waits for its end. A program that uses only the lock ends a run by writing `lastRunMs`. */
export function openRunOf({ lastRunMs, runs: [last] }: JobRecord): JobRun | undefined {
  return last !== undefined && isUnfinished(last) && last.dueAtMs > lastRunMs ? last : undefined;
}

export function isPaused({ pause }: JobRecord, nowMs: number): boolean {
  return pause !== undefined && nowMs < (pause.untilMs ?? Infinity);
}

/**
 * Returns the first due time that has had no run, which may have passed. It is unknown for a cron schedule whose stored time a run or a
 * pause has overtaken, until a replica supplies the next one.
 */
export function nextDueOf(record: JobRecord): number | undefined {
  const { pause, schedule } = record;
  const pauseEndMs = pause === undefined ? 0 : (pause.untilMs ?? Infinity);
  if (schedule === undefined || pauseEndMs === Infinity) return undefined;
  if (schedule.kind === 'interval' && schedule.catchesUp) {
    const periodBeganMs = lastBegunMs(record) || schedule.sinceMs;
    return Math.max(periodBeganMs + schedule.intervalMs!, pauseEndMs);
  }
  const { nextDueAtMs = -Infinity } = schedule;
  const isOvertaken = nextDueAtMs < lastBegunMs(record) + SAME_FIRING_MS || nextDueAtMs < pauseEndMs;
  return isOvertaken ? undefined : nextDueAtMs;
}

/** Returns the open run that any replica can take now. A pause holds it back, unless an operator has asked for it. */
export function waitingRunOf({ isLocked, record }: JobSituation, nowMs: number): JobRun | undefined {
  const open = isLocked ? undefined : openRunOf(record);
  if (open === undefined || open.hasArguments === true) return undefined;
  return isFiring(open) && isPaused(record, nowMs) ? undefined : open;
}

/** What the replicas of a job must know. An ordinary firing changes nothing here, so it costs no message to the other replicas. */
export interface JobOrders {
  /** Whether the record lacks the schedule or its next time, which a claim supplies. */
  readonly needsSchedule: boolean;
  /** The due time of a run or a firing that waits for a replica to claim it. */
  readonly waitingSinceMs?: number | undefined;
  /** An operator has stopped this run. If that was forced, its replica gives up the lock without waiting for the job. */
  readonly stop?: { readonly dueAtMs: number; readonly author: string; readonly isForced: boolean } | undefined;
}

export function ordersOf(situation: JobSituation, nowMs: number): JobOrders {
  const { isLocked, record } = situation;
  const nextMs = nextDueOf(record);
  const lacksNextTime = record.schedule?.kind === 'cron' && nextMs === undefined && !isPaused(record, nowMs);
  const isMissed = !isLocked && nextMs !== undefined && nowMs >= nextMs + TIMERS_FIRST_MS;
  const [last] = record.runs;
  const isStopped = isLocked && last?.stoppedBy !== undefined;
  return {
    needsSchedule: record.schedule === undefined || lacksNextTime,
    waitingSinceMs: waitingRunOf(situation, nowMs)?.dueAtMs ?? (isMissed ? nextMs : undefined),
    stop: isStopped ? { dueAtMs: last.dueAtMs, author: last.stoppedBy, isForced: !isUnfinished(last) } : undefined,
  };
}

/** Returns when the orders may change although the record does not. */
export function ordersChangeAtMs(record: JobRecord, nowMs: number): number {
  const times = [(nextDueOf(record) ?? Infinity) + TIMERS_FIRST_MS, record.pause?.untilMs ?? Infinity];
  return Math.min(Infinity, ...times.filter((timeMs) => timeMs > nowMs));
}

/** Returns the due time that has passed without a run, if the job is overdue. A run in progress counts only against the next due time. */
export function overdueSinceMs({ isLocked, record }: JobSituation, nowMs: number): number | undefined {
  if (isPaused(record, nowMs)) return undefined;
  const open = isLocked ? undefined : openRunOf(record);
  const sinceMs = open?.dueAtMs ?? nextDueOf(record) ?? unansweredResumeMs(record);
  if (sinceMs === undefined || nowMs - sinceMs < JOB_OVERDUE_AFTER_MS) return undefined;
  const mayBeRemoved = !isLocked && nowMs - Math.max(sinceMs, open?.beganAtMs ?? 0) >= PROBLEM_MS;
  return mayBeRemoved ? undefined : sinceMs;
}

/** Returns the end of a pause after which no replica has supplied the next time, because then none is running. */
function unansweredResumeMs({ pause, schedule }: JobRecord): number | undefined {
  const isUnanswered = (schedule?.nextDueAtMs ?? Infinity) < (pause?.untilMs ?? 0);
  return isUnanswered ? pause!.untilMs : undefined;
}

/** Returns the last run that has ended, if it has failed within a day. */
export function lastFailureOf({ runs }: JobRecord, nowMs: number): JobRun | undefined {
  const last = runs.find((run) => !isUnfinished(run));
  return last !== undefined && hasFailed(last) && nowMs - (last.endedAtMs ?? 0) < PROBLEM_MS ? last : undefined;
}

export function isPauseForgotten({ pause }: JobRecord, nowMs: number): boolean {
  return pause !== undefined && pause.untilMs === undefined && nowMs - pause.sinceMs >= PAUSE_FORGOTTEN_MS;
}
