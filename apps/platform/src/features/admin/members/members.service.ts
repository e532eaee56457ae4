import {
  anyGrant,
  type CachedRead,
  type Feature,
  LongPollQuery,
  type Nothing,
  type Operation,
  type Stream,
} from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import type { EnsembleSeries, EnsembleView } from '../responses.js';
import { EnsembleFeeds } from './ensemble-feed.js';
import { EnsembleSampler } from './ensemble-sampler.js';

export interface MemberOperations {
  readonly state: CachedRead<LongPollQuery, EnsembleView>;
  readonly watch: Stream<LongPollQuery, EnsembleView>;
  readonly series: Operation<Nothing, EnsembleSeries>;
}

export const MEMBERS: Feature<MemberOperations> = {
  name: 'ensemble',
  operations: {
    state: {
      id: 'getMembers',
      summary: 'Get the status of the members; with index, long-poll for a change',
      http: 'GET /v1/ensemble',
      input: LongPollQuery,
      answer: 'state',
      role: 'reader',
      on: anyGrant,
    },
    watch: {
      id: 'watchMembers',
      summary: 'Server-sent events: the members now, and whenever a figure changes',
      http: 'GET /v1/ensemble/watch',
      input: LongPollQuery,
      events: ['full'],
      role: 'reader',
      on: anyGrant,
    },
    series: {
      id: 'getMemberSeries',
      summary: 'Requests per second and latency of the last 15 minutes',
      http: 'GET /v1/ensemble/series',
      role: 'reader',
      on: anyGrant,
    },
  },
};

/** The operations on the members of the ensemble, whichever server they run. */
@Injectable()
export class MembersService extends ApiService<MemberOperations> {
  protected readonly operations: Served<MemberOperations> = {
    state: (_query, _served, wait) => this.feeds.duringMembers((feed) => this.stateOf(feed, wait)),
    watch: (_query, _served, { follow }) => this.feeds.duringMembers(follow),
    series: () => this.sampler.series.view,
  };

  constructor(
    private readonly feeds: EnsembleFeeds,
    private readonly sampler: EnsembleSampler,
    ensemble: Ensemble,
  ) {
    super(MEMBERS, ensemble);
  }
}
