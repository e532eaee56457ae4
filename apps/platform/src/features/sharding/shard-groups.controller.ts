import type { CreatedGroup, PlanView, ShardGroupList } from '@corral/api';
import type { GroupStatus } from '@corral/sharding';
import { Body, Controller, Delete, Get, HttpCode, Param, Post, Put, Req, StreamableFile } from '@nestjs/common';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiNoContentResponse, ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApplyDto, ChangeGroupDto, MoveDto } from './dto/change-group.dto.js';
import { CreateGroupDto } from './dto/create-group.dto.js';
import { ShardingService } from './sharding.service.js';

const GROUP = new NamePipe('group');

/** Groups of shards, for operators. */
@ApiTags('sharding')
@Controller('v1/sharding')
export class ShardGroupsController {
  constructor(private readonly sharding: ShardingService) {}

  @Get()
  @Serves(ShardingService, 'list')
  @ApiOperation({ summary: 'List shard groups' })
  @RespondsWith(200, 'ShardGroupList', 'Names')
  list(@Req() { call }: HttpRequest): Promise<ShardGroupList> {
    return this.sharding.list(call);
  }

  @Get(':group')
  @Serves(ShardingService, 'status')
  @ApiOperation({ summary: 'The definition, the workers with their problems, and the shards that are not served' })
  @RespondsWith(200, 'ShardGroup', 'The group')
  status(@Param('group', GROUP) group: string, @Req() { call }: HttpRequest): Promise<GroupStatus> {
    return this.sharding.status(call, group).then(asJson);
  }

  @Put(':group')
  @Serves(ShardingService, 'create')
  @ApiOperation({ summary: 'Create a group; an existing group is unchanged' })
  @RespondsWith(200, 'CreatedShardGroup', 'The group exists')
  create(
    @Param('group', GROUP) group: string,
    @Body() input: CreateGroupDto,
    @Req() { call }: HttpRequest,
  ): Promise<CreatedGroup> {
    return this.sharding.create(call, group, input);
  }

  @Delete(':group')
  @HttpCode(204)
  @Serves(ShardingService, 'delete')
  @ApiOperation({ summary: 'Delete a group that has no workers' })
  @ApiNoContentResponse({ description: 'The group is deleted' })
  delete(@Param('group', GROUP) group: string, @Req() { call }: HttpRequest): Promise<void> {
    return this.sharding.delete(call, group);
  }

  @Post(':group/plan')
  @HttpCode(200)
  @Serves(ShardingService, 'plan')
  @ApiOperation({ summary: 'Preview a change: its moves and the resulting loads' })
  @RespondsWith(200, 'ShardPlan', 'The plan')
  plan(
    @Param('group', GROUP) group: string,
    @Body() change: ChangeGroupDto,
    @Req() { call }: HttpRequest,
  ): Promise<PlanView> {
    return this.sharding.plan(call, group, change).then(asJson);
  }

  @Post(':group/apply')
  @HttpCode(200)
  @Serves(ShardingService, 'apply')
  @ApiOperation({
    summary: 'Apply a change; with a hash, only if the plan is still current',
  })
  @RespondsWith(200, 'ShardPlan', 'What it does. Shards move from now on, a few at a time')
  apply(
    @Param('group', GROUP) group: string,
    @Body() change: ApplyDto,
    @Req() { call }: HttpRequest,
  ): Promise<PlanView> {
    return this.sharding.apply(call, group, change).then(asJson);
  }

  @Post(':group/move')
  @HttpCode(204)
  @Serves(ShardingService, 'move')
  @ApiOperation({ summary: 'Move a shard once; answers when it is assigned to the worker' })
  @ApiNoContentResponse({ description: 'The shard is assigned to the worker' })
  move(@Param('group', GROUP) group: string, @Body() input: MoveDto, @Req() { call }: HttpRequest): Promise<void> {
    return this.sharding.move(call, group, input);
  }
}

/** JSON that a thread has encoded is sent as it is; callers get a `T` either way. */
function asJson<T>(answer: T | Buffer): T {
  return Buffer.isBuffer(answer)
    ? (new StreamableFile(answer, { type: 'application/json; charset=utf-8' }) as T)
    : answer;
}
