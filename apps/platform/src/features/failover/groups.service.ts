import { FAILOVER_GROUPS, type FailoverGroupOperations } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { GroupFeeds } from './group-feeds.js';

/** Reads and watches of failover groups, from memory. */
@Injectable()
export class GroupsService extends ApiService<FailoverGroupOperations> {
  protected readonly operations: Served<FailoverGroupOperations> = {
    status: ({ group }, _served, wait) =>
      this.feeds.during(group, async (feed) => {
        const state = await this.stateOf(feed, wait);
        feed.throwIfMissing();
        return state;
      }),
    watch: ({ group }, _served, { follow }) => this.feeds.during(group, follow),
  };

  constructor(
    ensemble: Ensemble,
    private readonly feeds: GroupFeeds,
  ) {
    super(FAILOVER_GROUPS, ensemble);
  }
}
