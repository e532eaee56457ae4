/** These functions import the keys of a scope as Consul's `PUT` writes them, but in one release. */
import type { DocumentFormat } from '@corral/live-config';
import {
  documentId,
  editKeys,
  emptyKeyTable,
  encodeKeyTable,
  ENCRYPT_MARK,
  isLooseScope,
  KEY_TABLE,
  placeOfKey,
  ScopeKeys,
} from '@corral/live-config/internal';
import type { ExportedKey } from './consul-export.js';
import type { PresentScope } from './consul-scope.js';
import type { ImportedDocument } from './imported-document.js';

/**
 * Says whether a scope's keys must be written one by one instead of being converted. A conversion puts single keys into a document of
 * their own, as strings. They would override the values of other documents there, and no schema of those would check them. The keys of a
 * loose scope are unrelated, so there is nothing to convert.
 */
export function needsEdits({ defaults, release, schemas, scope }: PresentScope, keys: readonly ExportedKey[]): boolean {
  if (isLooseScope(scope) || schemas.size > 0) return true;
  const hasDocuments = release.native.length + (defaults?.release.native.length ?? 0) > 0;
  // Only a conversion splits files into profiles, and encrypts marked values.
  return (
    hasDocuments && keys.every(({ key, value }) => placeOfKey(key).file === undefined && !value.includes(ENCRYPT_MARK))
  );
}

/** Returns the documents that the scope has once the keys are written. @throws InvalidInputError */
export async function editedDocuments(
  present: PresentScope,
  keys: readonly ExportedKey[],
): Promise<ImportedDocument[]> {
  const { defaults, release, schemas, scope } = present;
  const dataFormat = keys.some(({ key }) => placeOfKey(key).file === 'data') ? 'yaml' : 'none';
  const changes = await editKeys(new ScopeKeys(release, defaults?.release, dataFormat), keys, schemas);
  const changed = changes.map((change): ImportedDocument => {
    const { name, profile } = change;
    if (change.delete !== true)
      return { name, profile, format: change.format as DocumentFormat, content: change.content };
    // An import deletes no document, so one whose last key has moved elsewhere is left empty.
    return name === KEY_TABLE
      ? { name, format: 'text', content: encodeKeyTable(scope, emptyKeyTable()) }
      : { name, profile, format: 'properties', content: '' };
  });
  // The unchanged documents are named too, so that the scope has a row in the result.
  const changedIds = new Set(changed.map(documentId));
  const others = present.documents.filter((document) => !changedIds.has(documentId(document)));
  return [...changed, ...others.map((document) => ({ ...document, content: document.stored }))];
}
