import type { GroupList } from '@corral/api';
import type { Transition } from '@corral/failover';
import { Body, Controller, Get, HttpCode, Param, Post, Query, Req, Res } from '@nestjs/common';
import { LongPollQuery } from '../../core/input/long-poll.query.js';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiNoContentResponse, ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithState,
} from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { SwitchoverDto } from './dto/switchover.dto.js';
import { FailoverService } from './failover.service.js';

const GROUP = new NamePipe('group');

/** Failover groups: how they stand, and another active on request. */
@ApiTags('failover')
@Controller('v1/failover')
export class FailoverController {
  constructor(private readonly failover: FailoverService) {}

  @Get()
  @Serves(FailoverService, 'list')
  @ApiOperation({ summary: 'List failover groups' })
  @RespondsWith(200, 'FailoverGroupList', 'Names')
  list(@Req() { call }: HttpRequest): Promise<GroupList> {
    return this.failover.list(call);
  }

  @Get(':group')
  @Serves(FailoverService, 'status')
  @ApiOperation({
    summary: 'The active, the candidates and the last transitions; with index, a long poll for the next change',
  })
  @RespondsWithState('FailoverGroup', 'The group')
  async status(
    @Param('group', GROUP) group: string,
    @Query() query: LongPollQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    call.send(await this.failover.status(call, group, call.longPoll(query)));
  }

  @Get(':group/watch')
  @Serves(FailoverService, 'watch')
  @ApiOperation({ summary: 'Server-sent events: the group now, and after every change' })
  @RespondsWithEvents({ full: 'FailoverGroup' }, 'The group, and each change while the stream is open')
  watch(
    @Param('group', GROUP) group: string,
    @Query() { index }: LongPollQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    return this.failover.watch(call, group, call.events(index));
  }

  @Post(':group/switchover')
  @HttpCode(200)
  @Serves(FailoverService, 'switchover')
  @ApiOperation({ summary: 'Switch over to a healthy standby, and wait until it is active' })
  @RespondsWith(200, 'FailoverTransition', 'What has changed')
  switchover(
    @Param('group', GROUP) group: string,
    @Body() input: SwitchoverDto,
    @Req() { call }: HttpRequest,
  ): Promise<Transition> {
    return this.failover.switchover(call, group, input);
  }

  @Post(':group/failover')
  @HttpCode(200)
  @Serves(FailoverService, 'switchover')
  @ApiOperation({ summary: 'Force a failover: without an active, to an unhealthy standby, or during quarantine' })
  @RespondsWith(200, 'FailoverTransition', 'What has changed')
  force(
    @Param('group', GROUP) group: string,
    @Body() input: SwitchoverDto,
    @Req() { call }: HttpRequest,
  ): Promise<Transition> {
    return this.failover.switchover(call, group, { ...input, force: true });
  }

  @Post(':group/pause')
  @HttpCode(204)
  @Serves(FailoverService, 'pause')
  @ApiOperation({ summary: 'Pause automatic failover' })
  @ApiNoContentResponse({ description: 'Automatic failover is paused' })
  pause(@Param('group', GROUP) group: string, @Req() { call }: HttpRequest): Promise<void> {
    return this.failover.pause(call, group);
  }

  @Post(':group/resume')
  @HttpCode(204)
  @Serves(FailoverService, 'resume')
  @ApiOperation({ summary: 'Resume automatic failover' })
  @ApiNoContentResponse({ description: 'Automatic failover is enabled' })
  resume(@Param('group', GROUP) group: string, @Req() { call }: HttpRequest): Promise<void> {
    return this.failover.resume(call, group);
  }

  @Post(':group/confirm-fenced')
  @HttpCode(204)
  @Serves(FailoverService, 'confirmFenced')
  @ApiOperation({ summary: 'Confirm that the old active is fenced' })
  @ApiNoContentResponse({ description: 'Another candidate may become active' })
  confirmFenced(@Param('group', GROUP) group: string, @Req() { call }: HttpRequest): Promise<void> {
    return this.failover.confirmFenced(call, group);
  }
}
