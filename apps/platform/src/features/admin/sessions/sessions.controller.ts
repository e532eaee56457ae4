import { invalidField } from '@corral/api/internal';
import { Controller, Delete, Get, Param, Query, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../../transport/http/exchange.js';
import { RespondsWith, RespondsWithNothing } from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { SessionPage } from '../responses.js';
import { SESSION_ID, SESSION_ID_RULE, SessionsQuery } from './dto/sessions.query.js';
import { SessionService } from './session.service.js';

/** The clients of the ensemble. */
@ApiTags('sessions')
@Controller('v1/sessions')
export class SessionsController {
  constructor(private readonly sessions: SessionService) {}

  @Get()
  @Serves(SessionService, 'page')
  @ApiOperation({ operationId: 'listSessions', summary: 'List client sessions' })
  @RespondsWith(200, 'SessionPage', 'A page')
  list(@Query() query: SessionsQuery, @Req() { call }: HttpRequest): Promise<SessionPage> {
    return this.sessions.page(call, query);
  }

  @Delete(':id')
  @Serves(SessionService, 'close')
  @ApiOperation({ operationId: 'closeSession', summary: 'Close a session and delete its ephemeral znodes' })
  @RespondsWithNothing('It is closed')
  close(@Param('id') id: string, @Req() { call }: HttpRequest): Promise<void> {
    if (!SESSION_ID.test(id)) throw invalidField('id', SESSION_ID_RULE);
    return this.sessions.close(call, id);
  }
}
