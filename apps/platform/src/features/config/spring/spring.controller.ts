import type { SpringStates, SpringTakeover } from '@corral/api';
import { Body, Controller, Get, Post, Req } from '@nestjs/common';
import { PathName } from '../../../core/input/path-name.decorator.js';
import { ApiOperation, ApiParam, ApiTags } from '../../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../../transport/http/exchange.js';
import { RespondsWith } from '../../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../../transport/serves.decorator.js';
import { SpringImportDto } from './spring-import.dto.js';
import { SpringService } from './spring.service.js';

/** Spring Cloud Zookeeper's layout of a namespace. */
@ApiTags('config')
@ApiParam({ name: 'namespace', schema: { type: 'string' }, example: 'shop' })
@Controller('v1/config/namespaces/:namespace/spring')
export class SpringController {
  constructor(private readonly spring: SpringService) {}

  @Get()
  @Serves(SpringService, 'state')
  @ApiOperation({ operationId: 'getSpringMirror', summary: 'Get the status of the Spring Cloud Zookeeper mirror' })
  @RespondsWith(
    200,
    'SpringStates',
    'By application: the release, its znodes, how many still differ, and what was skipped or refused and why',
  )
  state(@PathName('namespace') namespace: string, @Req() { call }: HttpRequest): Promise<SpringStates> {
    return this.spring.state(call, namespace);
  }

  @Post('import')
  @Serves(SpringService, 'take')
  @ApiOperation({
    operationId: 'importSpring',
    summary: 'Import Spring Cloud Zookeeper data, with one release per application',
  })
  @RespondsWith(200, 'SpringTakeover', 'By application: imported, unchanged or failed; and what was skipped')
  take(
    @PathName('namespace') namespace: string,
    @Body() input: SpringImportDto,
    @Req() { call }: HttpRequest,
  ): Promise<SpringTakeover> {
    return this.spring.take(call, namespace, input);
  }
}
