import { SHARDING } from '@corral/api/internal';
import { GrantLeases } from '@corral/serving';
import { LeasedWorkers } from '@corral/sharding/internal';
import { Inject, Injectable, Module } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { GroupCounts } from '../../core/metrics/group-counts.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { apiControllers } from '../../transport/api-controller.js';
import { CoordinationModule } from '../coordination/coordination.module.js';
import { AssignmentFeeds } from './assignment-feeds.js';
import { GroupThreads } from './group-threads.js';
import { OwnersFeeds } from './owners-feeds.js';
import { OwnersService, SHARD_OWNERS } from './owners.service.js';
import { ShardControllers } from './shard-controllers.js';
import { ShardWorkers } from './shard-workers.js';
import { SHARD_WORKERS } from './shard-workers.table.js';
import { ShardingGrpcController } from './sharding.grpc-controller.js';
import { ShardingService } from './sharding.service.js';

/** Counts the shards that no worker serves. */
@Injectable()
class ShardMetrics {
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

/** Groups of shards, for operators, for workers in any language, and for programs that send messages to the owners of their keys. */
@Module({
  imports: [CoordinationModule],
  controllers: [
    ...apiControllers(SHARDING, ShardingService),
    ...apiControllers(SHARD_OWNERS, OwnersService),
    ...apiControllers(SHARD_WORKERS, ShardWorkers),
    ShardingGrpcController,
  ],
  providers: [
    {
      provide: LeasedWorkers,
      inject: [Ensemble, GrantLeases],
      useFactory: ({ client }: Ensemble, leases: GrantLeases) => new LeasedWorkers(client, leases),
    },
    GroupThreads,
    OwnersFeeds,
    OwnersService,
    AssignmentFeeds,
    ShardControllers,
    ShardMetrics,
    ShardWorkers,
    ShardingService,
  ],
  exports: [OwnersService, ShardingService],
})
export class ShardingModule {}
