import { ZNODE_NAME } from '@corral/api/internal';
import { Controller, Get, Query, Res } from '@nestjs/common';
import { LongPollQuery } from '../../core/input/long-poll.query.js';
import { PathName } from '../../core/input/path-name.decorator.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply } from '../../transport/http/exchange.js';
import { RespondsWithEvents, RespondsWithState } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { FailoverService } from './failover.service.js';

const Group = PathName('group', ZNODE_NAME);

/** The state of failover groups, from memory. */
@ApiTags('failover')
@Controller('v1/failover')
export class FailoverController {
  constructor(private readonly failover: FailoverService) {}

  @Get(':group')
  @Serves(FailoverService, 'status')
  @ApiOperation({
    operationId: 'getFailoverGroup',
    summary: 'Get the active, the candidates and recent transitions; with index, long-poll for a change',
  })
  @RespondsWithState('FailoverGroup', 'The group')
  async status(@Group group: string, @Query() query: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    call.send(await this.failover.status(call, group, call.longPoll(query)));
  }

  @Get(':group/watch')
  @Serves(FailoverService, 'watch')
  @ApiOperation({
    operationId: 'watchFailoverGroup',
    summary: 'Server-sent events: the group now, and after every change',
  })
  @RespondsWithEvents({ full: 'FailoverGroup' }, 'The group, and each change while the stream is open')
  watch(@Group group: string, @Query() { index }: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    return this.failover.watch(call, group, call.events(index));
  }
}
