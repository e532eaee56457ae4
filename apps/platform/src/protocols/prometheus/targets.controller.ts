import { Controller, Get, Query, Req } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { schemaRef } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import type { TargetGroup } from './target-group.js';
import { TargetsQuery } from './targets.query.js';
import { TargetsService } from './targets.service.js';

/** The URL for `http_sd_configs`. */
@ApiTags('registry')
@Controller('v1/prometheus/targets')
export class TargetsController {
  constructor(private readonly service: TargetsService) {}

  @Get()
  @Serves(TargetsService, 'targets')
  @ApiOperation({
    operationId: 'listPrometheusTargets',
    summary: "List instances for Prometheus's HTTP service discovery",
  })
  @ApiOkResponse({
    description: 'One group for each instance',
    schema: { type: 'array', items: schemaRef('PrometheusTargetGroup') },
  })
  targets(@Query() query: TargetsQuery, @Req() { call }: HttpRequest): Promise<readonly TargetGroup[]> {
    return this.service.targets(call, query);
  }
}
