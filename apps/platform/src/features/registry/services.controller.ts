import type { ServiceList } from '@corral/api';
import { Controller, Get, Res } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { RegistryService } from './registry.service.js';

/** Which services there are. */
@ApiTags('registry')
@Controller('v1/registry/services')
export class ServicesController {
  constructor(private readonly registry: RegistryService) {}

  @Get()
  @Serves(RegistryService, 'services')
  @ApiOperation({ summary: 'List services' })
  @RespondsWith(200, 'ServiceList', 'Names')
  async list(@Res({ passthrough: true }) reply: HttpReply): Promise<ServiceList> {
    const { isStale, services } = await this.registry.services(reply.call);
    if (isStale) void reply.header('X-Corral-Stale', 'true');
    return { services };
  }
}
