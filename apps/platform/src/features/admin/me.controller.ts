import { Controller, Get, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { AdminService } from './admin.service.js';
import type { Me } from './responses.js';

/** So that a program offers only what its user may do. */
@ApiTags('operation')
@Controller('v1/me')
export class MeController {
  constructor(private readonly admin: AdminService) {}

  @Get()
  @Serves(AdminService, 'me')
  @ApiOperation({ operationId: 'getCaller', summary: "Get the caller's identity and roles" })
  @RespondsWith(200, 'Me', 'The caller')
  who(@Req() { call }: HttpRequest): Me {
    return this.admin.me(call);
  }
}
