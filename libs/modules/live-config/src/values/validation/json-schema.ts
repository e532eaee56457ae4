import type { Ajv, AnySchema, ErrorObject, Options, ValidateFunction } from 'ajv';
import { createRequire } from 'node:module';
import { InvalidInputError } from '../errors.js';
import { asValues } from '../formats/scalars.js';
import type { ConfigValue } from '../tree.js';

/** What a schema says of a value. */
export interface SchemaIssue {
  /** JSON pointer. */
  readonly path: string;
  readonly message: string;
}

/** A schema that can be asked. */
export type CompiledSchema = (value: ConfigValue) => readonly SchemaIssue[];

const OPTIONS: Options = {
  allErrors: true,
  verbose: true,
  strict: false,
  allowUnionTypes: true,
  validateFormats: true,
  // Optimizing takes longer than the few uses of a validator save.
  code: { optimize: false },
};

/**
 * Compiles a JSON Schema: draft-07 when its `$schema` says so, 2020-12 otherwise. References to other documents are not followed.
 * @throws InvalidInputError when it is no schema.
 */
export function compileSchema(schema: unknown, field: string): CompiledSchema {
  if (typeof schema !== 'boolean' && (typeof schema !== 'object' || schema === null || Array.isArray(schema))) {
    throw new InvalidInputError(field, 'must be a JSON Schema: an object or a boolean');
  }
  const dialect = typeof schema === 'object' ? (schema as { $schema?: unknown }).$schema : undefined;
  if (dialect !== undefined && !isDraft07(dialect) && !is2020(dialect)) {
    throw new InvalidInputError(`${field}.$schema`, 'must be that of draft-07 or of 2020-12');
  }
  const isDraft = isDraft07(dialect);
  // Each schema has an instance of its own, so that its `$id`s cannot meet another's. An invalid one is checked again there, for the message.
  const ajv = createAjv(isDraft, { validateSchema: !fitsMetaSchema(schema, isDraft) });
  let validate: ValidateFunction;
  try {
    validate = ajv.compile(schema as AnySchema);
  } catch (cause) {
    throw new InvalidInputError(field, `is not a JSON Schema: ${String((cause as Error).message)}`);
  }
  // Ajv's own: its answer would be a promise, which passes for yes.
  if ('$async' in validate) throw new InvalidInputError(field, 'must not say $async: true');
  return (value) => {
    try {
      return validate(value) ? [] : (validate.errors ?? []).map(issueOf);
    } catch (error) {
      // A schema that refers to itself without an end.
      return [{ path: '', message: `cannot be checked with its schema: ${(error as Error).message}` }];
    }
  };
}

/** Compiling the meta-schema costs many times more than compiling an ordinary schema, so it is done once per dialect. */
const metaCheckers = new Map<boolean, Ajv>();

function fitsMetaSchema(schema: AnySchema, isDraft: boolean): boolean {
  let checker = metaCheckers.get(isDraft);
  if (checker === undefined) {
    checker = createAjv(isDraft);
    // Kept only when it is compiled: a timeout can stop this function anywhere.
    void checker.validateSchema({});
    metaCheckers.set(isDraft, checker);
  }
  try {
    return checker.validateSchema(schema) === true;
  } catch {
    return false;
  }
}

/** Ajv and its formats are 140 files, so they are loaded with the first schema. */
function createAjv(isDraft: boolean, options: Options = {}): Ajv {
  const { default: Draft } = (
    isDraft ? createRequire(import.meta.url)('ajv') : createRequire(import.meta.url)('ajv/dist/2020.js')
  ) as {
    default: new (options: Options) => Ajv;
  };
  const { default: addFormats } = createRequire(import.meta.url)('ajv-formats') as { default: (ajv: Ajv) => Ajv };
  return addFormats(new Draft({ ...OPTIONS, ...options }));
}

function isDraft07(dialect: unknown): boolean {
  return typeof dialect === 'string' && /^https?:\/\/json-schema\.org\/draft-07\/schema#?$/u.test(dialect);
}

function is2020(dialect: unknown): boolean {
  return typeof dialect === 'string' && /^https:\/\/json-schema\.org\/draft\/2020-12\/schema#?$/u.test(dialect);
}

/** Whether a document had a number here that a double cannot hold. In quotes it looks the same. */
function isNumberAsText(data: unknown): boolean {
  return typeof data === 'string' && /^[-+]?\d/u.test(data) && asValues(data, Number(data)) === data;
}

/** Ajv says "must NOT have additional properties" and names the property elsewhere: put together here. */
function issueOf({ instancePath, keyword, message, params, data }: ErrorObject): SchemaIssue {
  const detail = params as Readonly<Record<string, unknown>>;
  const text = message ?? keyword;
  switch (keyword) {
    case 'type':
      return {
        path: instancePath,
        message: isNumberAsText(data) ? `${text}: a double cannot hold it, so it is text` : text,
      };
    case 'additionalProperties':
      return { path: instancePath, message: `${text}: ${JSON.stringify(detail.additionalProperty)}` };
    case 'enum':
      return { path: instancePath, message: `${text}: ${JSON.stringify(detail.allowedValues)}` };
    case 'const':
      return { path: instancePath, message: `${text}: ${JSON.stringify(detail.allowedValue)}` };
    default:
      return { path: instancePath, message: text };
  }
}
