import type { StopAnswer } from '@corral/api';
import { DurationField, INSTANCE_NAME } from '@corral/api/internal';
import { Controller, Post, Query, Req } from '@nestjs/common';
import { PathName } from '../../core/input/path-name.decorator.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { StopsService } from './stops.service.js';

class MayStopQuery {
  @DurationField({
    description: 'How long to wait for approval: 500ms, 30s or milliseconds. Default: no wait',
    optional: true,
    example: '25s',
    max: 300_000,
  })
  readonly wait?: number;
}

/** Whether an instance may stop, for preStop hooks. */
@ApiTags('registry')
@Controller('v1')
export class StopsController {
  constructor(private readonly stops: StopsService) {}

  @Post('registry/services/:service/instances/:id/may-stop')
  @Serves(StopsService, 'mayInstanceStop')
  @ApiOperation({ operationId: 'mayStopInstance', summary: 'Request approval to stop an instance' })
  @RespondsWith(200, 'StopAnswer', 'It may stop')
  askForInstance(
    @PathName('service', INSTANCE_NAME) service: string,
    @PathName('id', INSTANCE_NAME) id: string,
    @Query() { wait = 0 }: MayStopQuery,
    @Req() { call }: HttpRequest,
  ): Promise<StopAnswer> {
    return this.stops.mayInstanceStop(call, service, id, wait);
  }

  @Post('sharding/:group/workers/:id/may-stop')
  @Serves(StopsService, 'mayWorkerStop')
  @ApiTags('sharding')
  @ApiOperation({ operationId: 'mayStopWorker', summary: 'Request approval to stop a shard worker' })
  @RespondsWith(200, 'StopAnswer', 'It may stop')
  askForWorker(
    @PathName('group') group: string,
    @PathName('id') id: string,
    @Query() { wait = 0 }: MayStopQuery,
    @Req() { call }: HttpRequest,
  ): Promise<StopAnswer> {
    return this.stops.mayWorkerStop(call, group, id, wait);
  }
}
