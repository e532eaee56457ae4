import { COORDINATION, HOLDING_KINDS, HOLDINGS, JOB_CONTROL, JOBS } from '@corral/api/internal';
import { GrantLeases } from '@corral/serving';
import { Inject, Module, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ConnectionBacklog } from '../../core/limits/connection-backlog.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { SECRETS, type Secrets } from '../../core/security/secrets.js';
import { apiControllers } from '../../transport/api-controller.js';
import { grpcController } from '../../transport/grpc/grpc-controller.js';
import { httpController } from '../../transport/http/http-controller.js';
import { RegistryModule } from '../registry/registry.module.js';
import { CoordinationService } from './coordination.service.js';
import { HoldersFeeds } from './holders-feed.js';
import { HoldingsService } from './holdings.service.js';
import { JobControlService } from './job-control.service.js';
import { JobOrdersFeeds } from './job-orders-feed.js';
import { JobsService } from './jobs.service.js';

/** Locks, semaphores and elections, held by leases, for programs in any language. */
@Module({
  imports: [RegistryModule],
  controllers: [
    ...HOLDING_KINDS.map((kind) => httpController(HOLDINGS[kind], HoldingsService)),
    // One gRPC method serves all kinds.
    grpcController(HOLDINGS.lock, HoldingsService),
    ...apiControllers(COORDINATION, CoordinationService),
    ...apiControllers(JOBS, JobsService),
    ...apiControllers(JOB_CONTROL, JobControlService),
  ],
  providers: [
    {
      provide: GrantLeases,
      inject: [Ensemble, LOG, ConnectionBacklog],
      useFactory: ({ client }: Ensemble, log: Logger, backlog: ConnectionBacklog) =>
        new GrantLeases(client, {
          logger: libraryLogger(log, 'leases'),
          isBehind: () => backlog.hasDelayedRenewals,
        }),
    },
    HoldersFeeds,
    HoldingsService,
    CoordinationService,
    JobOrdersFeeds,
    JobsService,
    JobControlService,
  ],
  exports: [GrantLeases, HoldingsService, JobsService],
})
export class CoordinationModule implements OnApplicationBootstrap, OnApplicationShutdown {
  constructor(
    private readonly leases: GrantLeases,
    metrics: PlatformMetrics,
    @Inject(SECRETS) { tokens }: Secrets,
  ) {
    tokens.revocations?.onChange((names) => leases.revoke(names));
    metrics.gauge('grant_leases', 'Leases on locks, semaphores and elections, at all platforms.', () => leases.size);
    metrics.counter(
      'grant_leases_expired_total',
      'Leases that this platform has ended because they were not renewed.',
      () => leases.expiredCount,
    );
  }

  /** Every platform ends leases that are not renewed. */
  onApplicationBootstrap(): void {
    this.leases.start();
  }

  onApplicationShutdown(): void {
    this.leases.stop();
  }
}
