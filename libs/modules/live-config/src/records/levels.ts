import { Pace } from '../values/background/pace.js';
import { budgetOf } from '../values/background/run-in-background.js';
import type { StoredDocument } from '../values/documents.js';
import type { LevelDocument } from '../values/effective.js';
import { decryptDocument, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { keyIdOf, MASK, maskTokens } from '../values/encryption/encrypted-value.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import { parseContent } from '../values/formats/parse.js';
import { documentId, type DocumentKey, type Scope } from '../values/names.js';
import { type ConfigValue, isTree } from '../values/tree.js';
import { parseCached, parseInBackground } from './content-cache.js';
import { rewriteSecrets, rewriteWorkOf } from './offload.js';
import type { DocumentEntry } from './record.js';

/** A document whose clear form is at hand. */
type OpenedDocument = StoredDocument & { readonly opened?: LevelSource };

/**
 * Decrypts and parses ahead what would block the event loop in `clearDocument` and `levelsOf`. Only the returned copies hold the
 * secrets, because the given documents may be shared. @throws as `clearDocument`
 */
export async function decryptAhead(
  documents: readonly StoredDocument[],
  scope: Scope,
  keys: KeyRing | undefined,
  isWanted = ({ content }: StoredDocument): boolean => hasEncryptedValues(content),
): Promise<readonly StoredDocument[]> {
  if (documents.filter(isWanted).reduce((sum, document) => sum + rewriteWorkOf(document), 0) <= 1) return documents;
  const pace = new Pace();
  const copies: OpenedDocument[] = [...documents];
  for (const [index, document] of documents.entries()) {
    if (!isWanted(document)) continue;
    await pace.before(rewriteWorkOf(document));
    const { content } = await rewriteSecrets('decrypt', document, scope, keys);
    const value = await parseInBackground('values', { ...document, content }, budgetOf(scope, Infinity));
    copies[index] = { ...document, opened: { ...document, content, encrypted: false, value } };
  }
  return copies;
}

/** What a document's value is read from. */
type LevelSource = Pick<StoredDocument, 'profile' | 'name' | 'format' | 'content' | 'encrypted'> & {
  /** Only when the content is, byte for byte, the stored one with this hash: then it is parsed once for all of this process. */
  readonly contentHash?: string;
  /** If it was parsed ahead. */
  readonly value?: ConfigValue;
};

/** A document that was read from the ensemble, as it is stored. */
export function asStored(document: StoredDocument): LevelSource {
  return { ...document, contentHash: document.hash };
}

/** A document that was read from the ensemble, in the clear. @throws KeyMissingError | IntegrityError | ParseError */
export function clearDocument(document: OpenedDocument, scope: Scope, keys: KeyRing | undefined): LevelSource {
  if (document.opened !== undefined) return document.opened;
  const clear = decryptDocument(document, scope, keys);
  return clear === document ? asStored(document) : { ...document, content: clear.content, encrypted: false };
}

/** Reads stored documents into their values in the clear. @throws as `clearDocument` */
export async function clearLevels(
  documents: readonly StoredDocument[],
  scope: Scope,
  keys: KeyRing | undefined,
): Promise<LevelDocument[]> {
  return levelsOf((await decryptAhead(documents, scope, keys)).map((each) => clearDocument(each, scope, keys)));
}

/** Reads documents into values. One that is still encrypted whole is a text: its values are unknown. */
export function levelsOf(documents: readonly LevelSource[]): LevelDocument[] {
  return documents.map((document) => levelDocument(document.encrypted ? { ...document, format: 'text' } : document));
}

/**
 * Reads a document. With the hash of its content it is read once for all of this process.
 * @throws ParseError | InvalidInputError | TooLargeError
 */
export function levelDocument(
  document: DocumentKey & Pick<LevelSource, 'format' | 'content' | 'contentHash' | 'value'>,
): LevelDocument {
  const { profile, name, format, content, contentHash } = document;
  const id = documentId(document);
  const value =
    document.value ??
    (contentHash === undefined ? parseContent(format, content, id) : parseCached(contentHash, format, content, id));
  return { ...(profile === undefined ? {} : { profile }), name, format, content, value };
}

/** A document of a release with its content. */
export function storedDocument(
  { profile, name, format, encrypted, content: { hash, sizeBytes } }: DocumentEntry,
  content: string,
  isEncrypted = encrypted,
): StoredDocument {
  const key = profile === undefined ? { name } : { profile, name };
  return { ...key, format, content, hash, sizeBytes, encrypted: isEncrypted };
}

/**
 * A document with `{encrypted}` in the place of every secret. One that is encrypted whole keeps its names if the key is at hand:
 * without them, values that it overrides would be shown as effective.
 */
export function maskedLevel(document: StoredDocument, scope: Scope, keys: KeyRing | undefined): LevelDocument {
  const { content, encrypted } = document;
  if (!encrypted) {
    const level = levelDocument(asStored(document));
    if (!hasEncryptedValues(content)) return level;
    const value = mapLeaves(level.value, (leaf) => (typeof leaf === 'string' ? maskTokens(leaf) : leaf));
    return { ...level, content: maskTokens(content), value };
  }
  const hasKey = keys?.key(keyIdOf(content) ?? '') !== undefined;
  if (!hasKey) return levelDocument({ ...document, format: 'text', content: MASK });
  const level = levelDocument(clearDocument(document, scope, keys));
  return { ...level, content: MASK, value: mapLeaves(level.value, () => MASK) };
}

export function mapLeaves(value: ConfigValue, change: (leaf: ConfigValue) => ConfigValue): ConfigValue {
  if (Array.isArray(value)) return (value as readonly ConfigValue[]).map((item) => mapLeaves(item, change));
  if (!isTree(value)) return change(value);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapLeaves(item, change)]));
}
