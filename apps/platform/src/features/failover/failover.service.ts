import {
  FAILOVER,
  FAILOVER_GROUPS,
  type FailoverGroupOperations,
  type FailoverOperations,
  failoverOperations,
  Journal,
  theFailoverGroup,
} from '@corral/api/internal';
import { readable } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { GroupFeeds } from './group-feeds.js';

/** The operations on failover groups. */
@Injectable()
export class FailoverService extends ApiService<FailoverOperations> {
  protected readonly operations: Served<FailoverOperations>;

  constructor(ensemble: Ensemble, journal: Journal) {
    super(FAILOVER, ensemble);
    const direct = failoverOperations({ client: ensemble.client, journal });
    this.operations = {
      ...direct,
      list: async (request, served) => {
        const { groups } = await direct.list(request, served);
        return { groups: readable(served.call.caller, groups, (group) => theFailoverGroup({ group })) };
      },
    };
  }
}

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
