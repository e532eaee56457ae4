import { ConfigStore } from '@corral/live-config';
import { createGates, RolloutController, SpringMirror } from '@corral/live-config/internal';
import { Registry } from '@corral/registry';
import { HealthChecker, LeaseKeeper, networkProbes, VanishedInstanceProber } from '@corral/registry/internal';
import { Inject, Module } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { readCredentials } from '../../core/ensemble/read-credentials.js';
import { OpenConnections } from '../../core/limits/open-connections.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { ConfigModule } from '../config/config.module.js';
import { RegistryModule } from '../registry/registry.module.js';
import { KeptZnodes } from './kept-znodes.js';
import { ProbeGuard } from './probe-guard.js';
import { Rebalancer } from './rebalancer.js';
import { type Worker, Workers } from './workers.js';

/** What a platform does without being asked: platforms share this work among themselves through the ensemble. */
@Module({
  imports: [RegistryModule, ConfigModule],
  providers: [
    {
      provide: RolloutController,
      inject: [Ensemble, ConfigStore, Registry, PLATFORM_CONFIG, LOG],
      useFactory: (
        { client }: Ensemble,
        store: ConfigStore,
        registry: Registry,
        { gates, configRoot: root }: PlatformConfig,
        log: Logger,
      ) =>
        new RolloutController(client, store, {
          gates: createGates(gates, { store, instances: (service, signal) => registry.instances(service, { signal }) }),
          root,
          logger: libraryLogger(log, 'rollouts'),
        }),
    },
    {
      provide: ProbeGuard,
      inject: [PLATFORM_CONFIG],
      useFactory: (config: PlatformConfig) => new ProbeGuard(config),
    },
    {
      provide: HealthChecker,
      inject: [Ensemble, Registry, PLATFORM_CONFIG, LOG, ProbeGuard],
      useFactory: ({ client }: Ensemble, registry: Registry, config: PlatformConfig, log: Logger, guard: ProbeGuard) =>
        new HealthChecker(client, registry, {
          probes: guard.guard(networkProbes),
          logger: libraryLogger(log, 'checks'),
          intervalMs: config.checksIntervalMs,
          timeoutMs: config.checksTimeoutMs,
        }),
    },
    {
      provide: VanishedInstanceProber,
      inject: [Ensemble, Registry, PLATFORM_CONFIG, LOG, ProbeGuard],
      useFactory: ({ client }: Ensemble, registry: Registry, config: PlatformConfig, log: Logger, guard: ProbeGuard) =>
        new VanishedInstanceProber(client, registry, {
          probes: guard.guard(networkProbes),
          logger: libraryLogger(log, 'checks'),
          intervalMs: config.preservationIntervalMs,
          timeoutMs: config.preservationTimeoutMs,
          failures: config.preservationFailures,
        }),
    },
    {
      provide: SpringMirror,
      inject: [Ensemble, ConfigStore, PLATFORM_CONFIG, LOG],
      useFactory: ({ client }: Ensemble, store: ConfigStore, config: PlatformConfig, log: Logger) =>
        config.springNamespace === undefined
          ? undefined
          : new SpringMirror(client, store, {
              namespace: config.springNamespace,
              root: config.springRoot,
              configRoot: config.configRoot,
              decrypt: config.springDecrypt,
              logger: libraryLogger(log, 'spring'),
            }),
    },
    {
      provide: KeptZnodes,
      inject: [Ensemble, PLATFORM_CONFIG, LOG],
      useFactory: ({ client }: Ensemble, config: PlatformConfig, log: Logger) =>
        readCredentials(config).length === 0 ? undefined : new KeptZnodes(client, libraryLogger(log, 'acls')),
    },
    {
      provide: Rebalancer,
      inject: [Registry, OpenConnections, PLATFORM_CONFIG, LOG],
      useFactory: ({ membership }: Registry, connections: OpenConnections, config: PlatformConfig, log: Logger) =>
        config.rebalanceEnabled
          ? new Rebalancer(membership, connections, config.rebalanceGroup ?? config.region ?? 'default', log)
          : undefined,
    },
    {
      provide: Workers,
      inject: [
        ...[Ensemble, LOG, RolloutController, LeaseKeeper, HealthChecker, VanishedInstanceProber, SpringMirror],
        ...[KeptZnodes, Rebalancer],
      ],
      useFactory: (ensemble: Ensemble, log: Logger, ...workers: (Worker | undefined)[]) =>
        new Workers(
          workers.filter((worker) => worker !== undefined),
          ensemble,
          log,
        ),
    },
  ],
  exports: [ProbeGuard],
})
export class WorkersModule {
  constructor(
    metrics: PlatformMetrics,
    rollouts: RolloutController,
    @Inject(Rebalancer) rebalancer: Rebalancer | undefined,
  ) {
    metrics.counter(
      'connections_moved_total',
      'Connections that were asked to move to another platform.',
      () => rebalancer?.movedCount ?? 0,
    );
    metrics.counter(
      'config_znodes_repaired_total',
      'Deleted or overwritten znodes of the configuration that this platform has rebuilt.',
      () => rollouts.repairedCount,
    );
  }
}
