import { invalidField } from '@corral/api/internal';
import { Controller, Delete, Get, Param, Query, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../../transport/http/exchange.js';
import { RespondsWith, RespondsWithNothing } from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { SessionPage, WatcherList } from '../responses.js';
import { PathQuery } from '../znodes/dto/znode.dto.js';
import { SESSION_ID, SESSION_ID_RULE, SessionsQuery } from './dto/sessions.query.js';
import { SessionService } from './session.service.js';
import { WatcherService } from './watcher.service.js';

/** The clients of the ensemble, and which of them watch a znode. */
@Controller('v1')
export class SessionsController {
  constructor(
    private readonly sessions: SessionService,
    private readonly watchers: WatcherService,
  ) {}

  @Get('sessions')
  @ApiTags('sessions')
  @Serves(SessionService, 'page')
  @ApiOperation({ operationId: 'listSessions', summary: 'List client sessions' })
  @RespondsWith(200, 'SessionPage', 'A page')
  list(@Query() query: SessionsQuery, @Req() { call }: HttpRequest): Promise<SessionPage> {
    return this.sessions.page(call, query);
  }

  @Delete('sessions/:id')
  @ApiTags('sessions')
  @Serves(SessionService, 'close')
  @ApiOperation({ operationId: 'closeSession', summary: 'Close a session and delete its ephemeral znodes' })
  @RespondsWithNothing('The session is closed')
  close(@Param('id') id: string, @Req() { call }: HttpRequest): Promise<void> {
    if (!SESSION_ID.test(id)) throw invalidField('id', SESSION_ID_RULE);
    return this.sessions.close(call, id);
  }

  @Get('znodes/watchers')
  @ApiTags('znodes')
  @Serves(WatcherService, 'watchersOf')
  @ApiOperation({ operationId: 'listWatchers', summary: 'List the sessions that watch a znode' })
  @RespondsWith(200, 'WatcherList', 'Their sessions')
  watchersOf(@Query() { path }: PathQuery, @Req() { call }: HttpRequest): Promise<WatcherList> {
    return this.watchers.watchersOf(call, path);
  }
}
