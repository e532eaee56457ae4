import type { SubscriberList } from '@corral/api';
import type { Scope } from '@corral/live-config';
import { Body, Controller, Get, HttpCode, Param, Post, Req } from '@nestjs/common';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiNoContentResponse, ApiOperation, ApiParam } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiScope, SCOPE_PATH } from './api-scope.decorator.js';
import { ConfigService } from './config.service.js';
import { AcknowledgementDto } from './dto/acknowledgement.dto.js';
import { ScopeParam, targetOfScope } from './scope.decorator.js';

/** The subscribers of an application, and acknowledgements over HTTP. */
@ApiScope()
@Controller(`${SCOPE_PATH}/subscribers`)
export class SubscribersController {
  constructor(private readonly config: ConfigService) {}

  @Get()
  @Serves(ConfigService, 'subscribers')
  @ApiOperation({ summary: 'List live subscribers and their releases' })
  @RespondsWith(200, 'SubscriberList', 'Subscribers')
  list(@ScopeParam() scope: Scope, @Req() { call }: HttpRequest): Promise<SubscriberList> {
    return this.config.subscribers(call, scope);
  }

  @Post(':instance/acknowledgement')
  @HttpCode(204)
  @Serves(ConfigService, 'acknowledge')
  @ApiOperation({
    summary: 'Acknowledge or reject a release, as an instance that watches or polls with acknowledge',
  })
  @ApiParam({ name: 'instance', schema: { type: 'string' }, example: 'pricing-1' })
  @ApiNoContentResponse({ description: 'Recorded; publishers that wait for the release are told' })
  acknowledge(
    @ScopeParam() scope: Scope,
    @Param('instance', new NamePipe('instance')) instance: string,
    @Body() input: AcknowledgementDto,
    @Req() { call }: HttpRequest,
  ): Promise<void> {
    return this.config.acknowledge(call, targetOfScope(scope), instance, input);
  }
}
