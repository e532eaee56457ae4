import { ProblemError, type WorkerLease } from '@corral/api';
import { CallTimeoutError } from '@corral/client';
import { type GrantLease, LeaseEndedError } from '@corral/recipes/internal';
import { LeasedWorkers } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { heldLeaseOf } from '../coordination/held-lease.js';
import { type AssignmentFeed, AssignmentFeeds } from './assignment-feeds.js';
import { type HeldShardDto, type JoinDto, partsOf, type ReportFieldsDto, shardKeysOf } from './dto/worker.dto.js';
import { ShardControllers } from './shard-controllers.js';
import { whileLeased } from './while-leased.js';

/** Waits until the worker is to have something else than in this revision of its assignment. */
export type AssignmentWait = (feed: AssignmentFeed, revision: string, ttlMs: number) => Promise<void>;

/** What a worker has now. */
export type WorkerReport = ReportFieldsDto & { readonly shards: readonly HeldShardDto[] };

/** Workers in any language, which hold their shards by a lease. */
@Injectable()
export class ShardWorkers {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly workers: LeasedWorkers,
    private readonly feeds: AssignmentFeeds,
    private readonly controllers: ShardControllers,
  ) {}

  /** @throws UnknownGroupError, ProblemError held, the signal's reason */
  async join(group: string, { ttlMs, waitMs = 0, ...worker }: JoinDto, signal: AbortSignal): Promise<WorkerLease> {
    const limited = waitMs === 0 ? AbortSignal.any([signal, this.ensemble.deadline()]) : signal;
    try {
      const joined = await this.workers.join(group, worker, { ttlMs, waitMs, signal: limited });
      if (joined === undefined) throw taken(worker.id, 'send waitMs to wait for its end');
      this.controllers.keep(group);
      return await this.#answer(joined.lease, joined.version, this.ensemble.clock.nowMs() - joined.ageMs);
    } catch (error) {
      if (!(error instanceof CallTimeoutError) || !this.ensemble.isConnected) throw error;
      throw taken(worker.id, `waited ${waitMs} ms; ask again`);
    }
  }

  /** Renews the lease, and says what the worker is to have. @throws ProblemError when the lease has ended */
  async report(group: string, leaseId: string, input: WorkerReport, wait?: AssignmentWait): Promise<WorkerLease> {
    const askedAtMs = this.ensemble.clock.nowMs();
    const { problems, revision, shards, ...fields } = input;
    const last = partsOf(revision);
    const lease = await this.find(group, leaseId);
    const holdings = new Map(
      shards.map(({ epoch, keys, role, shard }) => [shard, { role, epoch, keys: shardKeysOf(keys) }]),
    );
    const report = { version: last.version, worker: { id: lease.id, ...fields }, holdings, problems };
    const { isAccepted, version } = await whileLeased(
      leaseId,
      this.ensemble.within(this.workers.report(lease, report)),
    );
    this.controllers.keep(group);
    return this.#answer(lease, version, askedAtMs, (feed) =>
      isAccepted ? wait?.(feed, last.assignment, lease.ttlMs) : undefined,
    );
  }

  /** Leaving again does nothing. */
  async leave(group: string, leaseId: string): Promise<void> {
    try {
      await this.ensemble.within(this.workers.find(group, leaseId).then((lease) => this.workers.leave(lease)));
    } catch (error) {
      if (!(error instanceof LeaseEndedError)) throw error;
    }
  }

  /** @throws ProblemError when the lease has ended */
  find(group: string, leaseId: string): Promise<GrantLease> {
    return whileLeased(leaseId, this.ensemble.within(this.workers.find(group, leaseId)));
  }

  #answer(
    lease: GrantLease,
    version: number,
    askedAtMs: number,
    wait: (feed: AssignmentFeed) => Promise<void> | undefined = () => undefined,
  ): Promise<WorkerLease> {
    return this.feeds.duringLease(lease, async (feed) => {
      await wait(feed);
      const revision = `${version}.${feed.event!.revision}`;
      return { ...heldLeaseOf(lease, askedAtMs, this.ensemble.clock), revision, shards: feed.shards };
    });
  }
}

function taken(id: string, advice: string): ProblemError {
  return new ProblemError('held', `another process is worker ${id}; ${advice}`);
}
