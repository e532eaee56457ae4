import { type Feature, type Operation, operationsOf } from '@corral/api/internal';
import { applyDecorators, Controller, Inject, SetMetadata, type Type } from '@nestjs/common';
import { RouteConfig } from '@nestjs/platform-fastify';
import type { Admission } from '../core/admission/admission-control.js';
import { ApiSecurity } from '../core/openapi/api.decorators.js';
import type { ApiService } from '../core/operations/api.service.js';

/** The service of any table. */
export type TableService = ApiService<Record<string, Operation<object, unknown>>>;

/** A method of a controller, with the decorators that a handwritten one would have. */
export interface Handler {
  readonly name: string;
  readonly handle: (this: { readonly service: TableService }, ...input: never[]) => unknown;
  readonly parameters: readonly ParameterDecorator[];
  readonly decorators: readonly MethodDecorator[];
}

/** An ordinary Nest controller with these handlers, into which the service is injected. */
export function tableController(serviceClass: Type, handlers: readonly Handler[]): Type {
  @Controller()
  class TableController {
    constructor(@Inject(serviceClass) readonly service: TableService) {}
  }
  const { prototype } = TableController;
  for (const { decorators, handle, name, parameters } of handlers) {
    const descriptor = { value: Object.defineProperty(handle, 'name', { value: name }) };
    Object.defineProperty(prototype, name, descriptor);
    parameters.forEach((decorator, index) => decorator(prototype, name, index));
    for (const decorator of decorators) decorator(prototype, name, descriptor);
  }
  return TableController;
}

const ADMISSION = Symbol('Admission');

/** Declares which operation of a table the handler runs. A transport learns the rate class from it, before it reads the request. */
export function Serves<Operations>(feature: Feature<Operations>, name: keyof Operations & string): MethodDecorator {
  const operation = operationsOf(feature).find((each) => each.name === name)!;
  return Admitted(operation.rate);
}

/** The HTTP route requires no token. */
export function OpenToAll(): MethodDecorator {
  return applyDecorators(Admitted('open'), ApiSecurity({}));
}

/** What `Serves` has declared for a handler. */
export function admissionOf(handler: object): Admission | undefined {
  return Reflect.getMetadata(ADMISSION, handler) as Admission | undefined;
}

/**
 * Stores the admission class of a handler. It is also put into Fastify's route configuration, because limits apply before the body is read
 * and before guards run.
 */
function Admitted(admission: Admission): MethodDecorator {
  return applyDecorators(SetMetadata(ADMISSION, admission), RouteConfig({ admission }));
}
