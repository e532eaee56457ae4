import { Failover } from '@corral/failover';
import { ConfigStore } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { MeshGroups, MeshReleases, MeshServices, SecretSources } from '@corral/xds';
import { Module, type OnApplicationShutdown } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { ConfigModule } from '../../features/config/config.module.js';
import { FailoverModule } from '../../features/failover/failover.module.js';
import { IdentityModule } from '../../features/identity/identity.module.js';
import { RegistryModule } from '../../features/registry/registry.module.js';
import { apiControllers } from '../../transport/api-controller.js';
import { IdentitySecrets } from './identity-secrets.js';
import { MESH_STATUS, MeshStatusService } from './mesh-status.service.js';
import { DelayedProxies, MeshService } from './mesh.service.js';
import { XdsGrpcController } from './xds.grpc-controller.js';

/** Serves the configuration of a service mesh to its proxies, over xDS. */
@Module({
  imports: [RegistryModule, ConfigModule, FailoverModule, IdentityModule],
  controllers: [XdsGrpcController, ...apiControllers(MESH_STATUS, MeshStatusService)],
  providers: [
    {
      provide: MeshServices,
      inject: [Registry, ConfigStore, Ensemble, PLATFORM_CONFIG],
      useFactory: (registry: Registry, store: ConfigStore, { clock }: Ensemble, { grpcAddress }: PlatformConfig) =>
        new MeshServices(registry, store, clock, grpcAddress),
    },
    { provide: SecretSources, useClass: IdentitySecrets },
    { provide: MeshGroups, inject: [Failover], useFactory: (failover: Failover) => new MeshGroups(failover) },
    MeshReleases,
    MeshStatusService,
    DelayedProxies,
    MeshService,
  ],
})
export class MeshModule implements OnApplicationShutdown {
  constructor(
    private readonly services: MeshServices,
    metrics: PlatformMetrics,
  ) {
    metrics.gauge('proxies_connected', 'Proxies of the mesh that are served here.', () => services.listenerCount);
  }

  onApplicationShutdown(): void {
    this.services.close();
  }
}
