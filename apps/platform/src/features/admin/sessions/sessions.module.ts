import { Module } from '@nestjs/common';
import { apiControllers } from '../../../transport/api-controller.js';
import { MembersModule } from '../members/members.module.js';
import { MemberClients } from './member-clients.js';
import { SESSIONS, SessionService } from './session.service.js';
import { WATCHERS, WatcherService } from './watcher.service.js';

/** Shows operators the sessions and watches of the ensemble's clients. */
@Module({
  imports: [MembersModule],
  controllers: [...apiControllers(SESSIONS, SessionService), ...apiControllers(WATCHERS, WatcherService)],
  providers: [MemberClients, SessionService, WatcherService],
})
export class SessionsModule {}
