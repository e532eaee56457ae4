import type { CheckResults } from '@corral/api';
import { INSTANCE_NAME } from '@corral/api/internal';
import { Controller, Get, Query, Req, Res } from '@nestjs/common';
import { LongPollQuery } from '../../../core/input/long-poll.query.js';
import { PathName } from '../../../core/input/path-name.decorator.js';
import { ApiOperation, ApiParam, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithState,
} from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import { RegistryService } from '../registry.service.js';
import type { InstanceEvents } from './service-history.js';

const SERVICE = ApiParam({ name: 'service', schema: { type: 'string' }, example: 'pricing' });

/** How all services are, and how it came to that. */
@ApiTags('registry')
@Controller('v1/registry')
export class HistoryController {
  constructor(private readonly registry: RegistryService) {}

  @Get('summary')
  @Serves(RegistryService, 'summary')
  @ApiOperation({
    operationId: 'getServiceSummaries',
    summary: 'Get instance counts for all services; with index, long-poll for a change',
  })
  @RespondsWithState('ServiceSummaries', 'The services')
  async summary(@Query() query: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    call.send(await this.registry.summary(call, call.longPoll(query)));
  }

  @Get('summary/watch')
  @Serves(RegistryService, 'watchSummary')
  @ApiOperation({ operationId: 'watchServiceSummaries', summary: 'Watch instance counts (server-sent events)' })
  @RespondsWithEvents({ full: 'ServiceSummaries' }, 'All services, again after every change')
  watch(@Query() { index }: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
    return this.registry.watchSummary(call, call.events(index));
  }

  @Get('services/:service/events')
  @SERVICE
  @Serves(RegistryService, 'events')
  @ApiOperation({
    operationId: 'listInstanceEvents',
    summary: 'Get the instance history of a service, as seen by this platform',
  })
  @RespondsWith(200, 'InstanceEvents', 'The events')
  events(@PathName('service', INSTANCE_NAME) service: string, @Req() { call }: HttpRequest): Promise<InstanceEvents> {
    return this.registry.events(call, service);
  }

  @Get('services/:service/checks')
  @SERVICE
  @Serves(RegistryService, 'checks')
  @ApiOperation({ operationId: 'listCheckResults', summary: 'Get the latest health check results of a service' })
  @RespondsWith(200, 'CheckResults', 'The results')
  checks(@PathName('service', INSTANCE_NAME) service: string, @Req() { call }: HttpRequest): Promise<CheckResults> {
    return this.registry.checks(call, service);
  }
}
