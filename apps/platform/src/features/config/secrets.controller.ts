import type { RevealedValue } from '@corral/api';
import type { Scope } from '@corral/live-config';
import type { StoredDocument } from '@corral/live-config/internal';
import { Body, Controller, HttpCode, Param, Post, Req } from '@nestjs/common';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiOperation } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { ApiScope, SCOPE_PATH } from './api-scope.decorator.js';
import { RevealDocumentDto, RevealValueDto } from './dto/reveal.dto.js';
import { ScopeParam, targetOfScope } from './scope.decorator.js';
import { SecretsService } from './secrets.service.js';

@ApiScope()
@Controller(SCOPE_PATH)
export class SecretsController {
  constructor(private readonly secrets: SecretsService) {}

  @Post('reveal')
  @HttpCode(200)
  @Serves(SecretsService, 'revealValue')
  @ApiOperation({ summary: 'Decrypt one value of the effective configuration; audited' })
  @RespondsWith(200, 'RevealedValue', 'The value')
  value(
    @ScopeParam() scope: Scope,
    @Body() input: RevealValueDto,
    @Req() { call }: HttpRequest,
  ): Promise<RevealedValue> {
    return this.secrets.revealValue(call, targetOfScope(scope), input);
  }

  @Post('documents/:name/reveal')
  @HttpCode(200)
  @Serves(SecretsService, 'revealDocument')
  @ApiOperation({ summary: 'Decrypt a document for editing or copying; audited' })
  @RespondsWith(200, 'Document', 'The document in the clear, with {encrypt} before each value that is stored encrypted')
  document(
    @ScopeParam() scope: Scope,
    @Param('name', new NamePipe('name')) name: string,
    @Body() input: RevealDocumentDto,
    @Req() { call }: HttpRequest,
  ): Promise<StoredDocument> {
    return this.secrets.revealDocument(call, scope, name, input);
  }
}
