import type { KeyOwner } from '@corral/api';
import { Controller, Get, Param, Query, Req, Res } from '@nestjs/common';
import { FastPath } from '../../core/input/fast-path.js';
import { TextField } from '../../core/input/fields.js';
import { LongPollQuery } from '../../core/input/long-poll.query.js';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithState,
} from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { KEY_LENGTH_MAX } from './dto/limits.js';
import { ShardingService } from './sharding.service.js';

const GROUP = new NamePipe('group');

/** The key that is asked for. */
@FastPath()
export class KeyQuery {
  @TextField({ description: 'The key', min: 1, max: KEY_LENGTH_MAX, example: 'customer-4711' })
  readonly key!: string;
}

/** Who has which shard, for programs that send each message to the owner of its key. */
@ApiTags('sharding')
@Controller('v1/sharding/:group')
export class ShardOwnersController {
  constructor(private readonly sharding: ShardingService) {}

  @Get('owners')
  @Serves(ShardingService, 'owners')
  @ApiOperation({ summary: 'The owners of all shards; with index, a long poll for the next change' })
  @RespondsWithState('ShardOwners', 'The owners')
  async owners(
    @Param('group', GROUP) group: string,
    @Query() query: LongPollQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    call.send(await this.sharding.owners(call, group, call.longPoll(query)));
  }

  @Get('owners/watch')
  @Serves(ShardingService, 'watchOwners')
  @ApiOperation({ summary: 'Server-sent events: all owners, then every change' })
  @RespondsWithEvents(
    { full: 'ShardOwners', delta: 'ShardOwnerChanges' },
    'The owners, then changes for as long as the stream is open',
  )
  watch(
    @Param('group', GROUP) group: string,
    @Query() { index }: LongPollQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    return this.sharding.watchOwners(call, group, call.events(index));
  }

  @Get('owner')
  @Serves(ShardingService, 'findOwner')
  @ApiOperation({ summary: 'Get the shard and owner of a key' })
  @RespondsWith(200, 'ShardOfKey', 'The shard')
  owner(
    @Param('group', GROUP) group: string,
    @Query() { key }: KeyQuery,
    @Req() { call }: HttpRequest,
  ): Promise<KeyOwner> {
    return this.sharding.findOwner(call, group, key);
  }
}
