/** A person types only text, so `15` may be a number or a version. The writer, a schema or the replaced value decides which it is. */
import { isEncrypted } from '../encryption/encrypted-value.js';
import { InvalidInputError } from '../errors.js';
import { jsonIn } from '../keys/key-names.js';
import type { KeyEdit } from '../keys/types.js';
import { REMOVE_MARK } from '../values/removals.js';
import type { ConfigValue } from '../values/tree.js';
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
  /** Properties have no types, but only strings and lists. */
  readonly isUntyped: boolean;
  /** A program whose other values are properties usually expects JSON as text. */
  readonly isBesideProperties: boolean;
}

/** Whether a text could mean something other than a string. */
export const isAmbiguous = (text: string): boolean => !['string', 'undefined'].includes(typeof jsonIn(text));

/** Returns the value of an edit as JSON, and a warning if the writer may have meant another type. */
export function typedValueOf(
  { isNumber, name, type }: KeyEdit,
  text: string,
  { isBesideProperties, isUntyped, replaced, schemas }: TypeHints,
): { readonly json: string; readonly warning?: string | undefined } {
  const [asString, asJson, value] = [{ json: JSON.stringify(text) }, { json: text.trim() }, jsonIn(text)];
  if (type === 'string') return asString;
  if (value === undefined) return { ...asString, warning: doubtOfText(name, text, replaced) };
  if (type === 'json' || isNumber === true || typeof value === 'string') return asJson;
  if (isUntyped) return isList(value) && typeof replaced !== 'string' ? asJson : asString;
  const types = schemas.flatMap((schema) => typesIn(schemaOf(name, schema as Schema | undefined)));
  const kind = value === null ? 'null' : isList(value) ? 'array' : typeof value;
  const fits = types.includes(kind) || (kind === 'number' && types.includes('integer'));
  const part = /^[A-Z][A-Z\d_]*$/u.test(name) ? 'variable' : isBesideProperties ? 'property' : undefined;
  const isRespelledNumber = isRespelled(text.trim(), value);
  const asTyped = isRespelledNumber
    ? {
        ...asJson,
        warning: `${name} is a number, and loses its spelling; to keep that, give the type string, as with --type string`,
      }
    : asJson;
  if (fits !== types.includes('string')) return fits ? asTyped : asString;
  // A program that reads the key as a string would otherwise get another type without notice.
  const asRetyped = {
    ...asJson,
    warning: `${name} was a string and is now read as JSON; to keep a string, give the type string, as with --type string`,
  };
  // An empty string is a placeholder that has no type, except among variables and properties, which are all texts.
  if (typeof replaced === 'string' && replaced !== REMOVE_MARK && (replaced !== '' || part !== undefined)) {
    if (isAmbiguous(replaced) || isEncrypted(replaced)) return asString;
    // A word such as `auto` may stand where the program also takes a number. The string "false" would switch a feature on.
    if (fits) return asTyped;
    if (typeof value === 'boolean') return asRetyped;
    return {
      ...asString,
      warning: `${name} stays a string; to change its type, give the type json, as with --type json`,
    };
  }
  if (replaced === undefined && typeof value === 'object' && value !== null && part !== undefined)
    return {
      ...asJson,
      warning: `${name} becomes one ${part} for each of its parts; for one ${part} with this text, give the type string, as with --type string`,
    };
  if (typeof replaced === 'number' || !isRespelledNumber) return replaced === '' && !fits ? asRetyped : asTyped;
  return { ...asString, warning: `${name} is set to a string; write a number without trailing zeros or an exponent` };
}

/** Text that is no JSON becomes a string, which in place of another type is usually a slip. @throws InvalidInputError for a mistyped list */
function doubtOfText(name: string, text: string, replaced: ConfigValue | undefined): string | undefined {
  // An address such as [::1]:80 and a pattern such as [a-z]+ go on after their bracket, so they are not meant as lists.
  if (Array.isArray(replaced) && text.trimStart().startsWith('[') && !/\][^\s,\]"'][^\]]*$/u.test(text))
    throw new InvalidInputError(
      name,
      'is a list, but the new one is not valid JSON; put its strings in double quotes, and no comma after the last item',
    );
  const kind = Array.isArray(replaced) ? 'list' : typeof replaced;
  const isMarkOrPlaceholder = /^\$?\{/u.test(text);
  if (isMarkOrPlaceholder || !['boolean', 'list', 'number'].includes(kind)) return undefined;
  return `${name} was a ${kind} and becomes a string, because the text is not valid JSON`;
}

/** Whether a program would get this number in another spelling, as with the version 1.10 or the commit 12e3. */
const isRespelled = (text: string, value: ConfigValue): boolean =>
  typeof value === 'number' && /\.\d*0$|e|^-0$/iu.test(text) && String(value) !== text;

export function schemaOf(name: string, schema: Schema | undefined): Schema | undefined {
  const below = (at: Schema | undefined, step: string): Schema | undefined =>
    at?.properties?.[step] ?? (/^\[?\d+\]?$/u.test(step) ? at?.items : undefined) ?? at?.additionalProperties;
  return schema?.properties?.[name] ?? name.split(/\.|(?=\[)/u).reduce(below, schema);
}

const typesIn = ({ anyOf = [], oneOf = [], type = [] }: Schema = {}): string[] =>
  [type, ...[...anyOf, ...oneOf].map((each) => typesIn(each))].flat();
