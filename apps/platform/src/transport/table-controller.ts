import type { Operation } from '@corral/api/internal';
import { Controller, Inject, type Type } from '@nestjs/common';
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
