import { FAILOVER } from '@corral/api/internal';
import { Failover } from '@corral/failover';
import { Module } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { apiController } from '../../transport/api-controller.js';
import { FailoverController } from './failover.controller.js';
import { FailoverGrpcController } from './failover.grpc-controller.js';
import { FailoverService } from './failover.service.js';
import { GroupFeeds } from './group-feeds.js';

/** Failover groups, for operators and for programs that follow the active. */
@Module({
  controllers: [apiController(FAILOVER, FailoverService), FailoverController, FailoverGrpcController],
  providers: [
    { provide: Failover, inject: [Ensemble], useFactory: ({ client }: Ensemble) => new Failover(client) },
    GroupFeeds,
    FailoverService,
  ],
  exports: [Failover, GroupFeeds],
})
export class FailoverModule {}
