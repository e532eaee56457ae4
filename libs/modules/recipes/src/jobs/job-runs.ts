/** The stored runs of a scheduled job. They are in a znode of their own, because 0.3.0 reads the job's znode as one number. */
import type { CallOptions, Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { decodeRecord, encodeRecord, newerRecordError } from '@corral/primitives';
import { updateZnode } from '../update-znode.js';
import { jobLockPathOf, jobPathOf, JOBS_PATH, prepareJob } from './job-turn.js';

const RUNS_MAX = 20;
const DAY_MS = 86_400_000;
export const RUN_ERROR_LENGTH_MAX = 500;
export const RUN_STATES = ['running', 'interrupted', 'finished', 'failed', 'abandoned'] as const;

/** One firing of a scheduled job. Times are Unix milliseconds. */
export interface JobRun {
  /** When the run was due. This time identifies the run. */
  readonly dueAtMs: number;
  /** An `interrupted` run waits for another replica, and an `abandoned` one will not be tried again. */
  readonly state: (typeof RUN_STATES)[number];
  /** The number of the last attempt. One that a shutdown interrupts does not count. */
  readonly attempt: number;
  /** The process of the last attempt. */
  readonly process: string;
  readonly beganAtMs: number;
  readonly endedAtMs?: number;
  readonly error?: string;
  /** Whether its caller passed arguments, which a replica that starts later cannot know. */
  readonly hasArguments?: boolean;
}

/** A scheduled job with its last runs. */
export interface JobHistory {
  readonly name: string;
  /** When the last run that has ended was due, or 0. */
  readonly lastRunMs: number;
  /** The newest run comes first. */
  readonly runs: readonly JobRun[];
}

/** A job as one of its replicas reads it. */
export interface ReplicaJobHistory extends JobHistory {
  /** Whether the host of that replica is evacuated. */
  readonly isHostEvacuated?: boolean | undefined;
}

export const jobRunsPathOf = (job: string): string => `${jobPathOf(job)}/runs`;
export const isUnfinished = ({ state }: JobRun): boolean => state === 'running' || state === 'interrupted';
export const hasFailed = ({ state }: JobRun): boolean => state === 'failed' || state === 'abandoned';

/** Returns the last run that has ended, if it has failed within a day. The limit lets a job that no longer exists stop being a problem. */
export function lastFailureOf({ runs }: JobHistory, nowMs: number): JobRun | undefined {
  const last = runs.find((run) => !isUnfinished(run));
  return last !== undefined && hasFailed(last) && nowMs - (last.endedAtMs ?? 0) < DAY_MS ? last : undefined;
}

/** Damaged entries are left out, because the history must never keep a job from running. */
export function decodeRuns(data: Buffer | undefined): JobRun[] {
  const { runs } = decodeRecord<{ runs?: (JobRun | null)[] }>(data?.toString() ?? '') ?? {};
  const isIntact = (run: JobRun | null): run is JobRun =>
    run !== null &&
    RUN_STATES.includes(run.state) &&
    [run.dueAtMs, run.beganAtMs, run.attempt].every(Number.isSafeInteger) &&
    typeof run.process === 'string';
  return Array.isArray(runs) ? runs.filter(isIntact) : [];
}

/** Reads a job with every write that any member has acknowledged, because its lock may have been granted at another member. */
export async function readJob(client: Client, name: string, call: CallOptions): Promise<JobHistory> {
  const [, job, stored] = await Promise.all([
    client.sync(JOBS_PATH, call),
    client.getOrUndefined(jobPathOf(name), call),
    client.getOrUndefined(jobRunsPathOf(name), call),
  ]);
  const recordedMs = Math.round(Number(job?.data.toString()));
  return {
    name,
    lastRunMs: Number.isSafeInteger(recordedMs) && recordedMs > 0 ? recordedMs : 0,
    runs: decodeRuns(stored?.data),
  };
}

/** Lists the jobs for people. A run whose process has died is shown as interrupted, although that process could not say so. */
export async function listJobs(client: Client, call: CallOptions): Promise<JobHistory[]> {
  const names = await client.children(JOBS_PATH, call).catch(noneIfMissing);
  const describe = async (name: string): Promise<JobHistory> => {
    const [job, lock] = await Promise.all([readJob(client, name, call), client.exists(jobLockPathOf(name), call)]);
    if ((lock?.numChildren ?? 0) > 0) return job;
    return { ...job, runs: job.runs.map((run) => (run.state === 'running' ? { ...run, state: 'interrupted' } : run)) };
  };
  return Promise.all(
    names
      .filter((name) => !name.startsWith('_'))
      .sort()
      .map(describe),
  );
}

/**
 * Adds or replaces a run. It needs no lock, because a process that has lost the lock must still say that it has finished. Nothing
 * replaces a finished run.
 * @throws NewerRecordError
 */
export async function storeRun(client: Client, name: string, run: JobRun, call: CallOptions): Promise<void> {
  const path = jobRunsPathOf(name);
  const withRun = (stored: Buffer | undefined): Buffer => {
    const newer = newerRecordError(path, stored?.toString() ?? '');
    if (newer !== undefined) throw newer;
    const runs = decodeRuns(stored);
    const index = runs.findIndex(({ dueAtMs }) => dueAtMs === run.dueAtMs);
    if (index < 0) runs.unshift(run);
    else if (runs[index]!.state !== 'finished') runs[index] = run;
    return Buffer.from(encodeRecord({ runs: runs.slice(0, RUNS_MAX) }));
  };
  // This member's copy is nearly always current, and a stale one fails the version check, so the usual case needs no `sync`.
  const seen = await client.getOrUndefined(path, call);
  const isStored =
    seen &&
    (await client.set(path, withRun(seen.data), { ...call, version: seen.stat.version }).catch(() => undefined));
  if (isStored !== undefined) return;
  await prepareJob(client, name, call.signal);
  // The change is idempotent, so a write whose reply was lost is simply made again.
  await updateZnode(client, path, (znode) => ({ data: withRun(znode?.data), find: () => false }), call);
}
