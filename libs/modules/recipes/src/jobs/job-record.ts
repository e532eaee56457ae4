/**
 * Every replica of a service fires the same job, and any of them may be restarting when a firing is due. So one record holds what they
 * must agree on: the job's schedule, its pause, and its last runs, of which only the newest can be open. A replica *claims* a firing, which
 * opens a run and takes the job's lock in one transaction, and later *finishes* the run. A claim that loses writes nothing.
 *
 * `due.ts` says what is due, `decide-claim.ts` answers a claim, and `job-acts.ts` has what an operator can do. Those three are pure.
 * `job-store.ts` and `claim-run.ts` read and write the znodes, and `follow-job.ts` tells the replicas when a run waits for one of them.
 */
import { decodeRecord, encodeRecord } from '@corral/primitives';

/** Each job has a znode below this one. It holds when the last run was due, for programs that use only the job's lock. */
export const JOBS_PATH = '/corral/jobs';

export const jobPathOf = (job: string): string => `${JOBS_PATH}/${job}`;
export const jobRecordPathOf = (job: string): string => `${jobPathOf(job)}/runs`;
/** Processes with a session and those with a lease use the same lock, so that a service can move from one to the other. */
export const jobLockPathOf = (job: string): string => `${jobPathOf(job)}/lock`;

const RUNS_MAX = 20;
/** An error and a stack are cut to this length, because the whole record is written twice for each run. */
export const RUN_ERROR_LENGTH_MAX = 4000;
export const RUN_STATES = ['running', 'interrupted', 'finished', 'failed', 'abandoned'] as const;
export const SCHEDULE_KINDS = ['cron', 'interval', 'caller', 'none'] as const;

/** One firing of a scheduled job. Times are Unix milliseconds. */
export interface JobRun {
  /** When the run was due. This time identifies the run. */
  readonly dueAtMs: number;
  /** An `interrupted` run waits for a replica, and an `abandoned` one will not be tried again. */
  readonly state: (typeof RUN_STATES)[number];
  /** The number of the last attempt. One that a shutdown interrupts does not count. */
  readonly attempt: number;
  /** The process of the last attempt. It is empty if no replica has begun the run. */
  readonly process: string;
  /** The host of that process. */
  readonly host?: string | undefined;
  readonly beganAtMs: number;
  readonly endedAtMs?: number | undefined;
  /** Why the run has failed or was abandoned, with the causes of the error. */
  readonly error?: string | undefined;
  /** The stack of the error. Only the last run that has one keeps it. */
  readonly stack?: string | undefined;
  /** Whether its caller passed arguments, which a replica that starts later cannot know. */
  readonly hasArguments?: boolean | undefined;
  /** The operator who has asked for this run. Such a run does not move the schedule. */
  readonly requestedBy?: string | undefined;
  /** The operator who has stopped this run. */
  readonly stoppedBy?: string | undefined;
  /** The firings from this time until `dueAtMs` have had no run of their own. */
  readonly missedSinceMs?: number | undefined;
  /** The claim that has opened the attempt, so that a claim whose answer was lost is not taken for a crash. */
  readonly claimId?: string | undefined;
}

/** When a job runs, as its replicas declare it. */
export interface JobSchedule {
  /** With `caller`, a scheduler that Corral cannot ask fires the job. With `none`, every call runs it. */
  readonly kind: (typeof SCHEDULE_KINDS)[number];
  readonly cron?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly intervalMs?: number | undefined;
  /** Whether a firing that no timer has fired runs afterwards. */
  readonly catchesUp: boolean;
  /** Whether a replica can begin a run without a caller. */
  readonly isRunnable: boolean;
}

/** A schedule with what the claims have added to it. */
export interface StoredSchedule extends JobSchedule {
  /** The start of the first process that has declared the job. An interval counts from here until its first run. */
  readonly sinceMs: number;
  /** The first time of a cron schedule that has had no run. A replica computes it, with the library that also sets its timer. */
  readonly nextDueAtMs?: number | undefined;
  /** The first firing since the last run that was left out, because the job does not catch up. */
  readonly missedSinceMs?: number | undefined;
}

/** An operator's order to skip the firings of a job. */
export interface JobPause {
  readonly author: string;
  readonly sinceMs: number;
  /** When the pause ends, or has ended. */
  readonly untilMs?: number | undefined;
}

/** A scheduled job with its last runs. */
export interface JobRecord {
  readonly name: string;
  /** When the last firing that has ended was due, or 0. */
  readonly lastRunMs: number;
  /** The newest run comes first. */
  readonly runs: readonly JobRun[];
  readonly schedule?: StoredSchedule | undefined;
  /** The last pause. It stays after its end, because the firings that it has skipped must not run afterwards. */
  readonly pause?: JobPause | undefined;
}

type StoredRecord = Pick<JobRecord, 'pause' | 'runs' | 'schedule'>;

export const isUnfinished = ({ state }: JobRun): boolean => state === 'running' || state === 'interrupted';
/** A run that an operator has stopped is stored as abandoned, but is no failure. */
export const hasFailed = ({ state, stoppedBy }: JobRun): boolean =>
  state === 'failed' || (state === 'abandoned' && stoppedBy === undefined);

/** Damaged parts are left out, because the history must never keep a job from running. */
export function decodeJob(data: Buffer | undefined): StoredRecord {
  const { pause, runs, schedule } = decodeRecord<Partial<StoredRecord>>(data?.toString() ?? '') ?? {};
  const isScheduleIntact = Number.isSafeInteger(schedule?.sinceMs) && SCHEDULE_KINDS.includes(schedule!.kind);
  return {
    runs: Array.isArray(runs) ? runs.filter(isIntact) : [],
    schedule: isScheduleIntact ? schedule : undefined,
    pause: Number.isSafeInteger(pause?.sinceMs) ? pause : undefined,
  };
}

function isIntact(run: JobRun | null): run is JobRun {
  if (run === null || !RUN_STATES.includes(run.state)) return false;
  return typeof run.process === 'string' && [run.dueAtMs, run.beganAtMs, run.attempt].every(Number.isSafeInteger);
}

export const encodeJob = ({ pause, runs, schedule }: StoredRecord): string =>
  encodeRecord({ runs: runs.slice(0, RUNS_MAX), schedule, pause });

/** Returns the record with a run added or replaced. Nothing replaces a finished run, and nothing opens a stopped one again. */
export function withRun(record: JobRecord, given: JobRun): JobRecord {
  const stored = record.runs.find(({ dueAtMs }) => dueAtMs === given.dueAtMs);
  if (stored?.state === 'finished') return record;
  if (stored?.stoppedBy !== undefined && isUnfinished(given)) return record;
  // The report that a run has outlasted its timeout may arrive after the outcome.
  if (given.state === 'running' && given.error !== undefined && stored?.state !== 'running') return record;
  const run: JobRun = {
    ...given,
    requestedBy: given.requestedBy ?? stored?.requestedBy,
    stoppedBy: given.state === 'finished' ? undefined : (given.stoppedBy ?? stored?.stoppedBy),
    missedSinceMs: given.missedSinceMs ?? stored?.missedSinceMs,
  };
  const earlier = (each: JobRun): JobRun => (run.stack === undefined ? each : { ...each, stack: undefined });
  const runs = record.runs.map((each) => (each === stored ? run : earlier(each)));
  return { ...record, runs: stored === undefined ? [run, ...runs] : runs };
}
