import { type HoldRef, type JobLeaseRef, type JobOperations, JOBS } from '@corral/api/internal';
import { jobLockPathOf, jobPathOf, prepareJob } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { HoldingsService } from './holdings.service.js';

const holdOf = ({ leaseId, name }: JobLeaseRef): HoldRef => ({ kind: 'lock', name: jobLockPathOf(name), leaseId });

/**
 * Serves scheduled jobs to processes without a session. They use the same znodes as processes with a session, so the two kinds exclude each
 * other.
 */
@Injectable()
export class JobsService extends ApiService<JobOperations> {
  protected readonly operations: Served<JobOperations> = {
    get: async ({ name }, { signal }) => {
      const { client, clock } = this.ensemble;
      const path = jobPathOf(name);
      // The `sync` is needed because the lease may have been granted at another platform, whose member is ahead of this platform's.
      const [, znode] = await Promise.all([client.sync(path, { signal }), client.getOrUndefined(path, { signal })]);
      const recordedMs = Math.round(Number(znode?.data.toString()));
      const lastRunMs = Number.isSafeInteger(recordedMs) && recordedMs > 0 ? recordedMs : 0;
      return { lastRunMs, serverTimeMs: Math.round(clock.wallClockMs()) };
    },
    acquire: async ({ name, ...terms }, { call, signal }) => {
      await prepareJob(this.ensemble.client, name, signal);
      return this.holdings.acquire({ ...terms, kind: 'lock', name: jobLockPathOf(name) }, call);
    },
    renew: (lease, { call }) => this.holdings.renew(holdOf(lease), call),
    recordRun: async ({ dueAtMs, ...lease }, { signal }) => {
      const { fence } = await this.holdings.leaseOf(holdOf(lease));
      await this.ensemble.client.set(jobPathOf(lease.name), String(dueAtMs), { fence, signal });
    },
    release: (lease) => this.holdings.release(holdOf(lease)),
  };

  constructor(
    ensemble: Ensemble,
    private readonly holdings: HoldingsService,
  ) {
    super(JOBS, ensemble);
  }
}
