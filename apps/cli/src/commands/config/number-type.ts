/** Reads what `numberTypeFor` needs. `config set` edits the document itself, because platforms up to 0.3.0 take no edits of keys. */
import { type ConfigApi, unlessMissing } from '@corral/api';
import type { ConfigValue, DocumentKey, Scope } from '@corral/live-config';
import {
  isNumeral,
  isRespelled,
  type NumberType,
  numberTypeFor,
  parseContent,
  valueAt,
} from '@corral/live-config/internal';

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
  const schemas = await Promise.all(
    [key.name, '*'].map((bound) => store.schema({ ...scope, name: bound }).catch(unlessMissing)),
  );
  // A caller who may not read the rest of the configuration can still set a value.
  return numberTypeFor(
    name,
    schemas,
    own ?? valueAt(await inheritedBy(store, scope, key).catch(() => undefined), name),
  );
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
