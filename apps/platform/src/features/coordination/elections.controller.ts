import type { HeldLease } from '@corral/api';
import { Body, Controller, Param, Post, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { CoordinationService } from './coordination.service.js';
import { AcquireDto } from './dto/acquire.dto.js';
import { ELECTIONS } from './holdable.js';
import { HoldingController, NAME } from './holding.controller.js';

/** Elections: one candidate leads, and the next one when it resigns or is not heard of. */
@ApiTags('elections')
@Controller('v1/elections')
export class ElectionsController extends HoldingController {
  protected readonly kind = ELECTIONS;

  @Post(':name/leases')
  @Serves(CoordinationService, 'acquire')
  @ApiOperation({ summary: 'Campaign for leadership with a lease; with waitMs, wait for it' })
  @RespondsWith(201, 'HeldLease', 'The caller leads')
  campaign(
    @Param('name', NAME) name: string,
    @Body() input: AcquireDto,
    @Req() { call }: HttpRequest,
  ): Promise<HeldLease> {
    return this.coordination.acquire(call, this.holdable(name), input);
  }
}
