import { Controller, Get, Query, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../../transport/http/exchange.js';
import { RespondsWith } from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { ChangeList } from '../responses.js';
import { ChangesService } from './changes.service.js';
import { ChangesQuery } from './dto/changes.query.js';

/** What changed last. */
@ApiTags('operation')
@Controller('v1/changes')
export class ChangesController {
  constructor(private readonly changes: ChangesService) {}

  @Get()
  @Serves(ChangesService, 'list')
  @ApiOperation({
    operationId: 'listChanges',
    summary: 'List recent changes: releases, registrations, failovers and administration',
  })
  @RespondsWith(200, 'ChangeList', 'Changes')
  list(@Query() query: ChangesQuery, @Req() { call }: HttpRequest): Promise<ChangeList> {
    return this.changes.list(call, query);
  }
}
