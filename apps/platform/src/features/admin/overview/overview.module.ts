import { Module } from '@nestjs/common';
import { apiControllers } from '../../../transport/api-controller.js';
import { ConfigModule } from '../../config/config.module.js';
import { EventsModule } from '../../events/events.module.js';
import { FailoverModule } from '../../failover/failover.module.js';
import { RegistryModule } from '../../registry/registry.module.js';
import { ShardingModule } from '../../sharding/sharding.module.js';
import { CHANGES, ChangesService } from '../changes/changes.service.js';
import { Registrations } from '../changes/registrations.js';
import { FLEET, FleetService } from './fleet.service.js';
import { OVERVIEW, OverviewService } from './overview.service.js';
import { Problems } from './problems.js';

/** Recent changes, problems and search, over all features. */
@Module({
  imports: [EventsModule, ConfigModule, RegistryModule, FailoverModule, ShardingModule],
  controllers: [
    ...apiControllers(CHANGES, ChangesService),
    ...apiControllers(OVERVIEW, OverviewService),
    ...apiControllers(FLEET, FleetService),
  ],
  providers: [Registrations, ChangesService, Problems, FleetService, OverviewService],
  exports: [FleetService],
})
export class OverviewModule {}
