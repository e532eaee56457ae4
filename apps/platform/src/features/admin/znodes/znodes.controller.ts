import { Body, Controller, Delete, Get, Post, Put, Query, Req, Res } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpReply, HttpRequest } from '../../../transport/http/exchange.js';
import {
  RespondsWith,
  RespondsWithEvents,
  RespondsWithNothing,
  RespondsWithState,
} from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { ChildPage, DescendantCount, WrittenZnode } from '../responses.js';
import { ChildrenQuery, CreateZnodeDto, DeleteQuery, PathQuery, SetZnodeDto } from './dto/znode.dto.js';
import { ZnodeService } from './znode.service.js';

/** The tree as it is, for admins of everything. */
@ApiTags('znodes')
@Controller('v1/znodes')
export class ZnodesController {
  constructor(private readonly znodes: ZnodeService) {}

  @Get()
  @Serves(ZnodeService, 'read')
  @ApiOperation({ operationId: 'getZnode', summary: 'A znode: its data, its stat and its ACL' })
  @RespondsWithState('Znode', 'The znode')
  async read(@Query() { path }: PathQuery, @Res() { call }: HttpReply): Promise<void> {
    call.send(await this.znodes.read(call, path));
  }

  @Get('watch')
  @Serves(ZnodeService, 'watch')
  @ApiOperation({
    operationId: 'watchZnode',
    summary: 'Server-sent events: the znode now, and after every change of its data or its children',
  })
  @RespondsWithEvents({ full: 'Znode' }, 'The znode, and each change while the stream is open')
  watch(@Query() { path }: PathQuery, @Res() { call }: HttpReply): Promise<void> {
    return this.znodes.watch(call, path, call.events());
  }

  @Get('children')
  @Serves(ZnodeService, 'children')
  @ApiOperation({
    operationId: 'listChildren',
    summary: 'List the children of a znode, in pages; empty if it does not exist',
  })
  @RespondsWith(200, 'ChildPage', 'A page')
  children(@Query() query: ChildrenQuery, @Req() { call }: HttpRequest): Promise<ChildPage> {
    return this.znodes.children(call, query);
  }

  @Get('count')
  @Serves(ZnodeService, 'count')
  @ApiOperation({ operationId: 'countDescendants', summary: 'Count the descendants of a znode' })
  @RespondsWith(200, 'DescendantCount', 'The count')
  count(@Query() { path }: PathQuery, @Req() { call }: HttpRequest): Promise<DescendantCount> {
    return this.znodes.count(call, path);
  }

  @Post()
  @Serves(ZnodeService, 'create')
  @ApiOperation({ operationId: 'createZnode', summary: 'Create a znode' })
  @RespondsWith(201, 'WrittenZnode', 'The znode was created')
  create(@Body() input: CreateZnodeDto, @Req() { call }: HttpRequest): Promise<WrittenZnode> {
    return this.znodes.create(call, input);
  }

  @Put('data')
  @Serves(ZnodeService, 'set')
  @ApiOperation({ operationId: 'setZnode', summary: 'Set the data of a znode if its version matches' })
  @RespondsWith(200, 'WrittenZnode', 'The data was written')
  set(@Body() input: SetZnodeDto, @Req() { call }: HttpRequest): Promise<WrittenZnode> {
    return this.znodes.set(call, input);
  }

  @Delete()
  @Serves(ZnodeService, 'delete')
  @ApiOperation({ operationId: 'deleteZnode', summary: 'Delete a znode and up to the given number of descendants' })
  @RespondsWithNothing('The znode is deleted')
  delete(@Query() query: DeleteQuery, @Req() { call }: HttpRequest): Promise<void> {
    return this.znodes.delete(call, query);
  }
}
