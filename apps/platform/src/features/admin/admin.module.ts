import { Module } from '@nestjs/common';
import { AdminController } from './admin.controller.js';
import { AdminService } from './admin.service.js';
import { MembersModule } from './members/members.module.js';
import { OverviewModule } from './overview/overview.module.js';
import { SessionsModule } from './sessions/sessions.module.js';
import { ZnodesModule } from './znodes/znodes.module.js';

/** What operators need beside the features: health, members, sessions, znodes and recent changes. */
@Module({
  imports: [MembersModule, OverviewModule, ZnodesModule, SessionsModule],
  controllers: [AdminController],
  providers: [AdminService],
})
export class AdminModule {}
