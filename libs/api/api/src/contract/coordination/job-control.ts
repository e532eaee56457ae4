import type { JobStatus } from '@corral/recipes/internal';
import { FlagField, IntegerField } from '../input/fields.js';
import { type NameRule, ZNODE_NAME } from '../input/names.js';
import type { Feature, Operation } from '../operation.js';
import { theLock } from '../subject.js';

/** Corral keeps its own znodes among the jobs, under names that begin with an underscore. */
export const JOB_NAME: NameRule = {
  ...ZNODE_NAME,
  rule: `${ZNODE_NAME.rule}, and must not begin with _`,
  accepts: (value) => ZNODE_NAME.accepts(value) && !(value as string).startsWith('_'),
};

const YEAR_MS = 366 * 86_400_000;

export interface JobRef {
  /** The full name of the job, such as `billing.nightly-report`. */
  readonly name: string;
}

/** A request to pause a job. */
export class PauseJobDto {
  @IntegerField({
    description: 'How long the pause lasts. Default: until the job is resumed',
    optional: true,
    min: 1000,
    max: YEAR_MS,
    example: 7_200_000,
  })
  readonly forMs?: number | undefined;
}

/** A request to stop the run of a job. */
export class StopJobDto {
  @FlagField({
    description: 'Give the lock up although the job has not returned, so that later firings can run beside it',
    optional: true,
  })
  readonly force?: boolean | undefined;
}

/** What an operator can do to a job. Each operation returns the job as it is afterwards. */
export interface JobControlOperations {
  /** Gets one job with its schedule and its last runs. */
  readonly job: Operation<JobRef, JobStatus>;
  /** Asks for a run, also during a pause. That run is the first of the result's runs. */
  readonly runJob: Operation<JobRef, JobStatus>;
  /** Skips the job's firings. A run in progress goes on. */
  readonly pauseJob: Operation<JobRef & PauseJobDto, JobStatus>;
  /** Ends a pause. */
  readonly resumeJob: Operation<JobRef, JobStatus>;
  /** Aborts the signal of the run in progress. The run is not repeated. */
  readonly stopJob: Operation<JobRef & StopJobDto, JobStatus>;
  /** Removes the schedule of a job that no longer exists. A replica that has the job declares it again. */
  readonly forgetJob: Operation<JobRef, JobStatus>;
}

const OF_OPERATOR = { role: 'writer', on: theLock } as const;

export const JOB_CONTROL: Feature<JobControlOperations> = {
  name: 'jobControl',
  tag: 'locks',
  names: { name: JOB_NAME },
  operations: {
    job: {
      id: 'getJobStatus',
      summary: 'Get a job with its schedule, its next due time and its last runs',
      http: 'GET /v1/jobs/{name}/status',
      role: 'reader',
      on: theLock,
    },
    runJob: {
      id: 'runJob',
      summary: 'Ask a replica to run a job now',
      http: 'POST /v1/jobs/{name}/run',
      ...OF_OPERATOR,
    },
    pauseJob: {
      id: 'pauseJob',
      summary: 'Skip the firings of a job',
      http: 'POST /v1/jobs/{name}/pause',
      input: PauseJobDto,
      effect: 'idempotent',
      ...OF_OPERATOR,
    },
    resumeJob: {
      id: 'resumeJob',
      summary: 'End the pause of a job',
      http: 'POST /v1/jobs/{name}/resume',
      effect: 'idempotent',
      ...OF_OPERATOR,
    },
    stopJob: {
      id: 'stopJob',
      summary: 'Abort the signal of the run in progress',
      http: 'POST /v1/jobs/{name}/stop',
      input: StopJobDto,
      ...OF_OPERATOR,
    },
    forgetJob: {
      id: 'forgetJob',
      summary: 'Remove the schedule of a job that a deployment has removed',
      http: 'POST /v1/jobs/{name}/forget',
      effect: 'idempotent',
      ...OF_OPERATOR,
    },
  },
};
