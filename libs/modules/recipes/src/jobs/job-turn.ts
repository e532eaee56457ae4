import { type Client, ConnectionLossError } from '@corral/client';
import type { Grant } from '../grant/grant.js';
import { Mutex } from '../locks/mutex.js';

/** Each scheduled job has a znode below this one, which holds when its last run was due. */
export const JOBS_PATH = '/corral/jobs';

export const jobPathOf = (job: string): string => `${JOBS_PATH}/${job}`;

/** Processes with a session and those with a lease wait at the same lock, so that a service can move from one to the other. */
export const jobLockPathOf = (job: string): string => `${jobPathOf(job)}/lock`;

/** The turn of this process at a scheduled job. It lasts while the process holds the job's lock. */
export interface JobTurn {
  readonly grant: Grant;
  /** Reads the present time by the clock of Corral's servers. It may be off by the time of a request. */
  serverTimeMs(): Promise<number>;
  /** Records a run, unless the lock has been lost. */
  recordRun(dueAtMs: number): Promise<void>;
}

/** Creates the znode of a job. That must precede the lock, which would make it a container that is deleted with its record. */
export async function prepareJob(client: Client, job: string, signal: AbortSignal | undefined): Promise<void> {
  await client.ensurePath(jobPathOf(job), { mode: 'persistent', signal });
}

/** Waits in line for the lock of a job, and holds it until the action has ended. */
export async function inJobTurn<T>(
  client: Client,
  job: string,
  action: (turn: JobTurn) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const path = jobPathOf(job);
  await prepareJob(client, job, signal);
  const askedAtMs = Date.now();
  const turnOf = (grant: Grant): JobTurn => ({
    grant,
    serverTimeMs: async () => (await client.get(grant.fence.path)).stat.ctimeMs + Date.now() - askedAtMs,
    recordRun: (dueAtMs) => recordRun(client, path, dueAtMs, grant),
  });
  return new Mutex(client, jobLockPathOf(job)).run((grant) => action(turnOf(grant)), { signal });
}

/** The record is written again after a lost connection, because without it the next in line would run the job a second time. */
async function recordRun(client: Client, path: string, dueAtMs: number, grant: Grant): Promise<void> {
  while (grant.isHeld) {
    try {
      await client.set(path, String(dueAtMs), { fence: grant.fence });
      return;
    } catch (error) {
      if (!(error instanceof ConnectionLossError)) throw error;
    }
  }
}
