import { type EventOperations, EVENTS } from '@corral/api/internal';
import { EventLog } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { readableBy } from './event-access.js';

/** The timeline, reduced to what the caller may read. */
@Injectable()
export class EventsService extends ApiService<EventOperations> {
  protected readonly operations: Served<EventOperations> = {
    list: (query, { call, signal }) => this.log.page({ ...query, mayRead: readableBy(call.caller) }, { signal }),
    watch: (query, { call, signal }) => this.log.follow({ ...query, mayRead: readableBy(call.caller) }, signal),
  };

  constructor(
    private readonly log: EventLog,
    ensemble: Ensemble,
  ) {
    super(EVENTS, ensemble);
  }
}
