import { Controller, Get, Query, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../../transport/http/exchange.js';
import { RespondsWith } from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { WatcherList } from '../responses.js';
import { PathQuery } from '../znodes/dto/znode.dto.js';
import { WatcherService } from './watcher.service.js';

/** Who watches a znode. */
@ApiTags('znodes')
@Controller('v1/znodes/watchers')
export class WatchersController {
  constructor(private readonly watchers: WatcherService) {}

  @Get()
  @Serves(WatcherService, 'watchersOf')
  @ApiOperation({ operationId: 'listWatchers', summary: 'List the sessions that watch a znode' })
  @RespondsWith(200, 'WatcherList', 'Their sessions')
  list(@Query() { path }: PathQuery, @Req() { call }: HttpRequest): Promise<WatcherList> {
    return this.watchers.watchersOf(call, path);
  }
}
