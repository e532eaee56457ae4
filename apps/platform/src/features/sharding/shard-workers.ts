import { ProblemError, type WorkerLease } from '@corral/api';
import { CallTimeoutError } from '@corral/client';
import { type GrantLease, LeaseEndedError } from '@corral/presence';
import { LeasedWorkers } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call, Wait } from '../../core/operations/call.js';
import { heldLeaseOf } from '../coordination/holdings.service.js';
import { AssignmentFeeds } from './assignment-feeds.js';
import { type JoinDto, partsOf, shardKeysOf } from './dto/worker.dto.js';
import { ShardControllers } from './shard-controllers.js';
import { SHARD_WORKERS, type WorkerOperations, type WorkerReport } from './shard-workers.table.js';
import { whileLeased } from './while-leased.js';

/** A long poll lasts at most a third of the TTL, so that a waiting worker still renews its lease in time. */
const WAITS_PER_TTL = 3;

/** Workers in any language, which hold their shards by a lease. */
@Injectable()
export class ShardWorkers extends ApiService<WorkerOperations> {
  protected readonly operations: Served<WorkerOperations> = {
    // If the answer does not reach the worker, it is removed from the group again.
    join: ({ group, ...input }, { call }) =>
      call.whileConnected(
        (signal) => this.#join(group, input, signal),
        ({ leaseId }) => void this.#leave(group, leaseId).catch(() => undefined),
      ),
    report: (report, { call }) => this.#report(report, call),
    watchAssignment: async ({ group, leaseId }, _served, { follow }) =>
      this.feeds.duringLease(await this.#find(group, leaseId), follow),
    leave: ({ group, leaseId }) => this.#leave(group, leaseId),
  };

  constructor(
    ensemble: Ensemble,
    private readonly workers: LeasedWorkers,
    private readonly feeds: AssignmentFeeds,
    private readonly controllers: ShardControllers,
  ) {
    super(SHARD_WORKERS, ensemble);
  }
  /** @throws UnknownGroupError, ProblemError held, the signal's reason */
  async #join(group: string, { ttlMs, waitMs = 0, ...worker }: JoinDto, signal: AbortSignal): Promise<WorkerLease> {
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

  /** Renews the lease, and answers with the worker's assignment. @throws ProblemError when the lease has ended */
  async #report(input: WorkerReport, call: Call): Promise<WorkerLease> {
    const askedAtMs = this.ensemble.clock.nowMs();
    const { group, leaseId, problems, revision, shards = [], waitMs = 0, ...fields } = input;
    const last = partsOf(revision);
    const lease = await this.#find(group, leaseId);
    const holdings = new Map(
      shards.map(({ epoch, keys, role, shard }) => [shard, { role, epoch, keys: shardKeysOf(keys) }]),
    );
    const report = { version: last.version, worker: { id: lease.id, ...fields }, holdings, problems };
    const { isAccepted, version } = await whileLeased(
      leaseId,
      this.ensemble.within(this.workers.report(lease, report)),
    );
    this.controllers.keep(group);
    const poll = { index: last.assignment, wait: Math.min(waitMs, lease.ttlMs / WAITS_PER_TTL) };
    return this.#answer(lease, version, askedAtMs, isAccepted && waitMs > 0 ? call.longPoll?.(poll) : undefined);
  }

  /** Removes a worker from its group. The method is idempotent. */
  async #leave(group: string, leaseId: string): Promise<void> {
    try {
      await this.ensemble.within(this.workers.find(group, leaseId).then((lease) => this.workers.leave(lease)));
    } catch (error) {
      if (!(error instanceof LeaseEndedError)) throw error;
    }
  }

  /** @throws ProblemError when the lease has ended */
  #find(group: string, leaseId: string): Promise<GrantLease> {
    return whileLeased(leaseId, this.ensemble.within(this.workers.find(group, leaseId)));
  }

  #answer(lease: GrantLease, version: number, askedAtMs: number, wait?: Wait): Promise<WorkerLease> {
    return this.feeds.duringLease(lease, async (feed) => {
      await wait?.(feed);
      const revision = `${version}.${feed.event!.revision}`;
      return { ...heldLeaseOf(lease, askedAtMs, this.ensemble.clock), revision, shards: feed.shards };
    });
  }
}

function taken(id: string, advice: string): ProblemError {
  return new ProblemError('held', `another process is worker ${id}; ${advice}`);
}
