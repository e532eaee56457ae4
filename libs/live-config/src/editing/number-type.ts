/** An edit has only text, so `0.50` may be a number or a version string. The existing configuration decides which it is. */
import type { ConfigValue } from '../values/tree.js';
import { isNumeral, type NumberType } from './set-value.js';

interface Schema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
}

/** Returns the type from the first schema that states one, or else from the value that is replaced. */
export function numberTypeFor(
  name: string,
  schemas: readonly unknown[],
  replaced: ConfigValue | undefined,
): NumberType | undefined {
  return (
    schemas.flatMap((schema) => typeInSchema(schema as Schema | undefined, name) ?? [])[0] ?? typeOfValue(replaced)
  );
}

/** A word such as `auto` says nothing about the number that replaces it, but the string `1.9` does. */
function typeOfValue(value: ConfigValue | undefined): NumberType | undefined {
  if (typeof value === 'number') return 'number';
  return typeof value === 'string' && isNumeral(value) ? 'string' : undefined;
}

/** Returns nothing if the schema allows both types, or does not state one plainly. */
function typeInSchema(schema: Schema | undefined, name: string): NumberType | undefined {
  const below = (at: Schema | undefined, step: string): Schema | undefined =>
    at?.properties?.[step] ?? (/^\[?\d+\]?$/u.test(step) ? at?.items : undefined) ?? at?.additionalProperties;
  const types = [(schema?.properties?.[name] ?? name.split(/\.|(?=\[)/u).reduce(below, schema))?.type].flat();
  const isNumber = types.includes('number') || types.includes('integer');
  if (isNumber === types.includes('string')) return undefined;
  return isNumber ? 'number' : 'string';
}
