import { FastPath } from '../input/fast-path.js';
import { type JobOrders, type JobRun, RUN_ERROR_LENGTH_MAX, RUN_STATES } from '@corral/recipes/internal';
import { ChoiceField, FlagField, IntegerField, TextField } from '../input/fields.js';
import { NAME } from '../input/names.js';
import type { Feature, Nothing, Operation, Stream } from '../operation.js';
import { theLock } from '../subject.js';
import { AcquireDto } from './coordination.js';
import { JobClaimDto, UNIX_MS } from './job-claims.js';
import { JOB_NAME, type JobRef } from './job-control.js';
import type { ClaimAnswer, HeldLease, JobList, JobState } from './responses.js';

/** A run of a job that has ended. */
@FastPath()
export class JobRunDto {
  @IntegerField({
    description: 'When the run was due, in Unix milliseconds',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    example: 1_800_000_000_000,
  })
  readonly dueAtMs!: number;
}

/** The state of a run, for the history of its job. */
export class StoredRunDto extends JobRunDto implements JobRun {
  @ChoiceField({ description: 'How far the run has come', choices: RUN_STATES })
  readonly state!: JobRun['state'];

  @IntegerField({ description: 'The number of the attempt', min: 1, max: 1_000_000, example: 1 })
  readonly attempt!: number;

  @TextField({ description: 'The name of the process that runs it', min: 1, max: 255, example: 'web-1' })
  readonly process!: string;

  @TextField({ description: 'The host of that process', optional: true, min: 1, max: 255, example: 'host-7' })
  readonly host?: string | undefined;

  @IntegerField({ description: 'When the attempt began, in Unix milliseconds', ...UNIX_MS })
  readonly beganAtMs!: number;

  @IntegerField({ description: 'When the run ended, in Unix milliseconds', optional: true, ...UNIX_MS })
  readonly endedAtMs?: number | undefined;

  @TextField({ description: 'Why the run failed or was abandoned', optional: true, max: RUN_ERROR_LENGTH_MAX })
  readonly error?: string | undefined;

  @TextField({ description: 'The stack of the error', optional: true, max: RUN_ERROR_LENGTH_MAX })
  readonly stack?: string | undefined;

  @FlagField({
    description: 'Whether its caller passed arguments, so that no later replica resumes it',
    optional: true,
  })
  readonly hasArguments?: boolean | undefined;
}

export interface JobLeaseRef extends JobRef {
  readonly leaseId: string;
}

/**
 * The operations of the replicas of a job. The SDK claims a run and finishes it. A program with rules of its own acquires the job's lock
 * instead, and runs the job unless the last recorded run was for the same firing.
 */
export interface JobOperations {
  readonly list: Operation<Nothing, JobList>;
  readonly claim: Operation<JobRef & JobClaimDto, ClaimAnswer>;
  readonly finish: Operation<JobLeaseRef & StoredRunDto, void>;
  readonly watchOrders: Stream<JobRef, JobOrders>;
  readonly storeRun: Operation<JobRef & StoredRunDto, void>;
  readonly get: Operation<JobRef, JobState>;
  readonly acquire: Operation<JobRef & AcquireDto, HeldLease>;
  readonly renew: Operation<JobLeaseRef, HeldLease>;
  readonly recordRun: Operation<JobLeaseRef & JobRunDto, void>;
  readonly release: Operation<JobLeaseRef, void>;
}

const LEASE = '/v1/jobs/{name}/leases/{leaseId}';
const OF_HOLDER = { role: 'writer', on: theLock, effect: 'idempotent' } as const;

export const JOBS: Feature<JobOperations> = {
  name: 'jobs',
  tag: 'locks',
  names: { name: JOB_NAME, leaseId: NAME },
  operations: {
    list: {
      id: 'listJobs',
      summary: 'List the scheduled jobs with their schedules and last runs',
      http: 'GET /v1/jobs',
      role: 'reader',
      on: () => ({ kind: 'anything' }),
    },
    claim: {
      id: 'claimJobRun',
      summary: 'Declare the schedule of a job, and open a run with a lease if one is due',
      http: 'POST /v1/jobs/{name}/claims',
      input: JobClaimDto,
      report: 'body',
      ...OF_HOLDER,
    },
    finish: {
      id: 'finishJobRun',
      summary: 'Store the outcome of a run, and release its lease if that has not ended',
      http: `PUT ${LEASE}/outcome`,
      status: 204,
      input: StoredRunDto,
      report: 'body',
      ...OF_HOLDER,
    },
    watchOrders: {
      id: 'watchJobOrders',
      summary: 'Server-sent events: whether a run of a job waits for a replica, or must stop',
      http: 'GET /v1/jobs/{name}/orders/watch',
      events: ['full'],
      role: 'reader',
      on: theLock,
    },
    storeRun: {
      id: 'storeJobRun',
      summary: 'Add or replace a run in the history of a job; a finished run stays finished',
      http: 'PUT /v1/jobs/{name}/runs',
      status: 204,
      input: StoredRunDto,
      report: 'body',
      ...OF_HOLDER,
    },
    get: {
      id: 'getJob',
      summary: 'Get when the last run of a scheduled job was due',
      http: 'GET /v1/jobs/{name}',
      role: 'reader',
      on: theLock,
    },
    acquire: {
      id: 'acquireJobLease',
      summary: 'Acquire the lock of a scheduled job with a lease; with waitMs, wait for it',
      description:
        'Then get the job, run it if its last run was for an earlier firing, record the run, and release the lease.',
      http: 'POST /v1/jobs/{name}/leases',
      status: 201,
      input: AcquireDto,
      ...OF_HOLDER,
    },
    renew: {
      id: 'renewJobLease',
      summary: 'Renew the lease of a job; on 404, stop the work',
      http: `PUT ${LEASE}/heartbeat`,
      rate: 'renewals',
      ...OF_HOLDER,
    },
    recordRun: {
      id: 'recordJobRun',
      summary: 'Record a run of a job, unless the lease has ended',
      http: `PUT ${LEASE}/run`,
      status: 204,
      input: JobRunDto,
      report: 'body',
      ...OF_HOLDER,
    },
    release: {
      id: 'releaseJobLease',
      summary: 'Release the lease of a job (idempotent)',
      http: `DELETE ${LEASE}`,
      status: 204,
      ...OF_HOLDER,
    },
  },
};
