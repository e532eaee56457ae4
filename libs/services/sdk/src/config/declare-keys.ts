/** Derives the keys that a process declares from its schemas. */
import type { DeclaredKey } from '@corral/live-config';
import { type Declaration, looksSecret, namesSecret, textOfValue } from '@corral/live-config/internal';
import type { StandardJSONSchemaV1 } from '@standard-schema/spec';
import type { Schema } from './schema-values.js';

/** A shorter value of a variable, such as `true` or `3000`, equals a default by chance. */
const VARIABLE_LENGTH_MIN = 6;
const DEPTH_MAX = 16;
/** Hiding a default costs nothing, so these go beyond the names and values that Corral encrypts. */
const SECRET_NAME = /(?:keys?|salt|pepper|seed)$/iu;
const TOKEN_IN_TEXT = /(?=[a-z]{0,11}\d)(?=\d{0,11}[a-z])[a-z\d]{12}|[a-z\d]{20}|:\/\/[^/]*@/iu;

/** The part of JSON Schema that a declaration uses. */
export interface KeySchema {
  readonly type?: unknown;
  readonly default?: unknown;
  readonly minimum?: number | undefined;
  readonly maximum?: number | undefined;
  readonly enum?: readonly unknown[] | undefined;
  readonly description?: string | undefined;
  readonly anyOf?: readonly KeySchema[];
  readonly properties?: Readonly<Record<string, KeySchema>> | undefined;
  readonly additionalProperties?: unknown;
  readonly format?: string | undefined;
  readonly writeOnly?: boolean | undefined;
}

/** Returns the JSON Schema of what a Standard Schema accepts. A schema that cannot tell may read anything. */
export function keySchemaOf(schema: Schema<unknown>): KeySchema {
  const { jsonSchema } = schema['~standard'] as Partial<StandardJSONSchemaV1.Props>;
  try {
    // Without this option, zod gives up the whole schema for one field of a type that JSON lacks.
    return jsonSchema?.input({ target: 'draft-07', libraryOptions: { unrepresentable: 'any' } }) ?? {};
  } catch {
    return {};
  }
}

/** Lists the keys at and below a path. A section whose keys are not all known is a key itself, which has the name `''` at the top. */
export function keysOfSchema(given: KeySchema, name: string, inherited?: unknown): DeclaredKey[] {
  const variants = given.anyOf?.filter(({ type }) => type !== 'null');
  const schema = variants?.length === 1 ? { ...variants[0], ...given } : given;
  const { additionalProperties = false, description, properties } = schema;
  const value = inherited ?? schema.default;
  const isSecret = schema.writeOnly === true || schema.format === 'password';
  if (properties !== undefined && name.split('.').length < DEPTH_MAX) {
    const below = Object.entries(properties).flatMap(([step, each]) =>
      keysOfSchema(
        isSecret ? { ...each, writeOnly: true } : each,
        name === '' ? step : `${name}.${step}`,
        (Object(value) as Record<string, unknown>)[step],
      ),
    );
    return additionalProperties === false ? below : [{ name, type: 'object', description }, ...below];
  }
  const textOf = (each: unknown): string | undefined => (isSecret ? undefined : publicTextOf(name, each));
  const choices = schema.enum?.map(textOf);
  // A key of several types declares none, because reading `false` as a string would switch a feature on.
  const types = [schema.type].flat().filter((type) => type !== 'null');
  const typesOfChoices = new Set(schema.enum?.flatMap((each) => (each === null ? [] : typeof each)));
  const hasOneType = types.length === 1 && typesOfChoices.size <= 1;
  // zod bounds every integer by the safe range, which says nothing to a person.
  const limitOf = (limit: number | undefined): number | undefined =>
    Math.abs(limit ?? 0) < Number.MAX_SAFE_INTEGER ? limit : undefined;
  return [
    {
      name,
      type: hasOneType ? (types[0] as DeclaredKey['type']) : undefined,
      defaultText: isOfEnvironment(value) ? undefined : textOf(value),
      minimum: limitOf(schema.minimum),
      maximum: limitOf(schema.maximum),
      choices: choices?.every((each) => each !== undefined) === true ? choices : undefined,
      description,
    },
  ];
}

export function declarationOfKeys(keys: readonly DeclaredKey[], readsOthers = false): Declaration {
  const named = keys.filter(({ name }) => name !== '');
  return { keys: named, isPartial: readsOthers || named.length < keys.length };
}

/** A default may come from a variable, as in `stripe = process.env.STRIPE ?? ''`. */
function isOfEnvironment(value: unknown): boolean {
  const variables = Object.values(process.env).filter((each = '') => each.length >= VARIABLE_LENGTH_MIN) as string[];
  return [value].flat().some((each) => typeof each === 'string' && variables.some((one) => each.includes(one)));
}

/** Every viewer reads a declaration, so it leaves out a value that may be a secret, and any object, whose inner names it does not judge. */
function publicTextOf(name: string, value: unknown): string | undefined {
  const isPublic = (each: unknown): boolean => {
    if (typeof each !== 'string') return typeof each === 'boolean' || (Number.isFinite(each) && !namesSecret(name));
    const hasSecretName =
      /auth$/iu.test(name) || name.split('.').some((step) => namesSecret(step) || SECRET_NAME.test(step));
    return !hasSecretName && !looksSecret(name, each) && !TOKEN_IN_TEXT.test(each);
  };
  return [value].flat().every(isPublic) ? textOfValue(value as string, 'json') : undefined;
}
