import type { ReleaseList } from '@corral/api';
import type { AcknowledgementReport, PreflightReport, ReleaseInfo, ReleaseResult, Scope } from '@corral/live-config';
import type { ReleaseDiff } from '@corral/live-config/internal';
import { Body, Controller, Get, HttpCode, Param, Post, Query, Req } from '@nestjs/common';
import { NumberPipe } from '../../core/input/name.pipes.js';
import { ApiOperation } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiScope, SCOPE_PATH } from './api-scope.decorator.js';
import { ConfigService } from './config.service.js';
import { PreflightDto } from './dto/preflight.dto.js';
import { CheckReleaseDto, PublishDto } from './dto/publish.dto.js';
import { DiffQuery, HistoryQuery } from './dto/queries.dto.js';
import { RollbackDto } from './dto/rollback.dto.js';
import { ScopeParam } from './scope.decorator.js';

/** Releases: making them, looking at them, going back to one. */
@ApiScope()
@Controller(SCOPE_PATH)
export class ReleasesController {
  constructor(private readonly config: ConfigService) {}

  @Post('releases')
  @Serves(ConfigService, 'publish')
  @ApiOperation({
    summary: 'Publish a release atomically; with wait, respond when subscribers have applied it',
  })
  @RespondsWith(201, 'ReleaseResult', 'The release, and with wait its acknowledgements')
  publish(@ScopeParam() scope: Scope, @Body() input: PublishDto, @Req() { call }: HttpRequest): Promise<ReleaseResult> {
    return this.config.publish(call, scope, input);
  }

  @Post('check')
  @HttpCode(200)
  @Serves(ConfigService, 'check')
  @ApiOperation({ summary: 'Validate a release without publishing it; 422 lists the violations' })
  @RespondsWith(200, 'Release', 'The release as it would be')
  check(
    @ScopeParam() scope: Scope,
    @Body() input: CheckReleaseDto,
    @Req() { call }: HttpRequest,
  ): Promise<ReleaseInfo> {
    return this.config.check(call, scope, input);
  }

  @Post('preflight')
  @HttpCode(200)
  @Serves(ConfigService, 'preflight')
  @ApiOperation({ summary: 'Validate a release, and ask running instances whether they would accept it' })
  @RespondsWith(200, 'PreflightReport', 'The answers; no instance has applied anything')
  preflight(
    @ScopeParam() scope: Scope,
    @Body() input: PreflightDto,
    @Req() { call }: HttpRequest,
  ): Promise<PreflightReport> {
    return this.config.preflight(call, scope, input);
  }

  @Get('releases')
  @Serves(ConfigService, 'history')
  @ApiOperation({ summary: 'List releases, newest first' })
  @RespondsWith(200, 'ReleaseList', 'Releases without contents')
  history(
    @ScopeParam() scope: Scope,
    @Query() query: HistoryQuery,
    @Req() { call }: HttpRequest,
  ): Promise<ReleaseList> {
    return this.config.history(call, scope, query);
  }

  @Get('releases/:release')
  @Serves(ConfigService, 'release')
  @ApiOperation({ summary: 'Get a release' })
  @RespondsWith(200, 'Release', 'The release')
  release(
    @ScopeParam() scope: Scope,
    @Param('release', new NumberPipe('release')) release: number,
    @Req() { call }: HttpRequest,
  ): Promise<ReleaseInfo> {
    return this.config.release(call, scope, release);
  }

  @Get('releases/:release/acknowledgement')
  @Serves(ConfigService, 'acknowledgement')
  @ApiOperation({ summary: 'Get the acknowledgements of a release' })
  @RespondsWith(200, 'AcknowledgementReport', 'Counts and names')
  acknowledgement(
    @ScopeParam() scope: Scope,
    @Param('release', new NumberPipe('release')) release: number,
    @Req() { call }: HttpRequest,
  ): Promise<AcknowledgementReport> {
    return this.config.acknowledgement(call, scope, release);
  }

  @Post('releases/:release/rollback')
  @HttpCode(201)
  @Serves(ConfigService, 'rollback')
  @ApiOperation({ summary: 'Roll back to an earlier release; schemas are kept by default' })
  @RespondsWith(201, 'ReleaseResult', 'The new release')
  rollback(
    @ScopeParam() scope: Scope,
    @Param('release', new NumberPipe('release')) release: number,
    @Body() input: RollbackDto,
    @Req() { call }: HttpRequest,
  ): Promise<ReleaseResult> {
    return this.config.rollback(call, scope, release, input);
  }

  @Get('diff')
  @Serves(ConfigService, 'diff')
  @ApiOperation({ summary: 'Compare two releases' })
  @RespondsWith(200, 'ReleaseDiff', 'By document')
  diff(@ScopeParam() scope: Scope, @Query() query: DiffQuery, @Req() { call }: HttpRequest): Promise<ReleaseDiff> {
    return this.config.diff(call, scope, query);
  }
}
