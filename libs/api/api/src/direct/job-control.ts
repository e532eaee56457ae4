/** An operator's acts on jobs, with their entries in the journal. */
import {
  changeJob,
  forgetJob,
  type JobAct,
  JobActRefusedError,
  type JobRecord,
  type JobSituation,
  type JobStatus,
  pauseJob,
  readJob,
  requestRun,
  resumeJob,
  statusOfJob,
  stopRun,
} from '@corral/recipes/internal';
import type { JobControlOperations } from '../contract/coordination/job-control.js';
import { ProblemError } from '../contract/problem.js';
import type { DirectCall, DirectParts, Implementation } from './calls.js';

const missing = (name: string): ProblemError =>
  new ProblemError('not-found', `there is no job ${name}; "corral jobs" lists the full names`);

export function jobControlOperations({ client, journal }: DirectParts): Implementation<JobControlOperations> {
  const nowMs = (): number => Math.round(client.lifetime.host.clock.wallClockMs());
  const act = async (
    name: string,
    { actor, signal }: DirectCall,
    text: string,
    change: (job: JobSituation, act: JobAct) => JobRecord,
  ): Promise<JobStatus> => {
    let hasChanged = false;
    try {
      const changed = await changeJob(
        client,
        name,
        (job) => {
          if (!job.exists) throw missing(name);
          const record = change(job, { author: actor.name, nowMs: nowMs() });
          hasChanged = record !== job.record;
          return record;
        },
        { signal },
      );
      if (hasChanged) journal.record({ kind: 'job', name, text }, actor.name);
      return statusOfJob(changed, nowMs());
    } catch (error) {
      throw error instanceof JobActRefusedError ? new ProblemError('conflict', error.message, { cause: error }) : error;
    }
  };
  return {
    job: async ({ name }, { signal }) => {
      const job = await readJob(client, name, { signal });
      if (!job.exists) throw missing(name);
      return statusOfJob(job, nowMs());
    },
    runJob: ({ name }, call) => act(name, call, `asked for a run of the job ${name}`, requestRun),
    pauseJob: ({ forMs, name }, call) => {
      const end = forMs === undefined ? '' : ` until ${new Date(nowMs() + forMs).toISOString()}`;
      return act(name, call, `paused the job ${name}${end}`, (job, by) => pauseJob(job, by, forMs));
    },
    resumeJob: ({ name }, call) => act(name, call, `resumed the job ${name}`, resumeJob),
    stopJob: ({ force = false, name }, call) =>
      act(name, call, `stopped a run of the job ${name}${force ? ' by force' : ''}`, (job, by) =>
        stopRun(job, by, force),
      ),
    forgetJob: ({ name }, call) => act(name, call, `removed the schedule of the job ${name}`, forgetJob),
  };
}
