import type { DocumentList } from '@corral/api';
import type { Scope } from '@corral/live-config';
import type { StoredDocument } from '@corral/live-config/internal';
import { Controller, Get, Param, Query, Res } from '@nestjs/common';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiOperation } from '../../core/openapi/api.decorators.js';
import type { HttpReply } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiScope, SCOPE_PATH } from './api-scope.decorator.js';
import { DocumentsService, type Stored } from './documents.service.js';
import { DocumentQuery, ReleaseQuery } from './dto/queries.dto.js';
import { ScopeParam } from './scope.decorator.js';

/** Documents as they were released. */
@ApiScope()
@Controller(`${SCOPE_PATH}/documents`)
export class DocumentsController {
  constructor(private readonly service: DocumentsService) {}

  @Get()
  @Serves(DocumentsService, 'documents')
  @ApiOperation({ summary: 'List the documents of a release' })
  @RespondsWith(200, 'DocumentList', 'The documents of all profiles')
  async list(
    @ScopeParam() scope: Scope,
    @Query() query: ReleaseQuery,
    @Res({ passthrough: true }) reply: HttpReply,
  ): Promise<DocumentList> {
    return marked(reply, await this.service.documents(reply.call, scope, query));
  }

  @Get(':name')
  @Serves(DocumentsService, 'document')
  @ApiOperation({ summary: 'Get a document; encrypted values stay encrypted' })
  @RespondsWith(200, 'Document', 'The document')
  async read(
    @ScopeParam() scope: Scope,
    @Param('name', new NamePipe('name')) name: string,
    @Query() query: DocumentQuery,
    @Res({ passthrough: true }) reply: HttpReply,
  ): Promise<StoredDocument> {
    return marked(reply, await this.service.document(reply.call, scope, name, query));
  }
}

function marked<T>(reply: HttpReply, { isStale, value }: Stored<T>): T {
  if (isStale) void reply.header('X-Corral-Stale', 'true');
  return value;
}
