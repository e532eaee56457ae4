import type { HeartbeatsReport } from '@corral/api';
import { Body, Controller, Post, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { HeartbeatsDto } from './dto/heartbeats.dto.js';
import { RegistryService } from './registry.service.js';

/** Renews many leases at once, for agents and sidecars. */
@ApiTags('registry')
@Controller('v1/registry/heartbeats')
export class HeartbeatsController {
  constructor(private readonly registry: RegistryService) {}

  @Post()
  @Serves(RegistryService, 'heartbeats')
  @ApiOperation({
    operationId: 'renewInstances',
    summary: 'Renew many leases; the response lists those that have expired',
  })
  @RespondsWith(200, 'HeartbeatsReport', 'How many were renewed, and which instances must register again')
  renew(@Body() { heartbeats }: HeartbeatsDto, @Req() { call }: HttpRequest): Promise<HeartbeatsReport> {
    return this.registry.heartbeats(call, heartbeats);
  }
}
