import { ConfigStore } from '@corral/live-config';
import { gateNames, SessionlessSubscribers, trafficTargetValidators } from '@corral/live-config/internal';
import { Registry } from '@corral/registry';
import { Module, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { SECRETS, type Secrets } from '../../core/security/secrets.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { RegistryModule } from '../registry/registry.module.js';
import { ConfigFeeds } from './config-feeds.js';
import { ConfigGrpcController } from './config.grpc-controller.js';
import { ConfigService } from './config.service.js';
import { DeliveryController } from './delivery.controller.js';
import { DeliveryService } from './delivery.service.js';
import { DocumentsController } from './documents.controller.js';
import { DocumentsService } from './documents.service.js';
import { EffectiveController } from './effective.controller.js';
import { NamespacesController } from './namespaces.controller.js';
import { PolicyController } from './policy.controller.js';
import { PolicyService } from './policy.service.js';
import { ReleasesController } from './releases.controller.js';
import { RolloutsController } from './rollouts.controller.js';
import { SchemasController } from './schemas.controller.js';
import { SecretsController } from './secrets.controller.js';
import { SecretsService } from './secrets.service.js';
import { SpringLayout } from './spring-layout.js';
import { SpringController } from './spring.controller.js';
import { SubscribersController } from './subscribers.controller.js';
import { ScopeSummaries } from './scope-summaries.js';

const inject = [Ensemble, PLATFORM_CONFIG, LOG, SECRETS];

/** What the classes of live-config are made with. */
function optionsOf({ configRoot: root }: PlatformConfig, log: Logger, { keys }: Secrets) {
  return { root, keys, logger: libraryLogger(log, 'config') };
}

/** Live configuration: its operations, and the providers that other features share with it. */
@Module({
  imports: [RegistryModule],
  controllers: [
    NamespacesController,
    DocumentsController,
    ReleasesController,
    RolloutsController,
    PolicyController,
    DeliveryController,
    SchemasController,
    SecretsController,
    SubscribersController,
    SpringController,
    EffectiveController,
    ConfigGrpcController,
  ],
  providers: [
    ScopeSummaries,
    {
      provide: ConfigStore,
      inject: [Registry, ...inject],
      useFactory: (registry: Registry, { client }: Ensemble, ...from: Parameters<typeof optionsOf>) =>
        new ConfigStore(client, {
          ...optionsOf(...from),
          gates: gateNames(from[0].gates),
          applicationValidators: trafficTargetValidators(registry),
        }),
    },
    {
      provide: SessionlessSubscribers,
      inject,
      useFactory: ({ client }: Ensemble, ...from: Parameters<typeof optionsOf>) =>
        new SessionlessSubscribers(client, optionsOf(...from)),
    },
    {
      provide: ConfigFeeds,
      inject,
      useFactory: (ensemble: Ensemble, ...from: Parameters<typeof optionsOf>) =>
        new ConfigFeeds(ensemble, optionsOf(...from), from[0].streamsMax),
    },
    SpringLayout,
    ConfigService,
    DeliveryService,
    DocumentsService,
    PolicyService,
    SecretsService,
  ],
  exports: [ScopeSummaries, ConfigStore, SessionlessSubscribers, ConfigFeeds],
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
