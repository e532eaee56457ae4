import { Controller, Get, Header, Req } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiProduces, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { Serves } from '../../transport/table-controller.js';
import { PROMETHEUS, PrometheusService } from './prometheus.service.js';

/** These routes are handwritten because Prometheus expects its own text format, at a path outside of `/v1`. */
@Controller()
export class PrometheusController {
  constructor(private readonly service: PrometheusService) {}

  @Get('metrics')
  @ApiTags('operation')
  @Serves(PROMETHEUS, 'scrape')
  @ApiOperation({ operationId: 'getMetrics', summary: 'Prometheus metrics' })
  @ApiProduces('text/plain')
  @ApiOkResponse({ description: 'Prometheus text format', schema: { type: 'string' } })
  @Header('Content-Type', 'text/plain; version=0.0.4; charset=utf-8')
  scrape(@Req() { call }: HttpRequest): Promise<string> {
    return this.service.run(call, 'scrape', {});
  }

  @Get('metrics/member')
  @ApiTags('operation')
  @Serves(PROMETHEUS, 'scrapeMember')
  @ApiOperation({ operationId: 'getMemberMetrics', summary: 'Prometheus metrics of the member in the same process' })
  @ApiProduces('text/plain')
  @ApiOkResponse({ description: 'Prometheus text format', schema: { type: 'string' } })
  @Header('Content-Type', 'text/plain; version=0.0.4; charset=utf-8')
  scrapeMember(@Req() { call }: HttpRequest): Promise<string> {
    return this.service.run(call, 'scrapeMember', {});
  }
}
