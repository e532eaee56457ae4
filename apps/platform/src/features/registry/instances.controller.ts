import { CallerReportDto, INSTANCE_NAME } from '@corral/api/internal';
import { Body, Controller, Get, HttpCode, Put, Query, Req, Res } from '@nestjs/common';
import { PathName } from '../../core/input/path-name.decorator.js';
import { ApiOperation, ApiParam, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWithEvents, RespondsWithState } from '../../transport/http/openapi/response.decorators.js';
import { answerOf, sendState } from '../../transport/http/send-state.js';
import { Serves } from '../../transport/serves.decorator.js';
import { filterOfQuery } from './dto/filter-fields.js';
import { InstancesQuery, ServiceWatchQuery } from './dto/instances.query.js';
import { filteredListBytes, isFiltered } from './instance-list.js';
import { RegistryService } from './registry.service.js';

const Service = PathName('service', INSTANCE_NAME);

/** The instances of a service: now, and as they come and go. All of it is answered from memory, which one watch keeps up to date. */
@ApiTags('registry')
@ApiParam({ name: 'service', schema: { type: 'string' }, example: 'pricing' })
@Controller('v1/registry/services/:service')
export class InstancesController {
  constructor(private readonly registry: RegistryService) {}

  @Get('instances')
  @Serves(RegistryService, 'instances')
  @ApiOperation({
    operationId: 'listInstances',
    summary: 'List the instances of a service; with index, long-poll for a change',
  })
  @RespondsWithState('InstanceList', 'Instances')
  async list(@Service service: string, @Query() query: InstancesQuery, @Res() reply: HttpReply): Promise<void> {
    const filter = filterOfQuery(query);
    const { feed, isConnected } = await this.registry.instances(
      reply.call,
      service,
      reply.call.longPoll(query),
      query.index,
      isFiltered(filter) ? filter : undefined,
    );
    const state = feed.state!;
    const answer = isFiltered(filter)
      ? { revision: state.revision, body: filteredListBytes(service, state, filter) }
      : answerOf(feed.full!);
    sendState(reply, answer, isConnected && !state.stale);
  }

  @Get('instances/:id')
  @Serves(RegistryService, 'instance')
  @ApiOperation({ operationId: 'getInstance', summary: 'Get an instance' })
  @RespondsWithState('Instance', 'The instance')
  async one(
    @Service service: string,
    @PathName('id', INSTANCE_NAME) id: string,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    call.send(await this.registry.instance(call, { service, id }));
  }

  @Put('callers/:id')
  @HttpCode(204)
  @Serves(RegistryService, 'reportCaller')
  @ApiOperation({
    operationId: 'reportCaller',
    summary: 'Confirm what the reader of a stream has applied',
    description:
      'The stream names its reader in the header Corral-Caller, as a query string with id, name, host, incarnation, service and kind (stream, proxy, template or observer). Drains wait for a reader that gives an id, and ignore an observer. Any platform takes the report, with the token of the stream.',
  })
  reportCaller(
    @Service service: string,
    @PathName('id', INSTANCE_NAME) id: string,
    @Body() report: CallerReportDto,
    @Req() { call }: HttpRequest,
  ): void {
    this.registry.reportCaller(call, service, id, report);
  }

  @Get('watch')
  @Serves(RegistryService, 'watch')
  @ApiOperation({
    operationId: 'watchInstances',
    summary: 'Server-sent events: all instances (event: full), then every change (event: delta)',
  })
  @RespondsWithEvents(
    { full: 'InstanceList', delta: 'InstanceChanges' },
    'All instances, then every change for as long as the stream is open',
  )
  watch(@Service service: string, @Query() query: ServiceWatchQuery, @Res() { call }: HttpReply): Promise<void> {
    return this.registry.watch(
      call,
      service,
      call.events(query.index),
      filterOfQuery(query),
      call.lastSeen ?? query.index,
    );
  }
}
