import type { ClaimAnswer, JobList } from '@corral/api';
import {
  type HoldRef,
  type JobClaimDto,
  type JobLeaseRef,
  type JobOperations,
  type JobRef,
  JOBS,
  theLock,
  theService,
} from '@corral/api/internal';
import {
  type ClaimedRun,
  type ClaimRefusal,
  claimRun,
  jobLockPathOf,
  jobPathOf,
  type JobProblem,
  type JobStatus,
  listJobs,
  prepareJob,
  readJob,
  storeRun,
} from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { isEvacuated } from '@corral/registry/internal';
import { type Caller, mayDo, ownerOf, readable } from '@corral/serving';
import { unlessAborted } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ApiService, type Served, type ServedCall } from '../../core/operations/api.service.js';
import { ServiceHistories } from '../registry/history/service-histories.js';
import { HoldingsService, hostOf } from './holdings.service.js';
import { instanceOfRun } from './instance-of-run.js';
import { JobOrdersFeeds } from './job-orders-feed.js';

const SCRAPE_MS_MAX = 1000;

const holdOf = ({ leaseId, name }: JobLeaseRef): HoldRef => ({ kind: 'lock', name: jobLockPathOf(name), leaseId });

/** A claim whose time is over must not leave its lock with this platform's session, which may last for months. */
const releasedAfter =
  (deadline: AbortSignal | undefined) =>
  async (claimed: ClaimedRun | ClaimRefusal): Promise<ClaimedRun | ClaimRefusal> => {
    if (typeof claimed === 'string' || deadline?.aborted !== true) return claimed;
    await claimed.lock.release();
    return 'wait';
  };

/**
 * Serves scheduled jobs to processes without a session. They use the same znodes as processes with a session, so the two kinds exclude each
 * other.
 */
@Injectable()
export class JobsService extends ApiService<JobOperations> {
  @Inject(JobOrdersFeeds) private readonly orders!: JobOrdersFeeds;
  #scraped: readonly JobStatus[] = [];
  #scraping: Promise<void> | undefined;
  protected readonly operations: Served<JobOperations> = {
    list: (_request, { call, signal }) => this.#list(call.caller, signal),
    claim: (request, served) => this.#claim(request, served),
    finish: async ({ leaseId, name, ...run }, { signal }) => {
      await storeRun(this.ensemble.client, name, run, { signal });
      await this.holdings.release(holdOf({ leaseId, name }));
    },
    watchOrders: ({ name }, _served, { follow }) => this.orders.during(name, follow),
    get: async ({ name }, { call, signal }) => {
      const { client, clock } = this.ensemble;
      const host = hostOf(call);
      const { lastRunMs, runs } = (await readJob(client, name, { signal })).record;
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
      this.#count('failed'),
    );
    metrics.gauge('jobs_overdue', 'Scheduled jobs whose due time has passed without a run.', () =>
      this.#count('overdue'),
    );
  }

  async #claim({ name, ttlMs, ...claim }: JobRef & JobClaimDto, { call, signal }: ServedCall): Promise<ClaimAnswer> {
    const { client, clock } = this.ensemble;
    const { host, process: id } = claim;
    const context = {
      client,
      signal,
      nowMs: () => Math.round(clock.wallClockMs()),
      isHostEvacuated: () => isEvacuated(client, this.registry.layout, { host }, { signal }),
    };
    const claimed = await unlessAborted(claimRun(context, name, claim).then(releasedAfter(signal)), signal);
    if (typeof claimed === 'string') return { outcome: claimed };
    const terms = { id, host, ttlMs, owner: ownerOf(call.caller) };
    return { outcome: 'run', run: claimed.run, lease: await this.holdings.keep(claimed.lock, terms, signal!) };
  }

  async #list(caller: Caller, signal: AbortSignal | undefined): Promise<JobList> {
    const { client, clock } = this.ensemble;
    const jobs = readable(caller, await listJobs(client, clock.wallClockMs(), { signal }), theLock);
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

  /** The gauges of one scrape share a reading. */
  async #count(kind: JobProblem['kind']): Promise<number> {
    await (this.#scraping ??= this.#scrape().finally(() => (this.#scraping = undefined)));
    return this.#scraped.filter(({ problems = [] }) => problems.some((each) => each.kind === kind)).length;
  }

  /** A scrape must not wait for the ensemble, so it may keep the last reading. */
  async #scrape(): Promise<void> {
    const { client, clock, isConnected } = this.ensemble;
    if (!isConnected) return;
    this.#scraped = await listJobs(client, clock.wallClockMs(), { timeoutMs: SCRAPE_MS_MAX }).catch(
      () => this.#scraped,
    );
  }
}
