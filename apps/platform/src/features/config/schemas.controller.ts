import type { ReleaseResult, Scope } from '@corral/live-config';
import { Body, Controller, Delete, Get, Param, Put, Req } from '@nestjs/common';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiOkResponse, ApiOperation, ApiParam } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiScope, SCOPE_PATH } from './api-scope.decorator.js';
import { ConfigService } from './config.service.js';
import { SchemaDto } from './dto/schema.dto.js';
import { ScopeParam } from './scope.decorator.js';

/** In the path, the schema of the merged tree; the store calls it `*`. */
const MERGED = '_merged';

class SchemaNamePipe extends NamePipe {
  override transform(name: string): string {
    return name === MERGED ? '*' : super.transform(name);
  }
}

/** A boolean is a schema, too. */
const JSON_SCHEMA = { oneOf: [{ type: 'object', additionalProperties: true }, { type: 'boolean' }] };

const SCHEMA_NAME = new SchemaNamePipe('name');

/** JSON Schemas that every release is held to. Changing one is a release, and is refused when the current documents do not fit. */
@ApiScope()
@ApiParam({ name: 'name', schema: { type: 'string' }, description: `A document, or ${MERGED} for the merged tree` })
@Controller(`${SCOPE_PATH}/schemas/:name`)
export class SchemasController {
  constructor(private readonly config: ConfigService) {}

  @Get()
  @Serves(ConfigService, 'schema')
  @ApiOperation({ summary: 'A schema' })
  @ApiOkResponse({ description: 'JSON Schema', schema: JSON_SCHEMA })
  read(
    @ScopeParam() scope: Scope,
    @Param('name', SCHEMA_NAME) name: string,
    @Req() { call }: HttpRequest,
  ): Promise<unknown> {
    return this.config.schema(call, scope, name);
  }

  @Put()
  @Serves(ConfigService, 'setSchema')
  @ApiOperation({ summary: 'Set a schema' })
  @RespondsWith(200, 'ReleaseResult', 'The release that has it')
  write(
    @ScopeParam() scope: Scope,
    @Param('name', SCHEMA_NAME) name: string,
    @Body() input: SchemaDto,
    @Req() { call }: HttpRequest,
  ): Promise<ReleaseResult> {
    return this.config.setSchema(call, scope, name, input);
  }

  @Delete()
  @Serves(ConfigService, 'setSchema')
  @ApiOperation({ summary: 'Remove a schema' })
  @RespondsWith(200, 'ReleaseResult', 'The release without it')
  remove(
    @ScopeParam() scope: Scope,
    @Param('name', SCHEMA_NAME) name: string,
    @Req() { call }: HttpRequest,
  ): Promise<ReleaseResult> {
    return this.config.setSchema(call, scope, name);
  }
}
