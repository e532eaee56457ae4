import type { HeldLease, NameList } from '@corral/api';
import { Delete, Get, HttpCode, Injectable, Param, Put, Query, Req, Res } from '@nestjs/common';
import { LongPollQuery } from '../../core/input/long-poll.query.js';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiNoContentResponse, ApiOperation } from '../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithState,
} from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { CoordinationService } from './coordination.service.js';
import { Holdable, type HoldingKind } from './holdable.js';

export const NAME = new NamePipe('name');
const LEASE = new NamePipe('leaseId');

/** What locks, semaphores and elections have in common: who holds them, and leases by which a caller does. */
@Injectable()
export abstract class HoldingController {
  protected abstract readonly kind: HoldingKind;

  constructor(protected readonly coordination: CoordinationService) {}

  @Get()
  @Serves(CoordinationService, 'list')
  @ApiOperation({ summary: 'List those in use' })
  @RespondsWith(200, 'NameList', 'Names')
  list(@Req() { call }: HttpRequest): Promise<NameList> {
    return this.coordination.list(call, this.kind);
  }

  @Get(':name')
  @Serves(CoordinationService, 'holders')
  @ApiOperation({ summary: 'Get holders and waiters; with index, long-poll for a change' })
  @RespondsWithState('HoldersState', 'Holders')
  async state(
    @Param('name', NAME) name: string,
    @Query() query: LongPollQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    call.send(await this.coordination.holders(call, this.holdable(name), call.longPoll(query)));
  }

  @Get(':name/watch')
  @Serves(CoordinationService, 'watch')
  @ApiOperation({ summary: 'Server-sent events: who holds it and who waits, now and after every change' })
  @RespondsWithEvents({ full: 'HoldersState' }, 'The state, and each change while the stream is open')
  watch(
    @Param('name', NAME) name: string,
    @Query() { index }: LongPollQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    return this.coordination.watch(call, this.holdable(name), call.events(index));
  }

  @Put(':name/leases/:leaseId/heartbeat')
  @Serves(CoordinationService, 'renew')
  @ApiOperation({ summary: 'Renew the lease; on 404, stop the work' })
  @RespondsWith(200, 'HeldLease', 'The caller still holds it')
  renew(
    @Param('name', NAME) name: string,
    @Param('leaseId', LEASE) leaseId: string,
    @Req() { call }: HttpRequest,
  ): Promise<HeldLease> {
    return this.coordination.renew(call, this.holdable(name), leaseId);
  }

  @Delete(':name/leases/:leaseId')
  @HttpCode(204)
  @Serves(CoordinationService, 'release')
  @ApiOperation({ summary: 'Release the lease (idempotent)' })
  @ApiNoContentResponse({ description: 'The caller does not hold it' })
  release(
    @Param('name', NAME) name: string,
    @Param('leaseId', LEASE) leaseId: string,
    @Req() { call }: HttpRequest,
  ): Promise<void> {
    return this.coordination.release(call, this.holdable(name), leaseId);
  }

  protected holdable(name: string): Holdable {
    return new Holdable(this.kind, name);
  }
}
