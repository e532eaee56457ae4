import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { Call, FeedState, Follow, Wait } from '../../../core/operations/call.js';
import { anyGrant, Operation } from '../../../core/operations/operation.decorator.js';
import type { EnsembleSeries } from '../responses.js';
import { EnsembleFeeds } from './ensemble-feed.js';
import { EnsembleSampler } from './ensemble-sampler.js';

/** The operations on the members of the ensemble. */
@Injectable()
export class MembersService {
  constructor(
    private readonly feeds: EnsembleFeeds,
    private readonly sampler: EnsembleSampler,
    private readonly ensemble: Ensemble,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  state(_call: Call, wait?: Wait): Promise<FeedState> {
    return this.feeds.duringMembers(async (feed) => {
      await wait?.(feed);
      return { event: feed.event!, isCurrent: this.ensemble.isConnected };
    });
  }

  @Operation({ role: 'reader', on: anyGrant })
  watch(_call: Call, follow: Follow): Promise<void> {
    return this.feeds.duringMembers(follow);
  }

  @Operation({ role: 'reader', on: anyGrant })
  async series(_call: Call): Promise<EnsembleSeries> {
    return this.sampler.series.view;
  }
}
