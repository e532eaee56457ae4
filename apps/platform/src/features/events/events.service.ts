import { type EventOperations, EVENTS, WatchEventsDto } from '@corral/api/internal';
import { EventLog } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call, Follow } from '../../core/operations/call.js';
import { anyGrant, Operation } from '../../core/operations/operation.decorator.js';
import { readableBy } from './event-access.js';
import { PageFeed } from './page-feed.js';

/** The timeline, reduced to what the caller may read. */
@Injectable()
export class EventsService extends ApiService<EventOperations> {
  protected readonly operations: Served<EventOperations> = {
    list: (query, { call, signal }) => this.log.page({ ...query, mayRead: readableBy(call.caller) }, { signal }),
  };

  constructor(
    private readonly log: EventLog,
    ensemble: Ensemble,
  ) {
    super(EVENTS, ensemble, { field: '', of: anyGrant });
  }

  @Operation({ role: 'reader', on: anyGrant })
  async watch({ caller }: Call, query: WatchEventsDto, follow: Follow): Promise<void> {
    const ended = new AbortController();
    const feed = new PageFeed();
    void feed.fill(this.log.follow({ ...query, mayRead: readableBy(caller) }, ended.signal));
    try {
      await feed.ready(this.ensemble.deadline());
      await follow(feed);
    } finally {
      ended.abort();
    }
  }
}
