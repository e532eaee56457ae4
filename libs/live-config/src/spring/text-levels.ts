import { isLarge, parseInBackground } from '../ensemble/content-cache.js';
import type { LevelDocument } from '../effective.js';
import { hasEncryptedValues } from '../encryption/encrypted-document.js';
import type { KeyRing } from '../encryption/key-ring.js';
import type { ScopeReader } from '../ensemble/scope-reader.js';
import { parseTexts } from '../formats/parse.js';
import { documentId, type Scope } from '../names.js';
import { clearDocument, decryptAhead, readDocuments } from '../store/reading/levels.js';
import { maskedLevel } from '../store/reading/masked-level.js';

export interface TextReading {
  readonly keys: KeyRing | undefined;
  readonly masksSecrets: boolean;
  readonly signal: AbortSignal;
}

/**
 * The documents of one release, of all profiles, for stores that hold only text: `1.10` stays as it was written.
 * @throws NotFoundError | KeyMissingError | IntegrityError
 */
export async function readTextLevels(
  reader: ScopeReader,
  scope: Scope,
  release: number,
  { keys, masksSecrets, signal }: TextReading,
): Promise<LevelDocument[]> {
  const record = await reader.recordOf(scope, release, signal);
  const stored = await readDocuments(reader, scope, record, { inline: {}, signal }, undefined);
  const levels: LevelDocument[] = [];
  for (const document of masksSecrets ? stored : await decryptAhead(stored, scope, keys)) {
    if (masksSecrets && (document.encrypted || hasEncryptedValues(document.content))) {
      levels.push(maskedLevel(document, scope, keys));
      continue;
    }
    const { content, format, name, profile } = clearDocument(document, scope, keys);
    const id = documentId(document);
    const value = isLarge(format, content)
      ? await parseInBackground({ how: 'texts', format, content, document: id })
      : parseTexts(format, content, id);
    levels.push({ content, format, name, profile, value });
  }
  return levels;
}
