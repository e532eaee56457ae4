import type { HeldLease, HoldingKind, NameList } from '@corral/api';
import { AcquireDto, AcquirePermitDto, pluralOf, ZNODE_NAME } from '@corral/api/internal';
import { Body, Controller, Delete, Get, Post, Put, Query, Req, Res, type Type } from '@nestjs/common';
import { LongPollQuery } from '../../core/input/long-poll.query.js';
import { PathName } from '../../core/input/path-name.decorator.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithNothing,
  RespondsWithState,
} from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { CoordinationService } from './coordination.service.js';

const Name = PathName('name', ZNODE_NAME);

/** The routes of locks, semaphores or elections. */
export function holdingControllers(kind: HoldingKind): Type[] {
  const noun = kind[0]!.toUpperCase() + kind.slice(1);
  return [holdersController(kind, noun), leasesController(kind, noun)];
}

function holdersController(kind: HoldingKind, noun: string): Type {
  @ApiTags(pluralOf(kind))
  @Controller(`v1/${pluralOf(kind)}`)
  class HoldersController {
    constructor(private readonly coordination: CoordinationService) {}

    @Get()
    @Serves(CoordinationService, 'list')
    @ApiOperation({ operationId: `list${noun}s`, summary: 'List those in use' })
    @RespondsWith(200, 'NameList', 'Names')
    list(@Req() { call }: HttpRequest): Promise<NameList> {
      return this.coordination.list(call, kind);
    }

    @Get(':name')
    @Serves(CoordinationService, 'holders')
    @ApiOperation({
      operationId: `get${noun}Holders`,
      summary: 'Get holders and waiters; with index, long-poll for a change',
    })
    @RespondsWithState('HoldersState', 'Holders')
    async state(@Name name: string, @Query() query: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
      call.send(await this.coordination.holders(call, { kind, name }, call.longPoll(query)));
    }

    @Get(':name/watch')
    @Serves(CoordinationService, 'watch')
    @ApiOperation({
      operationId: `watch${noun}Holders`,
      summary: 'Server-sent events: who holds it and who waits, now and after every change',
    })
    @RespondsWithEvents({ full: 'HoldersState' }, 'The state, and each change while the stream is open')
    watch(@Name name: string, @Query() { index }: LongPollQuery, @Res() { call }: HttpReply): Promise<void> {
      return this.coordination.watch(call, { kind, name }, call.events(index));
    }
  }
  return HoldersController;
}

function leasesController(kind: HoldingKind, noun: string): Type {
  @ApiTags(pluralOf(kind))
  @Controller(`v1/${pluralOf(kind)}`)
  class LeasesController {
    constructor(private readonly coordination: CoordinationService) {}

    @Put(':name/leases/:leaseId/heartbeat')
    @Serves(CoordinationService, 'renew')
    @ApiOperation({ operationId: `renew${noun}Lease`, summary: 'Renew the lease; on 404, stop the work' })
    @RespondsWith(200, 'HeldLease', 'The caller still holds it')
    renew(@Name name: string, @PathName('leaseId') leaseId: string, @Req() { call }: HttpRequest): Promise<HeldLease> {
      return this.coordination.renew(call, { kind, name }, leaseId);
    }

    @Delete(':name/leases/:leaseId')
    @Serves(CoordinationService, 'release')
    @ApiOperation({ operationId: `release${noun}Lease`, summary: 'Release the lease (idempotent)' })
    @RespondsWithNothing('The caller does not hold it')
    release(@Name name: string, @PathName('leaseId') leaseId: string, @Req() { call }: HttpRequest): Promise<void> {
      return this.coordination.release(call, { kind, name }, leaseId);
    }

    @Post(':name/leases')
    @Serves(CoordinationService, 'acquire')
    @ApiOperation({ operationId: `acquire${noun}Lease`, summary: 'Acquire it with a lease; with waitMs, wait for it' })
    @RespondsWith(201, 'HeldLease', 'The caller holds it')
    acquire(@Name name: string, @Body() input: AcquireDto, @Req() { call }: HttpRequest): Promise<HeldLease> {
      return this.coordination.acquire(call, { kind, name }, input);
    }
  }
  // The pipe and the OpenAPI document take the class of the body from here.
  const types = [String, AcquirePermitDto, Object];
  if (kind === 'semaphore') Reflect.defineMetadata('design:paramtypes', types, LeasesController.prototype, 'acquire');
  return LeasesController;
}
