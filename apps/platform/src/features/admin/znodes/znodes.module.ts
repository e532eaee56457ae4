import { Module } from '@nestjs/common';
import { apiControllers } from '../../../transport/api-controller.js';
import { ChildPages } from './child-pages.js';
import { ZnodeFeeds } from './znode-feeds.js';
import { ZnodeService } from './znode.service.js';
import { ZNODES } from './znodes.table.js';

/** The tree of znodes, for operators. */
@Module({
  controllers: apiControllers(ZNODES, ZnodeService),
  providers: [ChildPages, ZnodeFeeds, ZnodeService],
})
export class ZnodesModule {}
