import { IntegerField } from '../input/fields.js';
import { NAME, type NameRule, ZNODE_NAME } from '../input/names.js';
import type { Feature, Operation } from '../operation.js';
import { theLock } from '../subject.js';
import { AcquireDto } from './coordination.js';
import type { HeldLease, JobState } from './responses.js';

/** Corral keeps its own znodes among the jobs, under names that begin with an underscore. */
const JOB_NAME: NameRule = {
  ...ZNODE_NAME,
  rule: `${ZNODE_NAME.rule}, and must not begin with _`,
  accepts: (value) => ZNODE_NAME.accepts(value) && !(value as string).startsWith('_'),
};

/** A run of a job that has ended. */
export class JobRunDto {
  @IntegerField({
    description: 'When the run was due, in Unix milliseconds',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    example: 1_800_000_000_000,
  })
  readonly dueAtMs!: number;
}

export interface JobRef {
  readonly name: string;
}

export interface JobLeaseRef extends JobRef {
  readonly leaseId: string;
}

/**
 * The operations on a job that every replica schedules. Each replica takes the job's lock, and runs the job unless the last recorded run
 * was for the same firing.
 */
export interface JobOperations {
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
