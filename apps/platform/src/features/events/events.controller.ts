import { EVENTS, invalidField, WatchEventsDto } from '@corral/api/internal';
import { Controller, Get, Query, Res } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import { GrpcCall } from '../../transport/grpc/grpc-call.js';
import { Message } from '../../transport/grpc/message.decorator.js';
import type { HttpReply } from '../../transport/http/exchange.js';
import { RespondsWithEvents } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import type * as proto from './dto/events.proto-types.js';
import { EventsService } from './events.service.js';
import { START } from './page-feed.js';

/** The fields of `Page` are those of the JSON. */
const pageOf = ({ text }: FeedEvent): proto.Page => JSON.parse(text) as proto.Page;

/** The timeline as a stream. */
@ApiTags('events')
@Controller('v1/events')
export class EventsController {
  constructor(private readonly events: EventsService) {}

  @Get('watch')
  @Serves(EventsService, 'watch')
  @ApiOperation({ operationId: 'watchEvents', summary: 'Server-sent events: the timeline from a cursor, or from now' })
  @RespondsWithEvents({ page: 'EventPage' }, 'A first page, which may be empty, and then pages of new events')
  watch(@Query() query: WatchEventsDto, @Res() { call }: HttpReply): Promise<void> {
    const { lastSeen } = call;
    if (lastSeen !== undefined && !/^\d{1,15}$/u.test(lastSeen))
      throw invalidField('Last-Event-ID', 'must be the cursor of a page');
    const cursor = lastSeen === undefined ? query.cursor : Number(lastSeen);
    return this.events.watch(call, { ...query, cursor }, call.events(START));
  }

  @GrpcMethod(EVENTS.grpcService, 'Watch')
  @Serves(EventsService, 'watch')
  watchMessages(@Message() query: WatchEventsDto, @Ctx() call: GrpcCall): Promise<void> {
    return this.events.watch(call, query, call.messages(START, pageOf));
  }
}
