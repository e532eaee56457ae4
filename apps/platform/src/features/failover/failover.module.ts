import { FAILOVER, FAILOVER_CANDIDATES, FAILOVER_GROUPS } from '@corral/api/internal';
import { Failover } from '@corral/failover';
import { Module } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { apiControllers } from '../../transport/api-controller.js';
import { CoordinationModule } from '../coordination/coordination.module.js';
import { CandidatesService } from './candidates.service.js';
import { FailoverMetrics } from './failover-metrics.js';
import { FailoverGrpcController } from './failover.grpc-controller.js';
import { FailoverService, GroupsService } from './failover.service.js';
import { GroupFeeds, ZnodeFeeds } from './group-feeds.js';

/** Failover groups, for operators, for candidates without a session, and for programs that follow the active. */
@Module({
  imports: [CoordinationModule],
  controllers: [
    ...apiControllers(FAILOVER, FailoverService),
    ...apiControllers(FAILOVER_GROUPS, GroupsService),
    ...apiControllers(FAILOVER_CANDIDATES, CandidatesService),
    FailoverGrpcController,
  ],
  providers: [
    { provide: Failover, inject: [Ensemble], useFactory: ({ client }: Ensemble) => new Failover(client) },
    GroupFeeds,
    GroupsService,
    FailoverService,
    ZnodeFeeds,
    CandidatesService,
    FailoverMetrics,
  ],
  exports: [CandidatesService, Failover, GroupFeeds, GroupsService],
})
export class FailoverModule {}
