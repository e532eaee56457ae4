import type { ApplicationList, NamespaceList, RolloutList } from '@corral/api';
import { Controller, Get, Param, Query, Req } from '@nestjs/common';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ConfigService } from './config.service.js';
import { ApplicationsQuery } from './dto/queries.dto.js';

const NAMESPACE = new NamePipe('namespace');

/** What there is: namespaces, their applications, gradual releases on their way. */
@ApiTags('config')
@Controller('v1/config')
export class NamespacesController {
  constructor(private readonly config: ConfigService) {}

  @Get('namespaces')
  @Serves(ConfigService, 'namespaces')
  @ApiOperation({ summary: 'List namespaces' })
  @RespondsWith(200, 'NamespaceList', 'Names')
  namespaces(@Req() { call }: HttpRequest): Promise<NamespaceList> {
    return this.config.namespaces(call);
  }

  @Get('namespaces/:namespace/applications')
  @Serves(ConfigService, 'applications')
  @ApiOperation({ summary: 'List the applications of a namespace' })
  @RespondsWith(200, 'ApplicationList', 'Names')
  applications(
    @Param('namespace', NAMESPACE) namespace: string,
    @Query() query: ApplicationsQuery,
    @Req() { call }: HttpRequest,
  ): Promise<ApplicationList> {
    return this.config.applications(call, namespace, query);
  }

  @Get('rollouts')
  @Serves(ConfigService, 'rollouts')
  @ApiOperation({ summary: 'List rollouts in progress' })
  @RespondsWith(200, 'RolloutList', 'The status of each rollout')
  rollouts(@Req() { call }: HttpRequest): Promise<RolloutList> {
    return this.config.rollouts(call);
  }
}
