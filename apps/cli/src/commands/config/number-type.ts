/** A command line has only text, so `0.50` may be a ratio or a version. What the configuration already says decides. */
import { type ConfigApi, unlessMissing } from '@corral/api';
import type { ConfigValue, DocumentKey, Scope } from '@corral/live-config';
import { valueAt } from '@corral/live-config/internal';
import { isNumeral, isRespelled, type NumberType } from './set-value.js';

interface Schema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
}

/** Follows the schema, and otherwise the value that is replaced: `own` in the document, or the one that the document inherits. */
export async function numberTypeOf(
  store: ConfigApi,
  { key, own, scope }: { readonly scope: Scope; readonly key: DocumentKey; readonly own: ConfigValue | undefined },
  { name, value }: { readonly name: string; readonly value: string },
): Promise<NumberType | undefined> {
  if (!isNumeral(value) || (typeof own === 'number' && !isRespelled(value))) return undefined;
  for (const bound of [key.name, '*']) {
    const type = typeInSchema((await store.schema({ ...scope, name: bound }).catch(unlessMissing)) as Schema, name);
    if (type !== undefined) return type;
  }
  if (own !== undefined || !isRespelled(value) || scope.application === undefined) return typeOfValue(own);
  const { values } = await store.effective({ ...scope, profiles: key.profile === undefined ? [] : [key.profile] });
  return typeOfValue(valueAt(values, name));
}

/** A word such as `auto` says nothing about the number that replaces it, but the string `1.9` does. */
export function typeOfValue(value: ConfigValue | undefined): NumberType | undefined {
  if (typeof value === 'number') return 'number';
  return typeof value === 'string' && isNumeral(value) ? 'string' : undefined;
}

/** Returns nothing if the schema allows both types, or does not state one plainly. */
export function typeInSchema(schema: Schema | undefined, name: string): NumberType | undefined {
  const below = (at: Schema | undefined, step: string): Schema | undefined =>
    at?.properties?.[step] ?? (/^\[?\d+\]?$/u.test(step) ? at?.items : undefined) ?? at?.additionalProperties;
  const types = [(schema?.properties?.[name] ?? name.split(/\.|(?=\[)/u).reduce(below, schema))?.type].flat();
  const isNumber = types.includes('number') || types.includes('integer');
  if (isNumber === types.includes('string')) return undefined;
  return isNumber ? 'number' : 'string';
}
