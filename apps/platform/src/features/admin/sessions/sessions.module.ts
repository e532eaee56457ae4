import { Module } from '@nestjs/common';
import { MembersModule } from '../members/members.module.js';
import { MemberClients } from './member-clients.js';
import { SessionService } from './session.service.js';
import { SessionsController } from './sessions.controller.js';
import { WatcherService } from './watcher.service.js';

/** The clients of the ensemble, for operators. */
@Module({
  imports: [MembersModule],
  controllers: [SessionsController],
  providers: [MemberClients, SessionService, WatcherService],
})
export class SessionsModule {}
