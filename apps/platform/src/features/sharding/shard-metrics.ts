import { namesBelow } from '@corral/api/internal';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { sharedRead } from '../../core/feeds/shared-read.js';
import { inBatches } from '../../core/in-batches.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ShardingService } from './sharding.service.js';

/** A scrape waits this long for a count. A slower count goes on, and a later scrape reports it. */
const WAIT_MS_MAX = 1000;
/** Scrapes share a count for this long, because it reads every group. */
const SHARED_MS = 5000;
const LOGGED_MAX = 20;

/** Counts the shards that no worker serves. The names of their groups go only to the log, because every token may read the metrics. */
@Injectable()
export class ShardMetrics {
  /** The last known count of each group that has unserved shards. It stands while the group cannot be read. */
  #counts: ReadonlyMap<string, number> = new Map();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly groups: ShardingService,
    @Inject(LOG) private readonly log: Logger,
    metrics: PlatformMetrics,
  ) {
    const refresh = sharedRead(
      SHARED_MS,
      () => ensemble.clock.nowMs(),
      () => this.#refresh(),
    );
    metrics.gauge('shards_unserved', 'Shards of all groups that have no owner, or whose handler fails.', async () => {
      await ensemble.within(refresh(), WAIT_MS_MAX).catch(() => undefined);
      return [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
    });
  }

  async #refresh(): Promise<void> {
    const names = await namesBelow(this.ensemble.client, '/sharding', this.ensemble.deadline());
    const counts = await inBatches(names, async (name) => [name, await this.#count(name)] as const);
    const unserved = new Map(counts.filter(([, count]) => count > 0));
    const added = [...unserved.keys()].filter((name) => !this.#counts.has(name));
    if (added.length > 0)
      this.log.warn({ groups: added.slice(0, LOGGED_MAX).join(','), count: added.length }, 'found unserved shards');
    this.#counts = unserved;
  }

  #count(group: string): Promise<number> {
    return this.groups
      .unservedCount(group)
      .catch((error: unknown) => (problemOf(error).kind === 'not-found' ? 0 : (this.#counts.get(group) ?? 0)));
  }
}
