import { type ConfigIssue, ConfigUsageError, type KeySchema } from '@corral/sdk/internal';
import type { Type } from '@nestjs/common';
import { plainToInstance } from 'class-transformer';
import { getMetadataStorage, validate, type ValidationError } from 'class-validator';
import { convertFields } from './convert-fields.js';
import { scalarTypeOf } from './declared-type.js';
import type { TypedConfig } from './typed-config.js';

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
  const unconverted = await convertFields(instance, plain, declared.path);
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

/** These validators accept only strings, of which some look like numbers or booleans. */
const OF_STRINGS = (
  'matches isLength minLength maxLength isNumberString isBooleanString isPort isAlphanumeric isHexadecimal isHexColor ' +
  'isDecimal isPostalCode isPhoneNumber isJson'
).split(' ');

/** What the validators of class-validator say about a key, by their names. */
const RULES: Readonly<Record<string, (constraint: never) => KeySchema>> = {
  ...Object.fromEntries(OF_STRINGS.map((name) => [name, () => ({ type: 'string' })])),
  isBoolean: () => ({ type: 'boolean' }),
  isInt: () => ({ type: 'integer' }),
  isNumber: () => ({ type: 'number' }),
  isString: () => ({ type: 'string' }),
  isArray: () => ({ type: 'array' }),
  min: (minimum: number) => ({ minimum }),
  max: (maximum: number) => ({ maximum }),
  isIn: (values: readonly unknown[]) => choiceOf(values),
  // TypeScript maps the numbers of an enum back to their names.
  isEnum: (entity: Record<string, unknown>) =>
    choiceOf(
      Object.entries(entity).flatMap(([key, value]) => (Array.isArray(entity) || !/^\d+$/u.test(key) ? [value] : [])),
    ),
};

/** `keysOfSchema` drops the type if the choices have several. */
const choiceOf = (values: readonly unknown[]): KeySchema => ({
  enum: values,
  type: typeof values.find((each) => each !== null),
});

const rulesOf = (type: Type): ReturnType<ReturnType<typeof getMetadataStorage>['getTargetValidationMetadatas']> =>
  getMetadataStorage().getTargetValidationMetadatas(type, '', false, false);

/** Describes a class with decorators of class-validator. `above` are the classes that contain it, because one may contain itself. */
export function keySchemaOfClass(type: Type<object>, above: readonly Type[] = []): KeySchema {
  const [rules, defaults] = [rulesOf(type), new type() as Record<string, unknown>];
  const fieldOf = (name: string): KeySchema => {
    const [value, annotated] = [defaults[name], Reflect.getMetadata('design:type', defaults, name) as Type | undefined];
    const swagger = Reflect.getMetadata('swagger/apiModelProperties', defaults, name) as KeySchema | undefined;
    const own = rules.filter(({ propertyName }) => propertyName === name);
    const { description, format, writeOnly } = swagger ?? {};
    const known = { default: value, description, format, writeOnly };
    if (own.some(({ each }) => each) || Array.isArray(value)) return { ...known, type: 'array' };
    const classes = [classOfSection(type, name), annotated, value?.constructor as Type | undefined];
    const nested = classes.find((each) => each && rulesOf(each).length > 0);
    if (nested !== undefined && nested !== type && !above.includes(nested)) {
      // With a discriminator, `@Type` asks the section for a name that chooses a subclass, whose keys are unknown.
      const mayBeSubclass = namesReadBy(type, name)?.length !== namesReadBy(nested as Type<object>)?.length;
      const section = keySchemaOfClass(nested as Type<object>, [...above, type]);
      return { ...known, ...section, ...(mayBeSubclass && { additionalProperties: true }) };
    }
    const said = own.map((rule) => RULES[rule.name ?? '']?.(rule.constraints?.[0] as never));
    return Object.assign({ ...known, type: scalarTypeOf(annotated) }, ...said) as KeySchema;
  };
  const names = new Set([...Object.keys(defaults), ...rules.map(({ propertyName }) => propertyName)]);
  const properties = Object.fromEntries([...names].map((name) => [name, fieldOf(name)]));
  const renamed = namesReadBy(type)?.filter((name) => !names.has(name));
  if (renamed === undefined) return { properties, additionalProperties: true };
  return { properties: { ...properties, ...Object.fromEntries(renamed.map((name) => [name, {}])) } };
}

/** Returns the class that `@Type` gives a section, which may be a subclass of the field's annotation. */
function classOfSection(type: Type<object>, name: string): Type | undefined {
  try {
    return (plainToInstance(type, { [name]: {} }) as Record<string, object | undefined>)[name]?.constructor as Type;
  } catch {
    // A `@Transform` may expect a text.
    return undefined;
  }
}

/**
 * `@Expose({ name })` lets a field read a key of another name. class-transformer does not publish its metadata, so this function records
 * which names it asks for, at the top or in a section. The result is `undefined` if a `@Transform` cannot do without values.
 */
function namesReadBy(type: Type<object>, section?: string): string[] | undefined {
  const names = new Set<string>();
  const note = (target: object, name: string | symbol): void => {
    if (typeof name === 'string' && !(name in target) && name !== 'then') names.add(name);
  };
  const probe = new Proxy(
    {},
    {
      get(target, name): unknown {
        note(target, name);
        return Reflect.get(target, name);
      },
      has(target, name): boolean {
        note(target, name);
        return name in target;
      },
    },
  );
  try {
    plainToInstance(type, section === undefined ? probe : { [section]: probe });
    return [...names];
  } catch {
    return undefined;
  }
}
