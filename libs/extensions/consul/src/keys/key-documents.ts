import type { ConfigValue, KeyRing, Scope } from '@corral/live-config';
import {
  clearDocument,
  decryptAhead,
  hasEncryptedValues,
  levelDocument,
  type LevelDocument,
  maskedLevel,
  parseInBackground,
  readDocuments,
  type ReleaseRecord,
  type ScopeReader,
} from '@corral/live-config/internal';

/** A document from which keys are read. Its `value` has only texts, so that `1.10` stays as it was written. */
export interface KeyDocument extends LevelDocument {
  /** This is the value that subscribers get, with its numbers and booleans. */
  readonly typed: ConfigValue;
  /** Edits begin with this text. It keeps the ciphertext of single values, so that an edit leaves other secrets untouched. */
  readonly editable: string;
  /** The document is encrypted as a whole, and `editable` is its clear text. */
  readonly isEncrypted: boolean;
}

export interface KeyReading {
  readonly keys: KeyRing | undefined;
  readonly masksSecrets: boolean;
  readonly signal: AbortSignal;
}

/** Reads the documents of one release, of all profiles. @throws KeyMissingError | IntegrityError */
export async function readKeyDocuments(
  reader: ScopeReader,
  scope: Scope,
  record: ReleaseRecord,
  { keys, masksSecrets, signal }: KeyReading,
): Promise<KeyDocument[]> {
  const stored = await readDocuments(reader, scope, record, { inline: {}, signal }, undefined);
  const documents: KeyDocument[] = [];
  for (const document of masksSecrets ? stored : await decryptAhead(stored, scope, keys)) {
    const isEncrypted = document.encrypted;
    if (masksSecrets && (isEncrypted || hasEncryptedValues(document.content))) {
      const masked = maskedLevel(document, scope, keys);
      documents.push({ ...masked, typed: masked.value, editable: masked.content, isEncrypted });
      continue;
    }
    const level = levelDocument(clearDocument(document, scope, keys));
    const editable = isEncrypted ? level.content : document.content;
    documents.push({ ...level, value: await parseAsTexts(level), typed: level.value, editable, isEncrypted });
  }
  return documents;
}

/** Parses a document so that every value is the text that was written. */
export async function parseAsTexts(level: LevelDocument): Promise<ConfigValue> {
  // These formats have only texts, so they need not be parsed again.
  return level.format === 'properties' || level.format === 'text' ? level.value : parseInBackground('texts', level);
}
