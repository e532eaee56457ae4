import { LINK } from '@corral/api/internal';
import { Module } from '@nestjs/common';
import { apiControllers } from '../../transport/api-controller.js';
import { HttpModule } from '../../transport/http/http.module.js';
import { ConfigModule } from '../config/config.module.js';
import { CoordinationModule } from '../coordination/coordination.module.js';
import { FailoverModule } from '../failover/failover.module.js';
import { NamesModule } from '../names/names.module.js';
import { RegistryModule } from '../registry/registry.module.js';
import { ShardingModule } from '../sharding/sharding.module.js';
import { BytesInFlight } from './bytes-in-flight.js';
import { FollowKinds } from './follow-kinds.js';
import { LinkSockets } from './link-sockets.js';
import { LinkService } from './link.service.js';
import { RepeatedMessages } from './repeated-messages.js';
import { ResumeQueue } from './resume-queue.js';
import { SharedFollows } from './shared-follows.js';

@Module({
  imports: [ConfigModule, CoordinationModule, FailoverModule, HttpModule, NamesModule, RegistryModule, ShardingModule],
  controllers: apiControllers(LINK, LinkService),
  providers: [BytesInFlight, FollowKinds, LinkService, LinkSockets, RepeatedMessages, ResumeQueue, SharedFollows],
})
export class LinkModule {}
