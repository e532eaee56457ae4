import { INSTANCES, LEASES, REGISTRY, TRAFFIC } from '@corral/api/internal';
import { ownHostName } from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { CheckReports, LeaseKeeper } from '@corral/serving';
import { Inject, Module, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { RequestQueue } from '../../core/limits/request-queue.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { SECRETS, type Secrets } from '../../core/security/secrets.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { PLATFORM_BUILD } from '../../core/version.js';
import { apiControllers } from '../../transport/api-controller.js';
import { AwaitedServices } from './awaited-services.js';
import { PlatformCallers } from './callers/platform-callers.js';
import { EvacuatedHosts } from './evacuated-hosts.js';
import { HealthRecords } from './history/health-records.js';
import { HISTORY, HistoryService } from './history/history.service.js';
import { ServiceHistories } from './history/service-histories.js';
import { SummaryFeeds } from './history/summary-feeds.js';
import { InstanceLeases } from './instance-leases.js';
import { InstancesService } from './instances.service.js';
import { RegistryFeeds } from './registry-feeds.js';
import { RegistryGrpcController } from './registry.grpc-controller.js';
import { RegistryService } from './registry.service.js';
import { TrafficReports } from './traffic/traffic-reports.js';
import { TrafficService } from './traffic/traffic.service.js';

/** How long the keeper of leases may take to stop. */
const STOP_MS_MAX = 1_000;

type KeeperDependencies = [Ensemble, Registry, Logger, RequestQueue, Secrets, EvacuatedHosts];

/** The registry: its operations, and the providers that other features share with it. */
@Module({
  controllers: [
    ...apiControllers(HISTORY, HistoryService),
    ...apiControllers(REGISTRY, RegistryService),
    ...apiControllers(INSTANCES, InstancesService),
    ...apiControllers(LEASES, InstanceLeases),
    ...apiControllers(TRAFFIC, TrafficService),
    RegistryGrpcController,
  ],
  providers: [
    {
      provide: Registry,
      inject: [Ensemble, PLATFORM_CONFIG, LOG],
      useFactory: ({ client }: Ensemble, config: PlatformConfig, log: Logger) => {
        const { httpPort, memberHome, region, registryRoot, registryPayload } = config;
        const registry = new Registry(client, {
          root: registryRoot,
          payload: registryPayload,
          region,
          logger: libraryLogger(log, 'registry'),
        });
        const name = `${ownHostName()}:${httpPort}`;
        registry.membership.description = {
          name,
          version: PLATFORM_BUILD,
          home: memberHome && `${name}:${memberHome}`,
        };
        registry.assumeOutage();
        return registry;
      },
    },
    {
      provide: LeaseKeeper,
      inject: [Ensemble, Registry, LOG, RequestQueue, SECRETS, EvacuatedHosts],
      useFactory: (...[{ client }, registry, log, queue, { tokens }, hosts]: KeeperDependencies) =>
        new LeaseKeeper(client, registry, {
          logger: libraryLogger(log, 'registry'),
          isAccepting: () => queue.isBusy,
          revocations: tokens.revocations,
          isEvacuated: hosts.drains,
        }),
    },
    {
      provide: CheckReports,
      inject: [Ensemble, Registry, LOG, RequestQueue],
      useFactory: ({ client }: Ensemble, registry: Registry, log: Logger, queue: RequestQueue) =>
        new CheckReports(client, registry, libraryLogger(log, 'checks'), () => queue.isBusy),
    },
    AwaitedServices,
    PlatformCallers,
    EvacuatedHosts,
    HealthRecords,
    HistoryService,
    InstanceLeases,
    InstancesService,
    RegistryFeeds,
    RegistryService,
    ServiceHistories,
    SummaryFeeds,
    TrafficReports,
    TrafficService,
  ],
  exports: [
    AwaitedServices,
    InstancesService,
    EvacuatedHosts,
    PlatformCallers,
    CheckReports,
    InstanceLeases,
    RegistryService,
    ServiceHistories,
    Registry,
    LeaseKeeper,
    RegistryFeeds,
    TrafficReports,
  ],
})
export class RegistryModule implements OnApplicationShutdown {
  @Inject(CheckReports) private readonly reports!: CheckReports;

  constructor(
    private readonly registry: Registry,
    private readonly ensemble: Ensemble,
    private readonly leases: LeaseKeeper,
    private readonly feeds: RegistryFeeds,
    metrics: PlatformMetrics,
  ) {
    metrics.gauge('services_watched', 'Services whose instances are kept up to date here.', () => feeds.size);
  }

  async onApplicationShutdown(): Promise<void> {
    this.feeds.close();
    this.reports.close();
    // If the platform runs workers, they have stopped the keeper already. The wait is limited, because without the ensemble `stop` waits
    // for a start that never completes.
    await this.ensemble.within(this.leases.stop(), STOP_MS_MAX).catch(() => undefined);
    await this.registry.close();
  }
}
