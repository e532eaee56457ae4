import type { WorkerLease } from '@corral/api';
import { ZNODE_NAME } from '@corral/api/internal';
import { Body, Controller, Delete, Get, Post, Put, Query, Req, Res } from '@nestjs/common';
import { LongPollQuery } from '../../core/input/long-poll.query.js';
import { PathName } from '../../core/input/path-name.decorator.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithNothing,
} from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { JoinDto, ReportDto } from './dto/worker.dto.js';
import type { AssignmentWait } from './shard-workers.js';
import { ShardingService } from './sharding.service.js';

const Group = PathName('group', ZNODE_NAME);

/** The lease must be renewed before its time is over, also by a worker that waits. */
const WAITS_PER_TTL = 3;

/** Workers in any language: they join, report what they have, and are told what to have. */
@ApiTags('sharding')
@Controller('v1/sharding/:group/workers')
export class ShardWorkersController {
  constructor(private readonly sharding: ShardingService) {}

  @Post()
  @Serves(ShardingService, 'join')
  @ApiOperation({ operationId: 'joinShardGroup', summary: 'Join the group as a worker' })
  @RespondsWith(201, 'ShardWorkerLease', 'The caller is a worker; shards come with the answers to its reports')
  join(@Group group: string, @Body() input: JoinDto, @Req() { call }: HttpRequest): Promise<WorkerLease> {
    return this.sharding.join(call, group, input);
  }

  @Put(':leaseId/report')
  @Serves(ShardingService, 'report')
  @ApiOperation({
    operationId: 'reportShards',
    summary: 'Report held shards and get the assignment; on 404, stop all shards',
  })
  @RespondsWith(200, 'ShardWorkerLease', 'The lease is renewed')
  report(
    @Group group: string,
    @PathName('leaseId') leaseId: string,
    @Body() { waitMs = 0, ...report }: ReportDto,
    @Req() { call }: HttpRequest,
  ): Promise<WorkerLease> {
    const wait: AssignmentWait = (feed, index, ttlMs) =>
      call.longPoll({ index, wait: Math.min(waitMs, ttlMs / WAITS_PER_TTL) })!(feed);
    return this.sharding.report(call, group, leaseId, report, waitMs === 0 ? undefined : wait);
  }

  @Get(':leaseId/watch')
  @Serves(ShardingService, 'watchAssignment')
  @ApiOperation({
    operationId: 'watchShardAssignment',
    summary: 'Server-sent events: the assignment, now and after every change. The worker must keep reporting',
  })
  @RespondsWithEvents({ full: 'ShardAssignment' }, 'The assignment, and each change while the stream is open')
  watch(
    @Group group: string,
    @PathName('leaseId') leaseId: string,
    @Query() { index }: LongPollQuery,
    @Res() { call }: HttpReply,
  ): Promise<void> {
    return this.sharding.watchAssignment(call, group, leaseId, call.events(index));
  }

  @Delete(':leaseId')
  @Serves(ShardingService, 'leave')
  @ApiOperation({ operationId: 'leaveShardGroup', summary: 'Leave the group after stopping all shards (idempotent)' })
  @RespondsWithNothing('The caller is not a worker')
  leave(@Group group: string, @PathName('leaseId') leaseId: string, @Req() { call }: HttpRequest): Promise<void> {
    return this.sharding.leave(call, group, leaseId);
  }
}
