/** These functions import the keys of a scope as Consul's `PUT` writes them, but in one release. */
import {
  editKeys,
  emptyKeyTable,
  encodeKeyTable,
  isLooseScope,
  KEY_TABLE,
  placeOfKey,
  PROPERTIES_DOCUMENT,
  ScopeKeys,
} from '@corral/consul';
import { type DocumentFormat, InvalidInputError } from '@corral/live-config';
import { describeScope, documentId, ENCRYPT_MARK } from '@corral/live-config/internal';
import type { ImportedDocument } from '../files/imported-document.js';
import { PRECEDENCE } from '../files/preserve-values.js';
import { ImportError } from '../import-error.js';
import type { ExportedKey } from './consul-export.js';
import type { PresentScope } from './consul-scope.js';

/** An import by release 0.2.0 made these documents without a table of keys, so they only look like published ones. */
const IMPORTED_DOCUMENTS = [PROPERTIES_DOCUMENT, PRECEDENCE];

/**
 * Returns the documents that change when a scope's keys are written one by one, or `undefined` if the keys are to be converted instead.
 *
 * A conversion puts single keys into a document of their own, as strings. There they would override the values of published documents, and
 * the schemas of those would not check them. Whole files need no such care, because they become the document `main`. The keys of a loose
 * scope are unrelated, so there is nothing to convert.
 *
 * @throws InvalidInputError if a key would get around a schema
 */
export async function editsFor(
  present: PresentScope,
  keys: readonly ExportedKey[],
): Promise<ImportedDocument[] | undefined> {
  const { defaults, release, schemas, scope } = present;
  const places = keys.map(({ key }) => placeOfKey(key));
  const hasSingleKeys = places.some(({ file, property }) => file === undefined && property !== undefined);
  if (isLooseScope(scope) || (hasSingleKeys && schemas.size > 0)) return writeKeys(present, keys);
  const isPublished = [...release.native, ...(defaults?.release.native ?? [])].some(
    ({ name }) => !IMPORTED_DOCUMENTS.includes(name),
  );
  // Only a conversion splits files into profiles, and encrypts marked values.
  const needsConversion =
    places.some(({ file }) => file !== undefined) || keys.some(({ value }) => value.includes(ENCRYPT_MARK));
  if (!hasSingleKeys || !isPublished || needsConversion) return undefined;
  try {
    return await writeKeys(present, keys);
  } catch (error) {
    // Without a schema, a conversion can store what no document can take, such as an item of an inherited list.
    if (error instanceof InvalidInputError) return undefined;
    throw error;
  }
}

/**
 * Returns all documents of a scope whose keys were written one by one. `converted` are those that keys of other scopes yield for it, as
 * `shop-eu.yml` does for `shop`. @throws ImportError
 */
export function editedDocuments(
  present: PresentScope,
  edits: readonly ImportedDocument[],
  converted: readonly ImportedDocument[],
): ImportedDocument[] {
  const editedIds = new Set(edits.map(documentId));
  const contested = converted.find((document) => editedIds.has(documentId(document)));
  if (contested !== undefined)
    throw new ImportError(
      `nothing was imported, because both a file and single keys would change the document ${documentId(contested)} of ${describeScope(present.scope)}; remove one of them from the export`,
    );
  const changed = [...edits, ...converted.map((document) => present.merge(document))];
  // The unchanged documents are named too, so that the scope has a row in the result.
  const changedIds = new Set(changed.map(documentId));
  const others = present.documents.filter((document) => !changedIds.has(documentId(document)));
  return [...changed, ...others.map((document) => ({ ...document, content: document.stored }))];
}

async function writeKeys(
  { defaults, release, schemas, scope }: PresentScope,
  keys: readonly ExportedKey[],
): Promise<ImportedDocument[]> {
  const dataFormat = keys.some(({ key }) => placeOfKey(key).file === 'data') ? 'yaml' : 'none';
  const changes = await editKeys(new ScopeKeys(release, defaults?.release, dataFormat), keys, schemas);
  return changes.map((change): ImportedDocument => {
    const { name, profile } = change;
    if (change.delete !== true)
      return { name, profile, format: change.format as DocumentFormat, content: change.content };
    // An import deletes no document, so one whose last key has moved elsewhere is left empty.
    return name === KEY_TABLE
      ? { name, format: 'text', content: encodeKeyTable(scope, emptyKeyTable()) }
      : { name, profile, format: 'properties', content: '' };
  });
}
