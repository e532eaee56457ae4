import type { IssuedCertificate, TrustBundle } from '@corral/identity';
import { Body, Controller, Get, Param, Post, Req } from '@nestjs/common';
import { ApiOperation, ApiTags } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';
import { RespondsWith } from '../../transport/http/openapi/response.decorators.js';
import { Serves } from '../../transport/serves.decorator.js';
import { RotateDto, SigningRequestDto } from './dto/identity.dto.js';
import { IdentityService, type IdentityStatus } from './identity.service.js';

@ApiTags('identity')
@Controller('v1/identity')
export class IdentityController {
  constructor(private readonly identity: IdentityService) {}

  @Get()
  @Serves(IdentityService, 'status')
  @ApiOperation({
    operationId: 'getCertificateAuthority',
    summary: "Get the state of the mesh's certificate authority",
  })
  @RespondsWith(200, 'IdentityStatus', 'The state')
  status(@Req() { call }: HttpRequest): Promise<IdentityStatus> {
    return this.identity.status(call);
  }

  @Get('bundle')
  @Serves(IdentityService, 'trustBundle')
  @ApiOperation({ operationId: 'getTrustBundle', summary: 'Get the trusted roots' })
  @RespondsWith(200, 'TrustBundle', 'The roots')
  bundle(@Req() { call }: HttpRequest): Promise<TrustBundle> {
    return this.identity.trustBundle(call);
  }

  @Post('services/:service/certificates')
  @Serves(IdentityService, 'issue')
  @ApiOperation({ operationId: 'issueCertificate', summary: 'Issue a SPIFFE certificate for a service' })
  @RespondsWith(201, 'IssuedCertificate', 'The certificate')
  issue(
    @Param('service') service: string,
    @Body() input: SigningRequestDto,
    @Req() { call }: HttpRequest,
  ): Promise<IssuedCertificate> {
    return this.identity.issue(call, service, input);
  }

  @Post('rotate')
  @Serves(IdentityService, 'rotate')
  @ApiOperation({
    operationId: 'rotateCertificateAuthority',
    summary: "Rotate to a new built-in root, or to an operator's intermediate",
  })
  @RespondsWith(200, 'IdentityStatus', 'The state, with the schedule of the rotation')
  rotate(@Body() input: RotateDto, @Req() { call }: HttpRequest): Promise<IdentityStatus> {
    return this.identity.rotate(call, input);
  }
}
