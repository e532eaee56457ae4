import { followJob } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { createHash } from 'node:crypto';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { type DrivenFeed, RefreshedFeeds } from '../../core/feeds/refreshed-feeds.js';
import { StateFeed } from '../../core/feeds/state-feed.js';

/** The orders for the replicas of one job. All its replicas at this platform share the feed. */
export class JobOrdersFeed extends StateFeed implements DrivenFeed {
  readonly #closed = new AbortController();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly job: string,
  ) {
    super();
  }

  async drive(): Promise<void> {
    const { client, clock } = this.ensemble;
    try {
      for await (const orders of followJob(client, this.job, clock.wallClockMs, this.#closed.signal)) {
        const text = JSON.stringify(orders);
        this.put({ revision: createHash('sha256').update(text).digest('hex').slice(0, 16), kind: 'full', text });
      }
    } catch (error) {
      this.end(error);
    }
  }

  /** Orders may be a moment old, because a replica acts on them only through a claim. */
  refresh(): Promise<void> {
    return this.ready(this.ensemble.deadline());
  }

  close(): void {
    this.#closed.abort();
  }
}

/** The jobs that replicas at this platform follow. */
@Injectable()
export class JobOrdersFeeds extends RefreshedFeeds<JobOrdersFeed> {
  constructor(ensemble: Ensemble) {
    super(ensemble, (job) => new JobOrdersFeed(ensemble, job));
  }
}
