import type { HeldLease } from '@corral/api';
import { Body, Controller, Param, Post, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { CoordinationService } from './coordination.service.js';
import { AcquireDto } from './dto/acquire.dto.js';
import { LOCKS } from './holdable.js';
import { HoldingController, NAME } from './holding.controller.js';

/** Locks: one process at a time holds each. */
@ApiTags('locks')
@Controller('v1/locks')
export class LocksController extends HoldingController {
  protected readonly kind = LOCKS;

  @Post(':name/leases')
  @Serves(CoordinationService, 'acquire')
  @ApiOperation({ summary: 'Acquire the lock with a lease; with waitMs, wait for it' })
  @RespondsWith(201, 'HeldLease', 'The caller holds the lock')
  acquire(
    @Param('name', NAME) name: string,
    @Body() input: AcquireDto,
    @Req() { call }: HttpRequest,
  ): Promise<HeldLease> {
    return this.coordination.acquire(call, this.holdable(name), input);
  }
}
