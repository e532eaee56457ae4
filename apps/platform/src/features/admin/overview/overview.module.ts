import { Module } from '@nestjs/common';
import { ConfigModule } from '../../config/config.module.js';
import { EventsModule } from '../../events/events.module.js';
import { FailoverModule } from '../../failover/failover.module.js';
import { RegistryModule } from '../../registry/registry.module.js';
import { ShardingModule } from '../../sharding/sharding.module.js';
import { ChangesService } from '../changes/changes.service.js';
import { Registrations } from '../changes/registrations.js';
import { FleetService } from './fleet.service.js';
import { OverviewController } from './overview.controller.js';
import { OverviewService } from './overview.service.js';
import { Problems } from './problems.js';

/** Recent changes, problems and search, over all features. */
@Module({
  imports: [EventsModule, ConfigModule, RegistryModule, FailoverModule, ShardingModule],
  controllers: [OverviewController],
  providers: [Registrations, ChangesService, Problems, FleetService, OverviewService],
})
export class OverviewModule {}
