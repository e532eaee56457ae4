import { Module } from '@nestjs/common';
import { apiControllers } from '../../transport/api-controller.js';
import { RegistryModule } from '../registry/registry.module.js';
import { AdminController } from './admin.controller.js';
import { AdminService, CALLER } from './admin.service.js';
import { BackupMetrics } from './backup-metrics.js';
import { EnsembleAccess } from './ensemble-access.js';
import { FleetMetrics } from './fleet-metrics.js';
import { MembersModule } from './members/members.module.js';
import { OverviewModule } from './overview/overview.module.js';
import { SessionsModule } from './sessions/sessions.module.js';
import { ZnodesModule } from './znodes/znodes.module.js';

/** Serves operators with health checks, members, sessions, znodes and recent changes. */
@Module({
  imports: [MembersModule, OverviewModule, ZnodesModule, SessionsModule, RegistryModule],
  controllers: [AdminController, ...apiControllers(CALLER, AdminService)],
  providers: [AdminService, BackupMetrics, EnsembleAccess, FleetMetrics],
})
export class AdminModule {}
