import { ZNODE_NAME } from '@corral/api/internal';
import { Controller, Get, Query, Res } from '@nestjs/common';
import { LongPollQuery } from '../../core/input/long-poll.query.js';
import { PathName } from '../../core/input/path-name.decorator.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply } from '../../transport/http/exchange.js';
import { RespondsWithEvents, RespondsWithState } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ShardingService } from './sharding.service.js';

const Group = PathName('group', ZNODE_NAME);

/** Who has which shard, for programs that send each message to the owner of its key. */
@ApiTags('sharding')
@Controller('v1/sharding/:group')
export class ShardOwnersController {
  constructor(private readonly sharding: ShardingService) {}

  @Get('owners')
  @Serves(ShardingService, 'owners')
  @ApiOperation({
    operationId: 'getShardOwners',
    summary: 'Get the owners of all shards; with index, long-poll for a change',
  })
  @RespondsWithState('ShardOwners', 'The owners')
  async owners(@Group group: string, @Query() query: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    call.send(await this.sharding.owners(call, group, call.longPoll(query)));
  }

  @Get('owners/watch')
  @Serves(ShardingService, 'watchOwners')
  @ApiOperation({ operationId: 'watchShardOwners', summary: 'Server-sent events: all owners, then every change' })
  @RespondsWithEvents(
    { full: 'ShardOwners', delta: 'ShardOwnerChanges' },
    'The owners, then changes for as long as the stream is open',
  )
  watch(@Group group: string, @Query() { index }: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    return this.sharding.watchOwners(call, group, call.events(index));
  }
}
