import type { LeaseView } from '@corral/api';
import { DrainDto, INSTANCE_NAME, RegisterDto, UpdateInstanceDto } from '@corral/api/internal';
import type { Lease } from '@corral/registry';
import type { RegistrationRef } from '@corral/registry/internal';
import { Body, Controller, Delete, Patch, Post, Put, Req, Res } from '@nestjs/common';
import { PathName } from '../../core/input/path-name.decorator.js';
import { ApiOperation, ApiParam, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith, RespondsWithNothing } from '../../transport/http/openapi/response.decorators.js';
import { sendJson } from '../../transport/http/send-state.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiRegistration, Registration, registrationOf } from './registration.decorator.js';
import { RegistryService } from './registry.service.js';

/** Instances that live by heartbeats, for services that speak nothing but HTTP. */
@ApiTags('registry')
@ApiParam({ name: 'service', schema: { type: 'string' }, example: 'pricing' })
@Controller('v1/registry/services/:service/instances')
export class LeasesController {
  constructor(private readonly registry: RegistryService) {}

  @Post()
  @Serves(RegistryService, 'register')
  @ApiOperation({ operationId: 'registerInstance', summary: 'Register an instance with a lease' })
  @RespondsWith(201, 'LeasedInstance', 'The instance and its lease')
  async register(
    @PathName('service', INSTANCE_NAME) service: string,
    @Body() input: RegisterDto,
    @Res() reply: HttpReply,
  ): Promise<LeaseView> {
    return sendJson(reply, viewOf(await this.registry.register(reply.call, service, input)));
  }

  @Put(':id/heartbeat')
  @Serves(RegistryService, 'heartbeat')
  @ApiRegistration()
  @ApiOperation({ operationId: 'renewInstance', summary: 'Renew the lease; on 404, register again' })
  @RespondsWith(200, 'LeasedInstance', 'The instance and its lease')
  heartbeat(@Req() request: HttpRequest, @Res() reply: HttpReply): LeaseView | Promise<LeaseView> {
    // Not `@Registration()`: Nest would pass it through the pipes, which takes several promises.
    const lease = this.registry.heartbeat(request.call, registrationOf(request));
    if (lease instanceof Promise) return lease.then((renewed) => sendJson(reply, viewOf(renewed)));
    return sendJson(reply, viewOf(lease));
  }

  @Patch(':id')
  @Serves(RegistryService, 'update')
  @ApiRegistration()
  @ApiOperation({ operationId: 'updateInstance', summary: 'Change an instance in place: status, weight, metadata, …' })
  @RespondsWith(200, 'LeasedInstance', 'The instance and its lease')
  async update(
    @Registration() registration: RegistrationRef,
    @Body() patch: UpdateInstanceDto,
    @Req() { call }: HttpRequest,
  ): Promise<LeaseView> {
    return viewOf(await this.registry.update(call, registration, patch));
  }

  @Post(':id/drain')
  @Serves(RegistryService, 'drain')
  @ApiRegistration()
  @ApiOperation({ operationId: 'drainInstance', summary: 'Drain an instance and deregister it after the grace period' })
  @RespondsWith(200, 'LeasedInstance', 'The instance and its lease')
  async drain(
    @Registration() registration: RegistrationRef,
    @Body() input: DrainDto,
    @Req() { call }: HttpRequest,
  ): Promise<LeaseView> {
    return viewOf(await this.registry.drain(call, registration, input));
  }

  @Delete(':id')
  @Serves(RegistryService, 'leave')
  @ApiRegistration()
  @ApiOperation({ operationId: 'deregisterInstance', summary: 'Deregister an instance immediately' })
  @RespondsWithNothing('The instance is deregistered')
  leave(@Registration() registration: RegistrationRef, @Req() { call }: HttpRequest): Promise<void> {
    return this.registry.leave(call, registration);
  }
}

function viewOf({ instance, leaseId, ttlMs }: Lease): LeaseView {
  return { instance, lease: { leaseId, ttlMs, heartbeatEveryMs: Math.floor(ttlMs / 3) } };
}
