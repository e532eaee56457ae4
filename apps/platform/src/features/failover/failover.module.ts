import { FAILOVER, FAILOVER_GROUPS } from '@corral/api/internal';
import { Failover } from '@corral/failover';
import { Module } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { apiControllers } from '../../transport/api-controller.js';
import { FailoverGrpcController } from './failover.grpc-controller.js';
import { FailoverService } from './failover.service.js';
import { GroupFeeds } from './group-feeds.js';
import { GroupsService } from './groups.service.js';

/** Failover groups, for operators and for programs that follow the active. */
@Module({
  controllers: [
    ...apiControllers(FAILOVER, FailoverService),
    ...apiControllers(FAILOVER_GROUPS, GroupsService),
    FailoverGrpcController,
  ],
  providers: [
    { provide: Failover, inject: [Ensemble], useFactory: ({ client }: Ensemble) => new Failover(client) },
    GroupFeeds,
    GroupsService,
    FailoverService,
  ],
  exports: [Failover, GroupFeeds],
})
export class FailoverModule {}
