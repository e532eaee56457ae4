/** Reads and writes the record of a job. */
import { type CallOptions, type Client, type MultiOperation, ops } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { newerRecordError } from '@corral/primitives';
import { compareAndSet, isOvertaken } from '../compare-and-set.js';
import { isSessionTrouble, untilAnswered } from '../session-trouble.js';
import type { JobSituation } from './due.js';
import {
  decodeJob,
  encodeJob,
  isUnfinished,
  jobLockPathOf,
  jobPathOf,
  type JobRecord,
  jobRecordPathOf,
  type JobRun,
  JOBS_PATH,
  withRun,
} from './job-record.js';
import { type JobStatus, statusOfJob } from './job-status.js';

/** A job as it was read, with what a write must know of its znodes. */
export interface StoredJob extends JobSituation {
  /** Whether the job has its znode. */
  readonly exists: boolean;
  /** The version of the record, if there is one. */
  readonly version: number | undefined;
  readonly hasLockZnode: boolean;
  /** Why this version of Corral must not write the record. */
  readonly refusal: Error | undefined;
}

/** Creates the znode of a job. That must precede the lock, which would make it a container that is deleted with its record. */
export async function prepareJob(client: Client, job: string, signal: AbortSignal | undefined): Promise<void> {
  await client.ensurePath(jobPathOf(job), { mode: 'persistent', signal });
}

/** Reads a job with every write that any member has acknowledged. */
export async function readJob(client: Client, name: string, call: CallOptions): Promise<StoredJob> {
  const [, job] = await Promise.all([client.sync(JOBS_PATH, call), readOwnCopy(client, name, call)]);
  return job;
}

/** Reads a job from the client's own member, which may be behind. */
export async function readOwnCopy(client: Client, name: string, call: CallOptions): Promise<StoredJob> {
  const path = jobRecordPathOf(name);
  const [job, stored, lock] = await Promise.all([
    client.getOrUndefined(jobPathOf(name), call),
    client.getOrUndefined(path, call),
    client.exists(jobLockPathOf(name), call),
  ]);
  const recordedMs = Math.round(Number(job?.data.toString()));
  const lastRunMs = Number.isSafeInteger(recordedMs) && recordedMs > 0 ? recordedMs : 0;
  const record = { name, lastRunMs, ...decodeJob(stored?.data) };
  const isUnread = stored !== undefined && record.runs.length === 0 && record.schedule === undefined;
  return {
    record,
    isLocked: (lock?.numChildren ?? 0) > 0,
    exists: job !== undefined,
    version: stored?.stat.version,
    hasLockZnode: lock !== undefined,
    refusal: isUnread ? newerRecordError(path, stored.data.toString()) : undefined,
  };
}

/** Returns the write of a record, which fails if another was faster. @throws NewerRecordError */
export function recordWrite({ refusal, version }: StoredJob, record: JobRecord): MultiOperation {
  if (refusal !== undefined) throw refusal;
  const path = jobRecordPathOf(record.name);
  return version === undefined ? ops.create(path, encodeJob(record)) : ops.set(path, encodeJob(record), version);
}

export async function listJobs(client: Client, nowMs: number, call: CallOptions): Promise<JobStatus[]> {
  const [, names] = await Promise.all([
    client.sync(JOBS_PATH, call),
    client.children(JOBS_PATH, call).catch(noneIfMissing),
  ]);
  const own = names.filter((name) => !name.startsWith('_')).sort();
  return Promise.all(own.map(async (name) => statusOfJob(await readOwnCopy(client, name, call), nowMs)));
}

/**
 * Changes the record of a job, and returns the job as it is then. `change` is called again if another client was faster.
 * @throws ConnectionLossError, SessionExpiredError if the outcome is unknown; what `change` throws
 */
export function changeJob(
  client: Client,
  name: string,
  change: (job: StoredJob) => JobRecord,
  call: CallOptions,
): Promise<JobSituation> {
  return compareAndSet(async () => {
    const job = await untilAnswered(() => readJob(client, name, call));
    const record = change(job);
    if (record !== job.record) await client.multi([recordWrite(job, record)], call);
    return { record, isLocked: job.isLocked };
  });
}

/**
 * Adds or replaces a run. It needs no lock, because a process that has lost the lock must still say that it has finished. The change is
 * idempotent, so a write whose reply was lost is made again.
 * @throws NewerRecordError
 */
export function storeRun(client: Client, name: string, run: JobRun, call: CallOptions): Promise<void> {
  const store = async (tries: number): Promise<void> => {
    // This member's copy is nearly always current, and a stale one fails the version check, so the usual case needs no `sync`.
    const job = await (tries === 1 ? readOwnCopy : readJob)(client, name, call);
    if (!job.exists) await prepareJob(client, name, call.signal);
    const record = withRun(job.record, run);
    const newest = record.runs.find(({ requestedBy }) => requestedBy === undefined);
    const endsLastFiring = newest?.dueAtMs === run.dueAtMs && !isUnfinished(newest);
    const mark = endsLastFiring ? [ops.set(jobPathOf(name), String(run.dueAtMs))] : [];
    await client.multi([recordWrite(job, record), ...mark], call);
  };
  return compareAndSet(store, { shouldRetry: (error) => isOvertaken(error) || isSessionTrouble(error) });
}
