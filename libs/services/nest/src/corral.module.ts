import { Client } from '@corral/client';
import { Failover } from '@corral/failover';
import { Registry } from '@corral/registry';
import {
  Connection,
  Coordination,
  CorralProcess,
  Discovery,
  ExclusiveJobs,
  requireOptions,
  RoleHolders,
} from '@corral/sdk/internal';
import {
  type DynamicModule,
  Inject,
  type InjectionToken,
  Module,
  type OnApplicationShutdown,
  type Provider,
  type Type,
} from '@nestjs/common';
import { DiscoveryModule } from '@nestjs/core';
import { type ServiceClientOptions, serviceClientProvider } from './clients/service-client.provider.js';
import { ConfigExplorer } from './config/config-explorer.js';
import { KeyDeclarer } from './config/declare-application.js';
import { LiveConfigService } from './config/live-config.service.js';
import { typedConfigView } from './config/typed-config-view.js';
import { declarationOf, type TypedConfig, typedConfigToken } from './config/typed-config.js';
import { connectionProviders } from './connection/connection.providers.js';
import { CorralApi } from './connection/corral-api.js';
import {
  type ApplicationOptions,
  ConfigurableModuleClass,
  type OPTIONS_TYPE,
  optionsOfApplication,
} from './corral-options.js';
import { providers } from './corral.providers.js';
import { type ActiveClientOptions, activeClientProvider } from './failover/active-client.js';
import { CorralHealthIndicator } from './health/corral.health.js';
import { CorralReadinessIndicator } from './health/corral.readiness.js';
import { ServiceHttp } from './http/service-http.js';
import { JobMethods } from './jobs/job-methods.js';
import { FirstToStopModule, GracefulShutdown } from './lifecycle/graceful-shutdown.js';
import { ProcessHealth } from './lifecycle/process-health.js';
import { SettledStart } from './lifecycle/settled-start.js';
import { SlowStart } from './lifecycle/slow-start.js';
import { NameCollisions } from './names/name-collisions.js';
import { laneClaimProviders } from './registration/early-lane-claim.js';
import { ServiceRegistrar } from './registration/service-registrar.js';
import { ShardWorkers } from './sharding/shard-workers.js';
import { FactoryAdapters, SourceAdapters } from './sources/source-adapters.js';
import { SourceLifeCycle } from './sources/source-life-cycle.js';
import { WorkSources } from './sources/work-sources.js';

/**
 * Service discovery, live configuration and leader election in a NestJS application.
 *
 * At start, the configuration is loaded before any provider that injects it is created, and the service is registered when its server
 * listens. At shutdown, it deregisters and waits for requests and jobs before the application's first hook; configuration, registry and client
 * close in `onApplicationShutdown`. NestJS handles signals only after `app.enableShutdownHooks()`.
 */
@Module({
  imports: [DiscoveryModule, FirstToStopModule],
  providers: [
    ...providers,
    ...connectionProviders,
    ...laneClaimProviders,
    ConfigExplorer,
    CorralHealthIndicator,
    CorralReadinessIndicator,
    FactoryAdapters,
    GracefulShutdown,
    NameCollisions,
    JobMethods,
    KeyDeclarer,
    ServiceHttp,
    SettledStart,
    ShardWorkers,
    SlowStart,
    SourceAdapters,
    SourceLifeCycle,
    WorkSources,
  ],
  exports: [
    Client,
    Connection,
    Coordination,
    Discovery,
    CorralApi,
    CorralProcess,
    Registry,
    Failover,
    LiveConfigService,
    ServiceHttp,
    ServiceRegistrar,
    CorralHealthIndicator,
    CorralReadinessIndicator,
    ExclusiveJobs,
    RoleHolders,
    ShardWorkers,
    WorkSources,
  ],
})
/**
 * | At startup | Result |
 * | --- | --- |
 * | The ensemble is unreachable and `config.localCopy` has a saved copy | Starts from the copy and registers later |
 * | The ensemble is unreachable and there is no copy | Fails after `config.readyTimeoutMs` (30 s) |
 * | The ensemble is unreachable and `registry.localCopy.directory` has saved instances | Clients call those instances |
 * | The current release is invalid | Starts with the newest valid earlier release, or fails if there is none |
 * | The registration is rejected, for example by an ACL | Logs the error and retries every 5 s |
 *
 * As the canary of a rollout, the application soaks only from the end of the last `onApplicationBootstrap` hook until its shutdown begins.
 * It ends as *lost*, which fails the stage, if it is closed before that hook has ended, after its HTTP server has reported an error
 * instead of listening, within 10 s of an uncaught exception, or with a `process.exitCode` other than 0.
 *
 * If a provider fails to start, Corral closes its connection. If one of your hooks or `listen()` fails, call `app.close()`.
 *
 * At shutdown, streams count as requests in progress, except server-sent events.
 *
 * @example
 * ```ts
 * import { CorralModule } from '@corral/nest';
 * import { Module } from '@nestjs/common';
 *
 * @Module({ imports: [CorralModule.forRoot('shop/pricing')] })
 * class AppModule {}
 * ```
 *
 * @example
 * ```ts
 * import { CorralModule } from '@corral/nest';
 * import { Module } from '@nestjs/common';
 *
 * @Module({
 *   imports: [
 *     CorralModule.forRoot({
 *       connect: '127.0.0.1:2181',
 *       registerService: { name: 'pricing' },
 *       config: { namespace: 'shop', application: 'pricing' },
 *     }),
 *   ],
 * })
 * class PricingModule {}
 * ```
 */
export class CorralModule extends ConfigurableModuleClass implements OnApplicationShutdown {
  constructor(
    @Inject(Connection) private readonly connection: Connection,
    @Inject(RoleHolders) private readonly holders: RoleHolders,
    @Inject(LiveConfigService) private readonly config: LiveConfigService,
    @Inject(ProcessHealth) private readonly health: ProcessHealth,
  ) {
    super();
  }

  /**
   * Connects an application, such as `shop/pricing`. It follows that configuration, and registers the service `pricing`, whose name also
   * scopes its jobs. The environment names the connection, which is the platform on this machine by default.
   * @throws InvalidInputError for a malformed name
   */
  static override forRoot(application: string, options?: ApplicationOptions): DynamicModule;
  /**
   * Has the same defaults, but follows a configuration and registers a service only if the options name them.
   * @throws InvalidOptionError without options
   */
  static override forRoot(options: typeof OPTIONS_TYPE): DynamicModule;
  static override forRoot(given: string | typeof OPTIONS_TYPE, options: ApplicationOptions = {}): DynamicModule {
    return super.forRoot(typeof given === 'string' ? optionsOfApplication(given, options) : requireOptions(given));
  }

  /** Makes configuration classes injectable. Each release is validated against them before it is applied. */
  static forFeature(declared: readonly (Type | TypedConfig)[]): DynamicModule {
    const features = declared.map((one) => declarationOf(one)).map(typedConfigProviders);
    return {
      module: CorralFeatureModule,
      providers: features.flatMap(({ providers }) => providers),
      exports: features.map(({ token }) => token),
    };
  }

  /** Provides a `ClientProxy` or a `ClientGrpc` of `@nestjs/microservices` for each service, injected by its token. The application must have that package. */
  static forClients(clients: readonly ServiceClientOptions[]): DynamicModule {
    return {
      module: CorralFeatureModule,
      providers: clients.map(serviceClientProvider),
      exports: clients.map(({ provide }) => provide),
    };
  }

  /** Provides clients that follow the active candidate of a failover group, injected by their tokens. */
  static forActive(clients: readonly ActiveClientOptions[]): DynamicModule {
    return {
      module: CorralFeatureModule,
      providers: clients.map(activeClientProvider),
      exports: clients.map(({ provide }) => provide),
    };
  }

  async onApplicationShutdown(): Promise<void> {
    this.holders.close();
    await this.config.close({ isFailure: this.health.hasFailed });
    await this.connection.close();
  }
}

/** The module of `forFeature`, `forClients` and `forActive`. */
@Module({})
class CorralFeatureModule {}

function typedConfigProviders(declared: TypedConfig): { token: InjectionToken; providers: Provider[] } {
  const token = typedConfigToken(declared);
  const providers: Provider[] = [
    // `declaredConfigs` finds this value before any provider is created, so that the first release is validated too.
    { provide: Symbol(`corral:declared ${declared.path}`), useValue: declared },
    {
      provide: token,
      inject: [LiveConfigService],
      useFactory: (config: LiveConfigService) =>
        typedConfigView(declared.type, () => config.typed(declared), {
          isNoting: () => config.startReads.isStarting,
          note: (field) => {
            const path = declared.path === '' ? field : `${declared.path}.${field}`;
            config.startReads.note(path, (snapshot) => Reflect.get(config.typed(declared, snapshot), field));
          },
        }),
    },
  ];
  return { token, providers };
}
