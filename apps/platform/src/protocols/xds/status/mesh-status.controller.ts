import { Controller, Get, Req } from '@nestjs/common';
import { PathName } from '../../../core/input/path-name.decorator.js';
import { ApiOperation, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../../transport/http/exchange.js';
import { RespondsWith } from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import type { MeshStatus } from './mesh-status.dto.js';
import { MeshStatusService } from './mesh-status.service.js';

@ApiTags('mesh')
@Controller('v1/mesh/namespaces')
export class MeshStatusController {
  constructor(private readonly mesh: MeshStatusService) {}

  @Get(':namespace')
  @Serves(MeshStatusService, 'status')
  @ApiOperation({
    operationId: 'getMeshStatus',
    summary: 'List the connected proxies and the authorization rules in force',
  })
  @RespondsWith(200, 'MeshStatus', 'Proxies and rules')
  status(@PathName('namespace') namespace: string, @Req() { call }: HttpRequest): Promise<MeshStatus> {
    return this.mesh.status(call, namespace);
  }
}
