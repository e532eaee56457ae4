/** A command line has only text, so `0.50` may be a number or a version string. The existing configuration decides which it is. */
import { type ConfigApi, unlessMissing } from '@corral/api';
import type { ConfigValue, DocumentKey, Scope } from '@corral/live-config';
import { isNumeral, isRespelled, type NumberType, parseContent, valueAt } from '@corral/live-config/internal';

interface Schema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
}

/**
 * Returns the type from the schema, or else from the value that is replaced. That value is `own` in the document, or the one that the
 * document inherits.
 */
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
  // A caller who may not read the rest of the configuration can still set a value.
  return typeOfValue(own ?? valueAt(await inheritedBy(store, scope, key).catch(() => undefined), name));
}

/**
 * Returns the values that a document inherits. The defaults of a namespace have no effective configuration, so there a profile inherits
 * from the document of the same name.
 */
async function inheritedBy(
  store: ConfigApi,
  scope: Scope,
  { name, profile }: DocumentKey,
): Promise<ConfigValue | undefined> {
  if (scope.application !== undefined)
    return (await store.effective({ ...scope, profiles: profile === undefined ? [] : [profile] })).values;
  if (profile === undefined) return undefined;
  const { content, format } = await store.document({ ...scope, name });
  return parseContent(format, content, 'the document');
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
