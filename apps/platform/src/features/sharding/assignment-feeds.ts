import type { AssignedShard } from '@corral/api';
import type { GrantLease } from '@corral/presence';
import { LeasedWorkers } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { RefreshedFeed, RefreshedFeeds } from '../../core/feeds/refreshed-feeds.js';
import { whileLeased } from './while-leased.js';

type Assignment = { readonly shards: readonly AssignedShard[] };

/** Follows the shards that are assigned to the worker with a lease. The feed ends when the lease has ended and the worker had shards. */
export class AssignmentFeed extends RefreshedFeed<Assignment> {
  readonly #workers: LeasedWorkers;
  readonly #lease: GrantLease;
  #shards: readonly AssignedShard[] = [];

  constructor(workers: LeasedWorkers, lease: GrantLease) {
    super();
    this.#workers = workers;
    this.#lease = lease;
  }

  get shards(): readonly AssignedShard[] {
    return this.#shards;
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return [this.#workers.orderChanges(this.#lease, { signal })];
  }

  protected async read(signal: AbortSignal): Promise<Assignment> {
    const holdings = await whileLeased(this.#lease.leaseId, this.#workers.ordered(this.#lease, { signal }));
    if (holdings !== undefined) this.#shards = [...holdings].map(([shard, holding]) => ({ shard, ...holding }));
    return { shards: this.#shards };
  }
}

/** The assignments of the workers that report to this platform. */
@Injectable()
export class AssignmentFeeds extends RefreshedFeeds<AssignmentFeed> {
  constructor(ensemble: Ensemble, workers: LeasedWorkers) {
    super(ensemble, (lease) => new AssignmentFeed(workers, JSON.parse(lease) as GrantLease));
  }

  /** Runs `use` with the feed of a lease, and keeps the feed open until `use` has finished. */
  duringLease<T>(lease: GrantLease, use: (feed: AssignmentFeed) => Promise<T>): Promise<T> {
    return this.during(JSON.stringify(lease), use);
  }
}
