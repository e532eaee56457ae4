import { type Feature, operationsOf } from '@corral/api/internal';
import { applyDecorators, SetMetadata } from '@nestjs/common';
import { RouteConfig } from '@nestjs/platform-fastify';
import type { Admission } from '../core/admission/admission-control.js';
import { ApiSecurity } from '../core/openapi/api.decorators.js';

const ADMISSION = Symbol('Admission');

/** The handler runs this row of a table. A transport learns its rate class from here, before it reads the request. */
export function Serves<Operations>(feature: Feature<Operations>, name: keyof Operations & string): MethodDecorator {
  return Admitted(operationsOf(feature).find((operation) => operation.name === name)!.rate);
}

/** The HTTP route requires no token. */
export function OpenToAll(): MethodDecorator {
  return applyDecorators(Admitted('open'), ApiSecurity({}));
}

/** What `Serves` has declared for a handler. */
export function admissionOf(handler: object): Admission | undefined {
  return Reflect.getMetadata(ADMISSION, handler) as Admission | undefined;
}

/** Fastify gets it as the configuration of the route, because limits apply before the body is read and before guards run. */
function Admitted(admission: Admission): MethodDecorator {
  return applyDecorators(SetMetadata(ADMISSION, admission), RouteConfig({ admission }));
}
