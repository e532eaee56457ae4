/** What an operator can do to a job. Each act is a pure change of its record. */
import { isPaused, type JobSituation, openRunOf } from './due.js';
import { type JobRecord, type JobRun, type StoredSchedule, withRun } from './job-record.js';

/** The job is not in a state in which this act makes sense. */
export class JobActRefusedError extends Error {
  override readonly name = 'JobActRefusedError';
}

export interface JobAct {
  readonly author: string;
  /** The time by the servers' clock. */
  readonly nowMs: number;
}

/** Only a replica that declares a job also obeys its record, so an act on any other job would report a success and do nothing. */
function declaredScheduleOf({ name, schedule }: JobRecord): StoredSchedule {
  if (schedule !== undefined) return schedule;
  throw new JobActRefusedError(
    `no replica has declared the job ${name}; start its service, with the SDK or the Nest module of 0.8.0 or later`,
  );
}

/** Opens a run that waits for a replica, as an interrupted one does. It is the first of the record's runs. */
export function requestRun({ isLocked, record }: JobSituation, { author, nowMs }: JobAct): JobRecord {
  const { name, runs } = record;
  if (!declaredScheduleOf(record).isRunnable)
    throw new JobActRefusedError(`only its own application can call the job ${name}, because it may need arguments`);
  if (isLocked || openRunOf(record) !== undefined)
    throw new JobActRefusedError(`the job ${name} has a run that has not ended; wait for that run, or stop it`);
  let dueAtMs = Math.max(nowMs, record.lastRunMs + 1, (runs[0]?.dueAtMs ?? 0) + 1);
  // The due time identifies a run, and the times of a cron schedule are whole seconds.
  if (dueAtMs % 1000 === 0) dueAtMs += 1;
  const run: JobRun = { dueAtMs, state: 'interrupted', attempt: 1, process: '', beganAtMs: nowMs, requestedBy: author };
  return withRun(record, run);
}

/** A run in progress goes on. A second pause replaces the first, but does not shorten that of another author, whose reason may still hold. */
export function pauseJob({ record }: JobSituation, { author, nowMs }: JobAct, forMs?: number): JobRecord {
  if (declaredScheduleOf(record).kind === 'none')
    throw new JobActRefusedError(
      `the job ${record.name} has no schedule, so a pause would drop the calls of its users`,
    );
  const untilMs = forMs === undefined ? undefined : nowMs + forMs;
  if (untilMs !== undefined && isPaused(record, untilMs) && record.pause!.author !== author) return record;
  return { ...record, pause: { author, sinceMs: nowMs, untilMs } };
}

export function resumeJob({ record }: JobSituation, { nowMs }: JobAct): JobRecord {
  return isPaused(record, nowMs) ? { ...record, pause: { ...record.pause!, untilMs: nowMs } } : record;
}

/** A run that a replica works on stays open until that replica has ended it, unless the stop is forced. */
export function stopRun({ isLocked, record }: JobSituation, { author, nowMs }: JobAct, isForced: boolean): JobRecord {
  const open = openRunOf(record);
  if (open === undefined) throw new JobActRefusedError(`the job ${record.name} has no run in progress`);
  const stopped = { ...open, stoppedBy: author };
  if (isLocked && !isForced) return withRun(record, stopped);
  return withRun(record, { ...stopped, state: 'abandoned', endedAtMs: nowMs });
}

/** Removes the schedule and the pause of a job that a deployment has removed. Its runs stay, so that no firing can run twice. */
export function forgetJob(situation: JobSituation, act: JobAct): JobRecord {
  const { isLocked, record } = situation;
  if (isLocked) throw new JobActRefusedError(`a replica is running the job ${record.name}, so the job still exists`);
  const ended = openRunOf(record) === undefined ? record : stopRun(situation, act, true);
  return { ...ended, schedule: undefined, pause: undefined };
}
