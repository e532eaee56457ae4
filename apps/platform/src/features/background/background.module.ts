import { processFinder, setAsideFinder } from '@corral/api/internal';
import { SpringMirror } from '@corral/importers';
import { ConfigStore } from '@corral/live-config';
import { createGates, RolloutController, Scheduler } from '@corral/live-config/internal';
import { Registry } from '@corral/registry';
import type { Probes } from '@corral/registry/internal';
import { HealthChecker, LeaseKeeper, VanishedInstanceProber } from '@corral/serving';
import { Inject, Module } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { readCredentials } from '../../core/ensemble/read-credentials.js';
import { Host } from '../../core/host/host.js';
import { OpenConnections } from '../../core/limits/open-connections.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { SECRETS, type Secrets } from '../../core/security/secrets.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { ConfigModule } from '../config/config.module.js';
import { RegistryModule } from '../registry/registry.module.js';
import { type BackgroundTask, BackgroundTasks } from './background-tasks.js';
import { KeptZnodes } from './kept-znodes.js';
import { presentRightsOf } from './present-rights.js';
import { ProbeGuard } from './probe-guard.js';
import { Rebalancer } from './rebalancer.js';
import { Retention } from './retention.js';

/** The injection token of the host's probes, restricted to allowed addresses. */
const PROBES = Symbol('Probes');

/** Runs the background work of a platform, such as rollouts and health checks. Platforms share this work through the ensemble. */
@Module({
  imports: [RegistryModule, ConfigModule],
  providers: [
    {
      provide: RolloutController,
      inject: [Ensemble, ConfigStore, Registry, PLATFORM_CONFIG, LOG, Host, SECRETS],
      useFactory: (
        ...[{ client, isClockConfirmed }, store, registry, { gates, configRoot: root }, log, { fetch }, { keys }]: [
          Ensemble,
          ConfigStore,
          Registry,
          PlatformConfig,
          Logger,
          Host,
          Secrets,
        ]
      ) =>
        new RolloutController(client, store, {
          gates: createGates(gates, {
            store,
            fetch,
            instances: (service, signal) => registry.instances(service, { signal }),
          }),
          findProcesses: processFinder(client, registry),
          findSetAside: setAsideFinder(client, registry),
          root,
          keys,
          isClockConfirmed,
          logger: libraryLogger(log, 'rollouts'),
        }),
    },
    {
      provide: Scheduler,
      inject: [Ensemble, ConfigStore, SECRETS, LOG],
      useFactory: ({ isClockConfirmed }: Ensemble, store: ConfigStore, { tokens }: Secrets, log: Logger) =>
        new Scheduler(store, {
          rightsOf: (author, scope) => presentRightsOf(tokens, author, scope),
          isClockConfirmed,
          logger: libraryLogger(log, 'schedule'),
        }),
    },
    {
      provide: ProbeGuard,
      inject: [PLATFORM_CONFIG, Host],
      useFactory: (config: PlatformConfig, { clock }: Host) => new ProbeGuard(config, clock),
    },
    {
      provide: PROBES,
      inject: [ProbeGuard, Host],
      useFactory: (guard: ProbeGuard, { probes }: Host) => guard.guard(probes),
    },
    {
      provide: HealthChecker,
      inject: [Ensemble, Registry, PLATFORM_CONFIG, LOG, PROBES],
      useFactory: ({ client }: Ensemble, registry: Registry, config: PlatformConfig, log: Logger, probes: Probes) =>
        new HealthChecker(client, registry, {
          probes,
          logger: libraryLogger(log, 'checks'),
          intervalMs: config.checksIntervalMs,
          timeoutMs: config.checksTimeoutMs,
        }),
    },
    {
      provide: VanishedInstanceProber,
      inject: [Ensemble, Registry, PLATFORM_CONFIG, LOG, PROBES],
      useFactory: ({ client }: Ensemble, registry: Registry, config: PlatformConfig, log: Logger, probes: Probes) =>
        new VanishedInstanceProber(client, registry, {
          probes,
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
      inject: [Registry, OpenConnections, PLATFORM_CONFIG, LOG, Host],
      useFactory: (
        { membership }: Registry,
        connections: OpenConnections,
        config: PlatformConfig,
        log: Logger,
        { clock }: Host,
      ) =>
        config.rebalanceEnabled
          ? new Rebalancer(membership, connections, config.rebalanceGroup ?? config.region ?? 'default', log, clock)
          : undefined,
    },
    {
      provide: Retention,
      inject: [Ensemble, Registry, SECRETS, LOG],
      useFactory: (ensemble: Ensemble, registry: Registry, { stored }: Secrets, log: Logger) =>
        new Retention(ensemble, registry, stored, libraryLogger(log, 'retention')),
    },
    {
      provide: BackgroundTasks,
      inject: [
        ...[Ensemble, LOG, RolloutController, LeaseKeeper, HealthChecker, VanishedInstanceProber, SpringMirror],
        ...[KeptZnodes, Rebalancer, Retention, Scheduler],
      ],
      useFactory: (ensemble: Ensemble, log: Logger, ...tasks: (BackgroundTask | undefined)[]) =>
        new BackgroundTasks(
          tasks.filter((task) => task !== undefined),
          ensemble,
          log,
        ),
    },
  ],
  exports: [ProbeGuard],
})
export class BackgroundModule {
  constructor(
    metrics: PlatformMetrics,
    rollouts: RolloutController,
    scheduler: Scheduler,
    @Inject(Rebalancer) rebalancer: Rebalancer | undefined,
  ) {
    metrics.gauge(
      'releases_suspected',
      'Releases in force after which something has got worse, for an hour. Only the platform that advances rollouts counts them.',
      () => rollouts.suspects.length,
    );
    metrics.gauge(
      'scheduled_changes_failed',
      'Scheduled changes and reverts that could not be released, for a day or until they are dismissed. Only the platform that releases them counts them.',
      () => scheduler.failedCount,
    );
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
