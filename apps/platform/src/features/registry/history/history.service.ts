import type { CheckResults, ServiceSummaries } from '@corral/api';
import {
  anyGrant,
  type CachedRead,
  type Feature,
  INSTANCE_NAME,
  LongPollQuery,
  type Operation,
  SERVICE_PATH,
  type ServiceRef,
  type Stream,
  theService,
} from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import { HealthRecords } from './health-records.js';
import { ServiceHistories } from './service-histories.js';
import type { InstanceEvents } from './service-history.js';
import { SummaryFeeds } from './summary-feeds.js';

export interface HistoryOperations {
  readonly summary: CachedRead<LongPollQuery, ServiceSummaries>;
  readonly watchSummary: Stream<LongPollQuery, ServiceSummaries>;
  readonly events: Operation<ServiceRef, InstanceEvents>;
  readonly checks: Operation<ServiceRef, CheckResults>;
}

export const HISTORY: Feature<HistoryOperations> = {
  name: 'history',
  tag: 'registry',
  names: { service: INSTANCE_NAME },
  operations: {
    summary: {
      id: 'getServiceSummaries',
      summary: 'Get instance counts for all services; with index, long-poll for a change',
      http: 'GET /v1/registry/summary',
      input: LongPollQuery,
      answer: 'state',
      role: 'reader',
      on: anyGrant,
    },
    watchSummary: {
      id: 'watchServiceSummaries',
      summary: 'Watch instance counts (server-sent events)',
      http: 'GET /v1/registry/summary/watch',
      input: LongPollQuery,
      events: ['full'],
      role: 'reader',
      on: anyGrant,
    },
    events: {
      id: 'listInstanceEvents',
      summary: 'Get the instance history of a service',
      http: `GET ${SERVICE_PATH}/events`,
      role: 'reader',
      on: theService,
    },
    checks: {
      id: 'listCheckResults',
      summary: 'Get the latest health check results of a service',
      http: `GET ${SERVICE_PATH}/checks`,
      role: 'reader',
      on: theService,
    },
  },
};

/** Serves the summaries of all services, and the instance history and check results of each. */
@Injectable()
export class HistoryService extends ApiService<HistoryOperations> {
  protected readonly operations: Served<HistoryOperations> = {
    summary: (_query, { call }, wait) => this.summaries.duringSummary(call.caller, (feed) => this.stateOf(feed, wait)),
    watchSummary: (_query, { call }, { follow }) => this.summaries.duringSummary(call.caller, follow),
    events: ({ service }) => ({ events: this.histories.eventsOf(service) }),
    checks: async ({ service }) => ({ checks: await this.healthRecords.of(service) }),
  };

  constructor(
    ensemble: Ensemble,
    private readonly summaries: SummaryFeeds,
    private readonly histories: ServiceHistories,
    private readonly healthRecords: HealthRecords,
  ) {
    super(HISTORY, ensemble);
  }
}
