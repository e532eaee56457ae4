import { Controller, Get, Header, Query, Req } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiProduces, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { schemaRef } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import type { TargetGroup } from './target-group.js';
import { TargetsQuery } from './targets.query.js';
import { PrometheusService } from './prometheus.service.js';

@Controller()
export class PrometheusController {
  constructor(private readonly service: PrometheusService) {}

  @Get('metrics')
  @ApiTags('operation')
  @Serves(PrometheusService, 'scrape')
  @ApiOperation({ operationId: 'getMetrics', summary: 'Prometheus metrics' })
  @ApiProduces('text/plain')
  @ApiOkResponse({ description: 'Prometheus text format', schema: { type: 'string' } })
  @Header('Content-Type', 'text/plain; version=0.0.4; charset=utf-8')
  scrape(@Req() { call }: HttpRequest): Promise<string> {
    return this.service.scrape(call);
  }

  /** The URL for `http_sd_configs`. */
  @Get('v1/prometheus/targets')
  @ApiTags('registry')
  @Serves(PrometheusService, 'targets')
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
