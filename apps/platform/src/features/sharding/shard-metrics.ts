import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { GroupCounts } from '../../core/metrics/group-counts.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { ShardingService } from './sharding.service.js';

/** Counts the shards that no worker serves. */
@Injectable()
export class ShardMetrics {
  constructor(ensemble: Ensemble, groups: ShardingService, @Inject(LOG) log: Logger, metrics: PlatformMetrics) {
    const counts = new GroupCounts(ensemble, log, {
      root: '/sharding',
      finding: 'found unserved shards',
      count: (group) => groups.unservedCount(group),
    });
    metrics.gauge('shards_unserved', 'Shards of all groups that have no owner, or whose handler fails.', () =>
      counts.total(),
    );
  }
}
