import { HostClock } from '@corral/timing';
import { type BeforeApplicationShutdown, type DynamicModule, Module } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { Server } from 'node:http';
import type { Logger } from 'pino';
import { CoreModule } from './core/core.module.js';
import type { Host } from './core/host/host.js';
import type { PlatformConfig } from './core/settings/load-platform-configuration.js';
import { AdminModule } from './features/admin/admin.module.js';
import { BackgroundModule } from './features/background/background.module.js';
import { ConfigModule } from './features/config/config.module.js';
import { CoordinationModule } from './features/coordination/coordination.module.js';
import { EventsModule } from './features/events/events.module.js';
import { FailoverModule } from './features/failover/failover.module.js';
import { HostsModule } from './features/hosts/hosts.module.js';
import { IdentityModule } from './features/identity/identity.module.js';
import { LinkModule } from './features/link/link.module.js';
import { NamesModule } from './features/names/names.module.js';
import { ProcessesModule } from './features/processes/processes.module.js';
import { RegistryModule } from './features/registry/registry.module.js';
import { ShardingModule } from './features/sharding/sharding.module.js';
import { StopsModule } from './features/stops/stops.module.js';
import { TokensModule } from './features/tokens/tokens.module.js';
import { WebhooksModule } from './features/webhooks/webhooks.module.js';
import { PrometheusModule } from './protocols/prometheus/prometheus.module.js';
import { MeshModule } from './protocols/xds/mesh.module.js';
import { GrpcModule } from './transport/grpc/grpc.module.js';
import { HttpModule } from './transport/http/http.module.js';

/** How long requests under way may take once the platform stops. */
const DRAIN_MS_MAX = 3_000;

/**
 * The composition root. A stop goes through the modules in this order: streams end and requests are drained, background tasks hand leases and
 * rollouts over, feeds close, and the connection to the ensemble closes last.
 */
@Module({})
export class PlatformModule implements BeforeApplicationShutdown {
  constructor(
    private readonly adapterHost: HttpAdapterHost,
    private readonly clock: HostClock,
  ) {}

  /** `optional` lists the modules that are loaded only if their settings enable them. */
  static forRoot(config: PlatformConfig, log: Logger, host: Host, optional: DynamicModule[] = []): DynamicModule {
    return {
      module: PlatformModule,
      imports: [
        CoreModule.forRoot(config, log, host),
        HttpModule,
        GrpcModule,
        ConfigModule,
        RegistryModule,
        ProcessesModule,
        LinkModule,
        NamesModule,
        CoordinationModule,
        FailoverModule,
        ShardingModule,
        StopsModule,
        HostsModule,
        IdentityModule,
        AdminModule,
        TokensModule,
        EventsModule,
        PrometheusModule,
        MeshModule,
        ...optional,
        BackgroundModule,
        WebhooksModule,
      ],
    };
  }

  /** Limits the time for draining requests, because Nest closes the HTTP server next and waits for its connections. */
  beforeApplicationShutdown(): void {
    const server = this.adapterHost.httpAdapter.getHttpServer() as Server;
    this.clock.background.setTimeout(() => server.closeAllConnections(), DRAIN_MS_MAX);
  }
}
