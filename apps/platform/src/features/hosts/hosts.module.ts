import { Evacuations, HOSTS, Journal } from '@corral/api/internal';
import { Registry } from '@corral/registry';
import { Module } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { apiControllers } from '../../transport/api-controller.js';
import { RegistryModule } from '../registry/registry.module.js';
import { EvacuationKeeper, HostsService } from './hosts.service.js';

@Module({
  imports: [RegistryModule],
  controllers: apiControllers(HOSTS, HostsService),
  providers: [
    {
      provide: Evacuations,
      inject: [Ensemble, Journal, Registry],
      useFactory: ({ client }: Ensemble, journal: Journal, registry: Registry) =>
        new Evacuations({ client, journal }, registry),
    },
    EvacuationKeeper,
    HostsService,
  ],
})
export class HostsModule {}
