import { existingGroup } from '@corral/api/internal';
import { Failover, type GroupStatus } from '@corral/failover';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { RefreshedFeed } from '../../core/feeds/refreshed-feed.js';
import { RefreshedFeeds } from '../../core/feeds/refreshed-feeds.js';

type GroupState = Omit<GroupStatus, 'stale'>;

/** One failover group. */
export class GroupFeed extends RefreshedFeed<GroupState> {
  readonly #failover: Failover;
  readonly #group: string;
  #state!: GroupState;

  constructor(failover: Failover, group: string) {
    super();
    this.#failover = failover;
    this.#group = group;
  }

  /** @throws ProblemError not-found */
  throwIfMissing(): void {
    existingGroup(this.#state);
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return [this.#failover.watch(this.#group, { signal })];
  }

  protected async read(signal: AbortSignal): Promise<GroupState> {
    const { stale: _stale, ...state } = await this.#failover.status(this.#group, { signal });
    return (this.#state = state);
  }
}

/** The failover groups that clients of this platform read or watch. */
@Injectable()
export class GroupFeeds extends RefreshedFeeds<GroupFeed> {
  constructor(ensemble: Ensemble, failover: Failover) {
    super(ensemble, (group) => new GroupFeed(failover, group));
  }
}
