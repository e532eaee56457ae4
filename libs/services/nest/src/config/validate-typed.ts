import { plainToInstance } from 'class-transformer';
import { getMetadataStorage, validate, type ValidationError } from 'class-validator';
import { type ConfigIssue, ConfigUsageError } from '@corral/sdk/internal';
import { convertFields } from './convert-fields.js';
import type { TypedConfig } from './typed-config.js';

export { keySchemaOfClass } from './class-keys.js';

/** An instance of the class, or why there is none. */
export type Verdict<T> = { readonly instance: T } | { readonly issues: readonly ConfigIssue[] };

/**
 * Creates an instance of the class from the plain value at its path, and validates it. Missing values keep the defaults of the class. Unknown
 * values are allowed, because a release may be newer than the program.
 */
export async function validateTyped<T extends object>(declared: TypedConfig<T>, value: unknown): Promise<Verdict<T>> {
  const plain = value ?? {};
  if (typeof plain !== 'object' || Array.isArray(plain)) {
    return { issues: [{ path: declared.path, message: `must hold the values of ${declared.type.name}` }] };
  }
  // Copied, because class-transformer keeps references into the snapshot, which is shared.
  const instance = plainToInstance(declared.type, structuredClone(plain), { exposeDefaultValues: true });
  const unconverted = convertFields(instance, plain, declared.path);
  const errors = await validate(instance, { forbidUnknownValues: true });
  const issues = errors.flatMap((error) => issuesOf(error, declared.path));
  issues.push(...unconverted.filter(({ path }) => !issues.some((issue) => issue.path === path)));
  if (issues.length > 0) return { issues };
  return { instance: deepFreeze(instance) };
}

/** @throws ConfigUsageError if the class has no decorator at all */
export function checkDecorators({ type }: TypedConfig): void {
  const decorated = getMetadataStorage().getTargetValidationMetadatas(type, '', false, false);
  if (decorated.length === 0) {
    const right = 'such as @IsInt() or @IsString(); @Allow() accepts any value';
    throw new ConfigUsageError(
      `${type.name} accepts anything: give its fields decorators of class-validator, ${right}`,
    );
  }
}

function issuesOf(error: ValidationError, above: string): ConfigIssue[] {
  const path = above === '' ? error.property : `${above}.${error.property}`;
  const own = Object.values(error.constraints ?? {}).map((message) => ({ path, message }));
  return [...own, ...(error.children ?? []).flatMap((child) => issuesOf(child, path))];
}

/** Other objects, such as a `Buffer` or a `RegExp` from `@Transform`, cannot be frozen or would stop working. */
function isPlainData(value: object): boolean {
  const prototype = Reflect.getPrototypeOf(value);
  if (Array.isArray(value) || prototype === null || Reflect.getPrototypeOf(prototype) === null) return true;
  // A class with validators only gives a part of the configuration its type.
  return getMetadataStorage().getTargetValidationMetadatas(value.constructor, '', false, false).length > 0;
}

function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value) || !isPlainData(value)) return value;
  Object.freeze(value);
  for (const item of Object.values(value)) deepFreeze(item);
  return value;
}
