import type { ApprovalList } from '@corral/api';
import type { Approval, ApprovalDetails, NamespacePolicy } from '@corral/live-config';
import { Body, Controller, Get, HttpCode, Param, Post, Put, Req } from '@nestjs/common';
import { NamePipe } from '../../core/input/name.pipes.js';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { PolicyDto, RejectDto } from './dto/policy.dto.js';
import { PolicyService } from './policy.service.js';

const NAMESPACE = new NamePipe('namespace');
const ID = new NamePipe('id');

@ApiTags('config')
@Controller('v1/config/namespaces/:namespace')
export class PolicyController {
  constructor(private readonly policies: PolicyService) {}

  @Get('policy')
  @Serves(PolicyService, 'policy')
  @ApiOperation({ summary: 'Get the rollout strategies and requirements of a namespace' })
  @RespondsWith(200, 'NamespacePolicy', 'The policy')
  read(@Param('namespace', NAMESPACE) namespace: string, @Req() { call }: HttpRequest): Promise<NamespacePolicy> {
    return this.policies.policy(call, namespace);
  }

  @Put('policy')
  @Serves(PolicyService, 'setPolicy')
  @ApiOperation({ summary: 'Replace the policy of a namespace' })
  @RespondsWith(200, 'NamespacePolicy', 'The policy')
  write(
    @Param('namespace', NAMESPACE) namespace: string,
    @Body() input: PolicyDto,
    @Req() { call }: HttpRequest,
  ): Promise<NamespacePolicy> {
    return this.policies.setPolicy(call, namespace, input);
  }

  @Get('approvals')
  @Serves(PolicyService, 'approvals')
  @ApiOperation({ summary: 'List pending and recently decided changes' })
  @RespondsWith(200, 'ApprovalList', 'Newest first')
  list(@Param('namespace', NAMESPACE) namespace: string, @Req() { call }: HttpRequest): Promise<ApprovalList> {
    return this.policies.approvals(call, namespace);
  }

  @Get('approvals/:id')
  @Serves(PolicyService, 'approval')
  @ApiOperation({ summary: 'Get a proposed change with its diff' })
  @RespondsWith(200, 'ApprovalDetails', 'The change')
  one(
    @Param('namespace', NAMESPACE) namespace: string,
    @Param('id', ID) id: string,
    @Req() { call }: HttpRequest,
  ): Promise<ApprovalDetails> {
    return this.policies.approval(call, namespace, id);
  }

  @Post('approvals/:id/approve')
  @HttpCode(200)
  @Serves(PolicyService, 'approve')
  @ApiOperation({ summary: 'Approve and release a change; 403 for its proposer, 409 if it is outdated' })
  @RespondsWith(200, 'Approval', 'The decision, with the release')
  approve(
    @Param('namespace', NAMESPACE) namespace: string,
    @Param('id', ID) id: string,
    @Req() { call }: HttpRequest,
  ): Promise<Approval> {
    return this.policies.approve(call, namespace, id);
  }

  @Post('approvals/:id/reject')
  @HttpCode(200)
  @Serves(PolicyService, 'reject')
  @ApiOperation({ summary: 'Reject or withdraw a change' })
  @RespondsWith(200, 'Approval', 'The decision')
  reject(
    @Param('namespace', NAMESPACE) namespace: string,
    @Param('id', ID) id: string,
    @Body() input: RejectDto,
    @Req() { call }: HttpRequest,
  ): Promise<Approval> {
    return this.policies.reject(call, namespace, id, input);
  }
}
