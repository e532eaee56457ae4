import { canaryFinder, CONFIG } from '@corral/api/internal';
import { ConfigStore } from '@corral/live-config';
import { gateNames, trafficTargetValidators } from '@corral/live-config/internal';
import { Registry } from '@corral/registry';
import { SessionlessSubscribers } from '@corral/serving';
import { Module, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { RequestQueue } from '../../core/limits/request-queue.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { SECRETS, type Secrets } from '../../core/security/secrets.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { apiControllers } from '../../transport/api-controller.js';
import { RegistryModule } from '../registry/registry.module.js';
import { ConfigService } from './config.service.js';
import { ReleasesGrpcController } from './releases.grpc-controller.js';
import { ROLLOUT_PROGRESS, RolloutProgressService } from './rollout-progress.service.js';
import { ScopeSummaries } from './scope-summaries.js';
import { SPRING, SpringService } from './spring/spring.service.js';
import { StoredDocuments } from './stored-documents.js';
import { ConfigFeeds } from './subscriptions/config-feeds.js';
import { SubscriptionsGrpcController } from './subscriptions/subscriptions.grpc-controller.js';
import { SubscriptionsService } from './subscriptions/subscriptions.service.js';
import { SUBSCRIPTIONS } from './subscriptions/subscriptions.table.js';

const inject = [Ensemble, PLATFORM_CONFIG, LOG, SECRETS];

/** Returns the options that the classes of live-config have in common. */
function optionsOf({ configRoot: root }: PlatformConfig, log: Logger, { keys }: Secrets) {
  return { root, keys, logger: libraryLogger(log, 'config') };
}

/** Live configuration: its operations, and the providers that other features share with it. */
@Module({
  imports: [RegistryModule],
  controllers: [
    ...apiControllers(CONFIG, ConfigService),
    ...apiControllers(SUBSCRIPTIONS, SubscriptionsService),
    ...apiControllers(ROLLOUT_PROGRESS, RolloutProgressService),
    ...apiControllers(SPRING, SpringService),
    ReleasesGrpcController,
    SubscriptionsGrpcController,
  ],
  providers: [
    ScopeSummaries,
    {
      provide: ConfigStore,
      inject: [Registry, ...inject],
      useFactory: (registry: Registry, { client }: Ensemble, ...from: Parameters<typeof optionsOf>) =>
        new ConfigStore(client, {
          ...optionsOf(...from),
          findProcesses: canaryFinder(client, registry),
          gates: gateNames(from[0].gates),
          applicationValidators: trafficTargetValidators(registry),
        }),
    },
    {
      provide: SessionlessSubscribers,
      inject: [Registry, RequestQueue, ...inject],
      useFactory: (
        { membership }: Registry,
        queue: RequestQueue,
        { client }: Ensemble,
        ...from: Parameters<typeof optionsOf>
      ) => new SessionlessSubscribers(client, { ...optionsOf(...from), membership, isBehind: () => queue.isBusy }),
    },
    {
      provide: ConfigFeeds,
      inject,
      useFactory: (ensemble: Ensemble, ...from: Parameters<typeof optionsOf>) =>
        new ConfigFeeds(ensemble, optionsOf(...from), from[0].streamsMax),
    },
    ConfigService,
    RolloutProgressService,
    SpringService,
    StoredDocuments,
    SubscriptionsService,
  ],
  exports: [ScopeSummaries, ConfigStore, SessionlessSubscribers, ConfigFeeds, SubscriptionsService],
})
export class ConfigModule implements OnApplicationShutdown {
  constructor(
    private readonly feeds: ConfigFeeds,
    private readonly hosted: SessionlessSubscribers,
    metrics: PlatformMetrics,
  ) {
    metrics.gauge('configurations_watched', 'Configurations that are kept up to date here.', () => feeds.size);
    metrics.gauge(
      'configurations_damaged',
      'Configurations watched here of which a znode was deleted or overwritten; their last state is shown.',
      () => feeds.damagedCount,
    );
  }

  onApplicationShutdown(): void {
    this.feeds.close();
    this.hosted.close();
  }
}
