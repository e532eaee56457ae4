import { checkName, invalidField, NAME } from '@corral/api/internal';
import { checkInstanceId, checkServiceName, type RegistrationRef } from '@corral/registry/internal';
import { applyDecorators, createParamDecorator, type ExecutionContext } from '@nestjs/common';
import { ApiParam, ApiQuery } from '../../core/openapi/api.decorators.js';
import type { HttpRequest } from '../../transport/http/exchange.js';

/** The registration that a request is about: `service` and `id` of its path, and `leaseId` of its query. */
export function registrationOf({ params, query }: HttpRequest): RegistrationRef {
  const fields = query as Readonly<Record<string, unknown>>;
  for (const name in fields) {
    if (name !== 'leaseId') throw invalidField(`query.${name}`, 'does not exist; the only one is leaseId');
  }
  const { leaseId } = fields as { readonly leaseId?: string };
  if (leaseId !== undefined) checkName('query.leaseId', leaseId, NAME);
  return { service: checkServiceName(params['service']), id: checkInstanceId(params['id']), leaseId };
}

/** `registrationOf` as a parameter. */
export const Registration = createParamDecorator((_data: unknown, context: ExecutionContext) =>
  registrationOf(context.switchToHttp().getRequest<HttpRequest>()),
);

/** Documents what `Registration` reads. */
export function ApiRegistration(): MethodDecorator {
  return applyDecorators(
    ApiParam({ name: 'id', schema: { type: 'string' } }),
    ApiQuery({
      name: 'leaseId',
      required: false,
      schema: { type: 'string' },
      description: 'The lease of the registration; 409 when another process has registered the instance again',
    }),
  );
}
