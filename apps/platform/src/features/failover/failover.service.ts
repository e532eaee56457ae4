import { FAILOVER, type FailoverOperations, failoverOperations } from '@corral/api/internal';
import { Journal } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call, FeedState, Follow, Wait } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';
import type { Subject } from '../../core/security/access.js';
import { GroupFeeds } from './group-feeds.js';

const theGroup = (group: string): Subject => ({ kind: 'failover-group', group });

/** The operations on failover groups. */
@Injectable()
export class FailoverService extends ApiService<FailoverOperations> {
  protected readonly operations: Served<FailoverOperations>;

  constructor(
    private readonly feeds: GroupFeeds,
    ensemble: Ensemble,
    journal: Journal,
  ) {
    super(FAILOVER, ensemble, { field: 'group', of: theGroup });
    const direct = failoverOperations({ client: ensemble.client, journal });
    this.operations = {
      ...direct,
      list: async (request, served) => ({
        groups: this.readable(served.call, (await direct.list(request, served)).groups),
      }),
    };
  }

  @Operation({ role: 'reader', on: theGroup })
  status(_call: Call, group: string, wait?: Wait): Promise<FeedState> {
    return this.feeds.during(group, async (feed) => {
      await wait?.(feed);
      feed.throwIfMissing();
      return { event: feed.event!, isCurrent: this.ensemble.isConnected };
    });
  }

  @Operation({ role: 'reader', on: theGroup })
  watch(_call: Call, group: string, follow: Follow): Promise<void> {
    return this.feeds.during(group, follow);
  }
}
