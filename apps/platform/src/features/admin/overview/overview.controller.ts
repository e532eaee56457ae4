import { Controller, Get, Query, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../../transport/http/exchange.js';
import { RespondsWith } from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import { ChangesService } from '../changes/changes.service.js';
import { ChangesQuery } from '../changes/dto/changes.query.js';
import type {
  ApplicationSummaries,
  ChangeList,
  DepartureList,
  HostList,
  ProblemList,
  SearchMatches,
} from '../responses.js';
import { SearchQuery } from './dto/search.query.js';
import { FleetService } from './fleet.service.js';
import { OverviewService } from './overview.service.js';

@ApiTags('operation')
@Controller('v1')
export class OverviewController {
  constructor(
    private readonly overview: OverviewService,
    private readonly changes: ChangesService,
    private readonly fleet: FleetService,
  ) {}

  @Get('changes')
  @Serves(ChangesService, 'list')
  @ApiOperation({
    operationId: 'listChanges',
    summary: 'List recent changes: releases, registrations, failovers and administration',
  })
  @RespondsWith(200, 'ChangeList', 'Changes')
  recentChanges(@Query() query: ChangesQuery, @Req() { call }: HttpRequest): Promise<ChangeList> {
    return this.changes.list(call, query);
  }

  @Get('overview/problems')
  @Serves(OverviewService, 'problems')
  @ApiOperation({
    operationId: 'listProblems',
    summary: 'List rejected releases, unserved shards and failover groups that need attention',
  })
  @RespondsWith(200, 'ProblemList', 'Problems')
  problems(@Req() { call }: HttpRequest): Promise<ProblemList> {
    return this.overview.problems(call);
  }

  @Get('overview/applications')
  @Serves(OverviewService, 'applications')
  @ApiOperation({
    operationId: 'listApplicationSummaries',
    summary: 'List the applications of all namespaces with their releases',
  })
  @RespondsWith(200, 'ApplicationSummaries', 'Applications')
  applications(@Req() { call }: HttpRequest): Promise<ApplicationSummaries> {
    return this.overview.applications(call);
  }

  @Get('overview/departures')
  @Serves(FleetService, 'departures')
  @ApiOperation({ operationId: 'listDepartures', summary: 'List services that have lost instances, or were stopped' })
  @RespondsWith(200, 'DepartureList', 'Services')
  departures(@Req() { call }: HttpRequest): Promise<DepartureList> {
    return this.fleet.departures(call);
  }

  @Get('overview/hosts')
  @Serves(FleetService, 'hosts')
  @ApiOperation({ operationId: 'listHosts', summary: 'List the hosts of instances' })
  @RespondsWith(200, 'HostList', 'Hosts')
  hosts(@Req() { call }: HttpRequest): Promise<HostList> {
    return this.fleet.hosts(call);
  }

  @Get('overview/search')
  @Serves(OverviewService, 'search')
  @ApiOperation({ operationId: 'search', summary: 'Find applications by name, and instances by id or address' })
  @RespondsWith(200, 'SearchMatches', 'Matches')
  search(@Query() query: SearchQuery, @Req() { call }: HttpRequest): Promise<SearchMatches> {
    return this.overview.search(call, query);
  }
}
