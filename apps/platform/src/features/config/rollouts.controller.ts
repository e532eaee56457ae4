import type { Scope, ScopeStatus } from '@corral/live-config';
import { Body, Controller, Delete, Get, HttpCode, Post, Query, Req } from '@nestjs/common';
import { ApiOperation } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiScope, SCOPE_PATH } from './api-scope.decorator.js';
import { ConfigService } from './config.service.js';
import { RemovalQuery } from './dto/removal.dto.js';
import { AbortDto, PromoteDto } from './dto/rollout.dto.js';
import { ScopeParam } from './scope.decorator.js';

/** The status of a scope, its removal, and the promotion or end of a gradual release. */
@ApiScope()
@Controller(SCOPE_PATH)
export class RolloutsController {
  constructor(private readonly config: ConfigService) {}

  @Get('status')
  @Serves(ConfigService, 'status')
  @ApiOperation({ summary: 'Get the current release and rollout status' })
  @RespondsWith(200, 'ScopeStatus', 'The status of the scope')
  status(@ScopeParam() scope: Scope, @Req() { call }: HttpRequest): Promise<ScopeStatus> {
    return this.config.status(call, scope);
  }

  @Delete()
  @Serves(ConfigService, 'remove')
  @ApiOperation({
    summary: 'Remove the configuration. Rejected while it has live subscribers; can be rolled back for 30 days',
  })
  @RespondsWith(200, 'ScopeStatus', 'The new status of the scope')
  remove(@ScopeParam() scope: Scope, @Query() query: RemovalQuery, @Req() { call }: HttpRequest): Promise<ScopeStatus> {
    return this.config.remove(call, scope, query);
  }

  @Post('rollout/promote')
  @HttpCode(200)
  @Serves(ConfigService, 'promote')
  @ApiOperation({ summary: 'Promote the rollout to its next stage, or complete it' })
  @RespondsWith(200, 'ScopeStatus', 'The new status of the scope')
  promote(@ScopeParam() scope: Scope, @Body() input: PromoteDto, @Req() { call }: HttpRequest): Promise<ScopeStatus> {
    return this.config.promote(call, scope, input);
  }

  @Post('rollout/abort')
  @HttpCode(200)
  @Serves(ConfigService, 'abort')
  @ApiOperation({ summary: 'Abort the rollout and return to the previous release' })
  @RespondsWith(200, 'ScopeStatus', 'The new status of the scope')
  abort(@ScopeParam() scope: Scope, @Body() input: AbortDto, @Req() { call }: HttpRequest): Promise<ScopeStatus> {
    return this.config.abort(call, scope, input);
  }
}
