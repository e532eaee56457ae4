import { Controller, Get } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { OpenToAll } from '../../transport/table-controller.js';
import { AdminService } from './admin.service.js';
import type { Liveness, Readiness } from './responses.js';

/** These routes are handwritten because supervisors and load balancers have no token, while every declared operation requires a role. */
@ApiTags('operation')
@Controller()
export class AdminController {
  constructor(private readonly admin: AdminService) {}

  @Get('health/live')
  @OpenToAll()
  @ApiOperation({ operationId: 'checkLiveness', summary: 'Liveness check' })
  @RespondsWith(200, 'Liveness', 'The process is alive')
  live(): Liveness {
    return { status: 'live' };
  }

  @Get('health/ready')
  @OpenToAll()
  @ApiOperation({
    operationId: 'checkReadiness',
    summary:
      'Readiness check: the ensemble is reachable and accepts the credentials, and the platform is not shutting down',
  })
  @RespondsWith(200, 'Readiness', 'The platform is ready')
  ready(): Promise<Readiness> {
    return this.admin.readiness();
  }
}
