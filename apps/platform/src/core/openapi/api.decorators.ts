/**
 * This file offers the decorators of `@nestjs/swagger` under the same names, but applies them only when the OpenAPI document is first
 * requested. That package and its dependencies are 600 files, which most starts do not need to load.
 */
import { fieldSchemas, fieldsOf, type InputClass } from '@corral/api/internal';
import type * as Swagger from '@nestjs/swagger';

type SwaggerPackage = typeof Swagger;
type DecoratorName = Extract<keyof SwaggerPackage, `Api${string}`>;
type AnyFunction = (...input: unknown[]) => unknown;

const waiting: ((swagger: SwaggerPackage) => void)[] = [];

let appliedFieldCount = 0;

function deferred<Name extends DecoratorName>(name: Name): SwaggerPackage[Name] {
  const decorator: AnyFunction =
    (...options) =>
    (...place: unknown[]) => {
      waiting.push((swagger) => ((swagger[name] as AnyFunction)(...options) as AnyFunction)(...place));
    };
  return decorator as unknown as SwaggerPackage[Name];
}

/** Applies all deferred decorators, in the order in which they were declared. */
export function applyApiDecorators(swagger: SwaggerPackage): void {
  for (const apply of waiting.splice(0)) apply(swagger);
  for (const { property, prototype, schema } of fieldSchemas.slice(appliedFieldCount))
    swagger.ApiProperty(schema)(prototype, property);
  appliedFieldCount = fieldSchemas.length;
}

/** Documents each field of a class as a parameter of the query. Given the class itself, `ApiQuery` would drop the fields' choices. */
export function ApiQueryFields(inputClass: InputClass): MethodDecorator[] {
  const own = inputClass.prototype as object;
  return [...fieldsOf(inputClass).keys()].map((name) => {
    const { schema: field } = fieldSchemas.findLast(
      ({ property, prototype }) =>
        property === name && (prototype === own || Object.prototype.isPrototypeOf.call(prototype, own)),
    )!;
    const { description, required, ...schema } = field as { readonly description: string; readonly required: boolean };
    return ApiQuery({ name, description, required, schema });
  });
}

export const ApiBody = deferred('ApiBody');
export const ApiHeader = deferred('ApiHeader');
export const ApiOkResponse = deferred('ApiOkResponse');
export const ApiOperation = deferred('ApiOperation');
export const ApiParam = deferred('ApiParam');
export const ApiProduces = deferred('ApiProduces');
export const ApiQuery = deferred('ApiQuery');
export const ApiResponse = deferred('ApiResponse');
export const ApiSecurity = deferred('ApiSecurity');
export const ApiTags = deferred('ApiTags');
