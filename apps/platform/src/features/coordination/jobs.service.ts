import type { JobList } from '@corral/api';
import { type HoldRef, type JobLeaseRef, type JobOperations, JOBS, theLock, theService } from '@corral/api/internal';
import {
  jobLockPathOf,
  jobPathOf,
  lastFailureOf,
  listJobs,
  prepareJob,
  readJob,
  storeRun,
} from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { isEvacuated } from '@corral/registry/internal';
import { type Caller, mayDo, readable } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { ServiceHistories } from '../registry/history/service-histories.js';
import { HoldingsService, hostOf } from './holdings.service.js';
import { instanceOfRun } from './instance-of-run.js';

const SCRAPE_MS_MAX = 1000;

const holdOf = ({ leaseId, name }: JobLeaseRef): HoldRef => ({ kind: 'lock', name: jobLockPathOf(name), leaseId });

/**
 * Serves scheduled jobs to processes without a session. They use the same znodes as processes with a session, so the two kinds exclude each
 * other.
 */
@Injectable()
export class JobsService extends ApiService<JobOperations> {
  #failedCount = 0;
  protected readonly operations: Served<JobOperations> = {
    list: (_request, { call, signal }) => this.#list(call.caller, signal),
    get: async ({ name }, { call, signal }) => {
      const { client, clock } = this.ensemble;
      const host = hostOf(call);
      const { lastRunMs, runs } = await readJob(client, name, { signal });
      // A cache would not do: an evacuation that has not seen this caller's lock relies on the caller seeing the evacuation.
      const isHostEvacuated =
        host !== undefined && (await isEvacuated(client, this.registry.layout, { host }, { signal }));
      return {
        lastRunMs,
        runs,
        serverTimeMs: Math.round(clock.wallClockMs()),
        ...(isHostEvacuated && { isHostEvacuated }),
      };
    },
    storeRun: ({ name, ...run }, { signal }) => storeRun(this.ensemble.client, name, run, { signal }),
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
    private readonly registry: Registry,
    private readonly histories: ServiceHistories,
    metrics: PlatformMetrics,
  ) {
    super(JOBS, ensemble);
    metrics.gauge('jobs_failed', 'Scheduled jobs whose last run failed or was abandoned, within a day.', () =>
      this.#countFailed(),
    );
  }

  async #list(caller: Caller, signal: AbortSignal | undefined): Promise<JobList> {
    const jobs = readable(caller, await listJobs(this.ensemble.client, { signal }), theLock);
    const processes = new Set(jobs.flatMap(({ runs }) => runs.map(({ process }) => process)));
    const known = [...this.histories.instances()].filter(({ id }) => processes.has(id));
    const named = (process: string): typeof known => known.filter(({ id }) => id === process);
    return {
      jobs: jobs.map((job) => {
        const instances = [...new Set(job.runs.map(({ process }) => process))]
          .flatMap((process) => instanceOfRun(job.name, named(process)) ?? [])
          .filter((instance) => mayDo(caller, 'reader', theService(instance)))
          .map(({ host, id, service }) => ({ id, service, host }));
        return instances.length === 0 ? job : { ...job, instances };
      }),
    };
  }

  /** A scrape must not wait for the ensemble. */
  async #countFailed(): Promise<number> {
    const { client, clock, isConnected } = this.ensemble;
    const jobs = isConnected ? await listJobs(client, { timeoutMs: SCRAPE_MS_MAX }).catch(() => undefined) : undefined;
    const failed = jobs?.filter((job) => lastFailureOf(job, clock.wallClockMs()) !== undefined);
    return (this.#failedCount = failed?.length ?? this.#failedCount);
  }
}
