import type { NamespacePlan, ReleaseResult, Scope } from '@corral/live-config';
import { Body, Controller, HttpCode, Param, Post, Req } from '@nestjs/common';
import { NamePipe, NumberPipe } from '../../core/input/name.pipes.js';
import { ApiOperation, ApiParam, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { DeliveryService } from './delivery.service.js';
import { EmergencyRollbackDto, PlanDto } from './dto/delivery.dto.js';
import { ScopeParam } from './scope.decorator.js';

@ApiTags('config')
@Controller('v1/config/namespaces/:namespace')
export class DeliveryController {
  constructor(private readonly delivery: DeliveryService) {}

  @Post('plan')
  @HttpCode(200)
  @Serves(DeliveryService, 'plan')
  @ApiOperation({ summary: 'Compare a namespace with a desired state, and validate that state; nothing is written' })
  @RespondsWith(200, 'NamespacePlan', 'The plan, with the errors of each scope')
  plan(
    @Param('namespace', new NamePipe('namespace')) namespace: string,
    @Body() input: PlanDto,
    @Req() { call }: HttpRequest,
  ): Promise<NamespacePlan> {
    return this.delivery.plan(call, namespace, input);
  }

  @Post('applications/:application/releases/:release/emergency-rollback')
  @Serves(DeliveryService, 'emergencyRollback')
  @ApiParam({ name: 'namespace', schema: { type: 'string' }, example: 'shop' })
  @ApiParam({ name: 'application', schema: { type: 'string' }, example: 'pricing' })
  @ApiOperation({ summary: 'Roll back at once, without the approval or strategy that the namespace requires' })
  @RespondsWith(201, 'ReleaseResult', 'The new release')
  emergencyRollback(
    @ScopeParam() scope: Scope,
    @Param('release', new NumberPipe('release')) release: number,
    @Body() input: EmergencyRollbackDto,
    @Req() { call }: HttpRequest,
  ): Promise<ReleaseResult> {
    return this.delivery.emergencyRollback(call, scope, release, input);
  }
}
