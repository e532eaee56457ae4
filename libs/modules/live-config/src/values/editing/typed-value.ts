/** A person types only text, so `15` may be a number or a version. The writer, a schema or the replaced value decides which it is. */
import { isEncrypted } from '../encryption/encrypted-value.js';
import { InvalidInputError } from '../errors.js';
import { isFlagDefinition } from '../flags/definition.js';
import { jsonIn, namesQuantity } from '../keys/key-names.js';
import type { KeyEdit } from '../keys/types.js';
import { hasOnlyMarks } from '../references/marks.js';
import { REMOVE_MARK } from '../removals.js';
import { type ConfigValue, isTree } from '../tree.js';
import { isList } from './key-path.js';

interface Schema {
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
}

/** What is known about the key that gets a text. */
export interface TypeHints {
  readonly replaced: ConfigValue | undefined;
  readonly schemas: readonly unknown[];
  /** It applies to a new key without a schema. It refuses nothing, because the service may convert a text such as `5s` itself. */
  readonly declaredType?: string | undefined;
  /** Properties have no types, but only strings and lists. */
  readonly isUntyped: boolean;
}

/** Whether a text could mean something other than a string. */
export const isAmbiguous = (text: string): boolean => !['string', 'undefined'].includes(typeof jsonIn(text));

/** Returns the value of an edit as JSON. @throws InvalidInputError if the text cannot be read as the type of its key */
export function typedValueOf(
  { isNumber, name, type }: KeyEdit,
  text: string,
  { declaredType, isUntyped, replaced, schemas }: TypeHints,
): string {
  const [asString, asJson, value] = [JSON.stringify(text), text.trim(), jsonIn(text)];
  if (type === 'string') return asString;
  if (value !== undefined && (type === 'json' || isNumber === true)) return asJson;
  // Marks and placeholders stand for a value of any type, and a secret is always a string.
  if (/^\{(?:encrypt|encrypted|unencrypted|aes-gcm:.*|corral:remove)\}|^\$\{/u.test(text)) return asString;
  if (hasOnlyMarks(text)) return asString;
  const asText = typeof value === 'string' ? asJson : asString;
  if (isUntyped && !isList(replaced)) return asText;
  const declared = schemas.flatMap((schema) => typesIn(schemaOf(name, schema as Schema | undefined)));
  const types = declared.length > 0 ? declared : typesOf(name, replaced);
  if (types.length === 0 && value !== null) {
    if (declaredType === 'string') return asText;
    if (declaredType === 'boolean' && BOOLEAN.test(asJson)) return asJson.toLowerCase();
    if (declaredType?.replace('integer', 'number') === kindOf(value)) return asJson;
  }
  // A variable is one text, whatever it looks like.
  const isText = typeof value === 'object' && value !== null && replaced === undefined && VARIABLE.test(name);
  const keepsSpelling = isRespelled(asJson, value) && (VARIABLE.test(name) || !namesQuantity(name));
  if (types.length === 0) return value === undefined || isText || keepsSpelling ? asText : asJson;
  const fits =
    value !== undefined && (types.includes(kindOf(value)) || (typeof value === 'number' && types.includes('integer')));
  const wasText = typeof replaced === 'string' && (isAmbiguous(replaced) || isEncrypted(replaced));
  // In place of a word such as `off`, the string "false" would switch a feature on.
  if (
    typeof value === 'boolean' &&
    declared.length === 0 &&
    types.includes('string') &&
    !wasText &&
    !VARIABLE.test(name)
  )
    throw new InvalidInputError(name, `is a string; to say what ${asJson} means, pass --type json or --type string`);
  if (types.includes('string') && (!fits || wasText)) return asText;
  if (fits || value === null) return asJson;
  if (types.includes('boolean') && BOOLEAN.test(asJson)) return asJson.toLowerCase();
  throw new InvalidInputError(
    name,
    `must be ${types.map((each) => EXAMPLES[each] ?? each).join(', or ')}; to change its type, pass --type string or --type json`,
  );
}

const BOOLEAN = /^(?:true|false)$/iu;
const VARIABLE = /^[A-Z][A-Z\d_]*$/u;
const EXAMPLES: Readonly<Record<string, string>> = {
  boolean: 'true or false',
  integer: 'integer, such as 1000',
  number: 'a number, such as 1000 or 0.5',
  array: 'a list in JSON, such as ["a", "b"]',
  object: 'an object in JSON',
};

const kindOf = (value: ConfigValue | undefined): string =>
  value === null ? 'null' : isList(value) ? 'array' : typeof value;

/** Returns the types that a key has shown by its value. Null, a removal and a reference show none. */
function typesOf(name: string, replaced: ConfigValue | undefined): string[] {
  if (isFlagDefinition(name, replaced))
    return ['object', kindOf(Object.values(replaced['variants']!)[0] as ConfigValue)];
  const isReference = typeof replaced === 'string' && hasOnlyMarks(replaced);
  const isOpen = replaced == null || isReference || replaced === REMOVE_MARK || isTree(replaced);
  return isOpen ? [] : [kindOf(replaced)];
}

/** Whether a program would get this number in another spelling, as with the version 1.10 or the commit 12e3. */
const isRespelled = (text: string, value: ConfigValue | undefined): boolean =>
  typeof value === 'number' && /\.\d*0$|e|^-0$/iu.test(text) && String(value) !== text;

export function schemaOf(name: string, schema: Schema | undefined): Schema | undefined {
  const below = (at: Schema | undefined, step: string): Schema | undefined =>
    at?.properties?.[step] ?? (/^\[?\d+\]?$/u.test(step) ? at?.items : undefined) ?? at?.additionalProperties;
  return schema?.properties?.[name] ?? name.split(/\.|(?=\[)/u).reduce(below, schema);
}

const typesIn = ({ anyOf = [], oneOf = [], type = [] }: Schema = {}): string[] =>
  [type, ...[...anyOf, ...oneOf].map((each) => typesIn(each))].flat();
