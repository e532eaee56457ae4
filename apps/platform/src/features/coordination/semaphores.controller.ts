import type { HeldLease } from '@corral/api';
import { Body, Controller, HttpCode, Param, Post, Put, Req } from '@nestjs/common';
import { ApiNoContentResponse, ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { CoordinationService } from './coordination.service.js';
import { AcquirePermitDto, PermitsDto } from './dto/acquire.dto.js';
import { SEMAPHORES } from './holdable.js';
import { HoldingController, NAME } from './holding.controller.js';

/** Semaphores: as many processes hold one as it has permits. */
@ApiTags('semaphores')
@Controller('v1/semaphores')
export class SemaphoresController extends HoldingController {
  protected readonly kind = SEMAPHORES;

  @Post(':name/leases')
  @Serves(CoordinationService, 'acquire')
  @ApiOperation({ summary: 'Acquire a permit with a lease; with waitMs, wait for one' })
  @RespondsWith(201, 'HeldLease', 'The caller holds a permit')
  acquire(
    @Param('name', NAME) name: string,
    @Body() input: AcquirePermitDto,
    @Req() { call }: HttpRequest,
  ): Promise<HeldLease> {
    return this.coordination.acquire(call, this.holdable(name), input);
  }

  @Put(':name/permits')
  @HttpCode(204)
  @Serves(CoordinationService, 'resize')
  @ApiOperation({ summary: 'Change how many processes may hold a permit at once; those that hold one keep it' })
  @ApiNoContentResponse({ description: 'The new limit applies while the semaphore is in use' })
  resize(
    @Param('name', NAME) name: string,
    @Body() { permits }: PermitsDto,
    @Req() { call }: HttpRequest,
  ): Promise<void> {
    return this.coordination.resize(call, this.holdable(name), permits);
  }
}
