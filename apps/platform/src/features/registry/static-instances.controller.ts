import type { ServiceInstance } from '@corral/registry';
import { Body, Controller, Delete, HttpCode, Param, Put, Req } from '@nestjs/common';
import { ApiNoContentResponse, ApiOperation, ApiParam, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { StaticInstanceDto } from './dto/register.dto.js';
import { InstancePipe, ServicePipe } from './registry-name.pipes.js';
import { RegistryService } from './registry.service.js';

/** Instances that send no heartbeat, such as a managed database. They are listed with all others. */
@ApiTags('registry')
@ApiParam({ name: 'service', schema: { type: 'string' }, example: 'orders-db' })
@ApiParam({ name: 'id', schema: { type: 'string' }, example: 'primary' })
@Controller('v1/registry/services/:service/static-instances/:id')
export class StaticInstancesController {
  constructor(private readonly registry: RegistryService) {}

  @Put()
  @Serves(RegistryService, 'registerStatic')
  @ApiOperation({ summary: 'Register or replace an instance that stays until it is removed' })
  @RespondsWith(200, 'Instance', 'The instance')
  register(
    @Param('service', ServicePipe) service: string,
    @Param('id', InstancePipe) id: string,
    @Body() fields: StaticInstanceDto,
    @Req() { call }: HttpRequest,
  ): Promise<ServiceInstance> {
    return this.registry.registerStatic(call, { ...fields, service, id });
  }

  @Delete()
  @HttpCode(204)
  @Serves(RegistryService, 'deregisterStatic')
  @ApiOperation({ summary: 'Remove a static instance' })
  @ApiNoContentResponse({ description: 'The instance is removed' })
  deregister(
    @Param('service', ServicePipe) service: string,
    @Param('id', InstancePipe) id: string,
    @Req() { call }: HttpRequest,
  ): Promise<void> {
    return this.registry.deregisterStatic(call, { service, id });
  }
}
