import { Controller, Get, Query, Req, Res } from '@nestjs/common';
import { LongPollQuery } from '../../../core/input/long-poll.query.js';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithState,
} from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { EnsembleSeries } from '../responses.js';
import { MembersService } from './members.service.js';

/** The members of the ensemble, whichever server they run. */
@ApiTags('ensemble')
@Controller('v1/ensemble')
export class MembersController {
  constructor(private readonly members: MembersService) {}

  @Get()
  @Serves(MembersService, 'state')
  @ApiOperation({
    operationId: 'getMembers',
    summary: 'Get the status of the members; with index, long-poll for a change',
  })
  @RespondsWithState('Ensemble', 'The ensemble')
  async state(@Query() query: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    call.send(await this.members.state(call, call.longPoll(query)));
  }

  @Get('watch')
  @Serves(MembersService, 'watch')
  @ApiOperation({
    operationId: 'watchMembers',
    summary: 'Server-sent events: the members now, and whenever a figure changes',
  })
  @RespondsWithEvents({ full: 'Ensemble' }, 'The ensemble, and each change while the stream is open')
  watch(@Query() { index }: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    return this.members.watch(call, call.events(index));
  }

  @Get('series')
  @Serves(MembersService, 'series')
  @ApiOperation({ operationId: 'getMemberSeries', summary: 'Requests per second and latency of the last 15 minutes' })
  @RespondsWith(200, 'EnsembleSeries', 'The time series')
  series(@Req() { call }: HttpRequest): Promise<EnsembleSeries> {
    return this.members.series(call);
  }
}
