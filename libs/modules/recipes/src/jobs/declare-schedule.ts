/** Stores the schedule that a claim declares. Pure. */
import { isPaused, lastBegunMs, nextDueOf, openRunOf, overdueSinceMs, SAME_FIRING_MS } from './due.js';
import type { JobClaim } from './job-claim.js';
import { type JobRecord, type JobRun, type JobSchedule, type StoredSchedule, withRun } from './job-record.js';

export const isTimed = ({ kind }: Pick<JobSchedule, 'kind'>): boolean => kind === 'cron' || kind === 'interval';

const hasSameTimes = (one: JobSchedule, other: JobSchedule): boolean =>
  (['kind', 'cron', 'timeZone', 'intervalMs'] as const).every((field) => one[field] === other[field]);

/** Returns the same record if the claim says nothing new. */
export function withSchedule(record: JobRecord, claim: JobClaim, nowMs: number): JobRecord {
  const declared = claim.schedule;
  const stored = record.schedule;
  if (declared === undefined) return record;
  if (stored === undefined) return { ...record, schedule: firstSchedule(record, declared, claim, nowMs) };
  // A method that requests call may share the name of a scheduled one, so that the two exclude each other.
  if (declared.kind === 'none' && isTimed(stored)) return record;
  if (!hasSameTimes(stored, declared)) {
    const schedule = { ...declared, sinceMs: stored.sinceMs, nextDueAtMs: nextTimeOf(claim) };
    return { ...withMissReported(record, nowMs), schedule };
  }
  const hasSameOptions = stored.catchesUp === declared.catchesUp && stored.isRunnable === declared.isRunnable;
  return withNextTime(hasSameOptions ? record : { ...record, schedule: { ...stored, ...declared } }, claim, nowMs);
}

const nextTimeOf = ({ cronTimes }: JobClaim): number | undefined => cronTimes?.nextMs;

/**
 * A new schedule begins now, so that a first deployment runs nothing that was due before it. A job that has runs but no schedule was stored
 * by 0.7.0. If its last run was for the last time but one, the schedule was in force, and the restart has missed the last time.
 */
function firstSchedule(record: JobRecord, declared: JobSchedule, claim: JobClaim, nowMs: number): StoredSchedule {
  const { lastMs, previousMs } = claim.cronTimes ?? {};
  const hasMissedLast = previousMs === lastBegunMs(record);
  return { ...declared, sinceMs: nowMs - claim.uptimeMs, nextDueAtMs: hasMissedLast ? lastMs : nextTimeOf(claim) };
}

/** A firing of a schedule that no longer exists does not run, because its time may be wrong now. If it was overdue, it is reported. */
function withMissReported(record: JobRecord, nowMs: number): JobRecord {
  if (record.schedule?.kind !== 'cron' || openRunOf(record) !== undefined) return record;
  const dueAtMs = nextDueOf(record);
  if (dueAtMs === undefined || overdueSinceMs({ record, isLocked: false }, nowMs) === undefined) return record;
  return withRun(record, missedRun(dueAtMs, 'no replica was running at its time, and the schedule has changed', nowMs));
}

export function missedRun(dueAtMs: number, error: string, nowMs: number): JobRun {
  return { dueAtMs, state: 'abandoned', attempt: 1, process: '', beganAtMs: nowMs, endedAtMs: nowMs, error };
}

/** Supplies the next time of a cron schedule if it is unknown. */
function withNextTime(record: JobRecord, claim: JobClaim, nowMs: number): JobRecord {
  const nextDueAtMs = nextTimeOf(claim);
  if (nextDueAtMs === undefined || nextDueOf(record) !== undefined || isPaused(record, nowMs)) return record;
  // A late call names a time that has been overtaken too.
  const earliestMs = Math.max(lastBegunMs(record) + SAME_FIRING_MS, record.pause?.untilMs ?? 0);
  return nextDueAtMs < earliestMs ? record : { ...record, schedule: { ...record.schedule!, nextDueAtMs } };
}
