import { nextTurn, Pace, workOf } from '../values/background/pace.js';
import { budgetOf } from '../values/background/run-in-background.js';
import type { StoredDocument } from '../values/documents.js';
import type { LevelDocument } from '../values/effective.js';
import { decryptDocument, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { keyIdOf, MASK, maskTokens } from '../values/encryption/encrypted-value.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import { parseContent } from '../values/formats/parse.js';
import { documentId, type DocumentKey, type Scope } from '../values/names.js';
import { type ConfigValue, isTree } from '../values/tree.js';
import type { ScopeReader } from '../znodes/scope-reader.js';
import { isLarge, parseAhead, parseCached, parseInBackground, valueCache } from './content-cache.js';
import type { CurrentRelease } from './current-release.js';
import { rewriteSecrets, rewriteWorkOf } from './offload.js';
import type { DocumentEntry, ReleaseRecord } from './record.js';

/** What contents are needed for, and where they may be at hand. */
export interface Reading {
  readonly inline?: CurrentRelease['inline'] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The documents of a release that a combination of profiles (or, without one, any) sees, with their contents. */
export async function readDocuments(
  reader: ScopeReader,
  scope: Scope,
  record: ReleaseRecord,
  { inline, signal }: Reading,
  profiles?: readonly string[],
): Promise<StoredDocument[]> {
  const wanted = record.documents.filter(({ profile }) => isSeen(profile, profiles));
  const read = async (entry: DocumentEntry): Promise<StoredDocument> =>
    storedDocument(entry, await reader.content(scope, entry.content, inline, signal));
  const documents: StoredDocument[] = [];
  for (const batch of batchesOf(wanted)) documents.push(...(await Promise.all(batch.map(read))));
  const unparsed = documents.filter(
    ({ encrypted, format, hash }) => !encrypted && valueCache.get(hash, format) === undefined,
  );
  if (unparsed.reduce((sum, { format, content }) => sum + workOf(format, content), 0) <= 1) return documents;
  const pace = new Pace();
  for (const document of unparsed) {
    const { hash, format, content } = document;
    await pace.before(workOf(format, content));
    if (isLarge(format, content))
      await parseAhead(hash, format, content, documentId(document), budgetOf(scope, Infinity));
    else parseCached(hash, format, content, documentId(document));
  }
  await nextTurn();
  return documents;
}

/** Replies that arrive together are decompressed and verified in one turn of the event loop. */
const BATCH_BYTES_MAX = 256 * 1024;

export function batchesOf(entries: readonly DocumentEntry[]): DocumentEntry[][] {
  const batches: DocumentEntry[][] = [];
  let sizeBytes = Infinity;
  for (const entry of entries) {
    if (sizeBytes + entry.content.sizeBytes > BATCH_BYTES_MAX) {
      batches.push([]);
      sizeBytes = 0;
    }
    batches.at(-1)!.push(entry);
    sizeBytes += entry.content.sizeBytes;
  }
  return batches;
}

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

/** Reads the schemas of a release by their names. @throws IntegrityError */
export async function readSchemas(
  reader: ScopeReader,
  scope: Scope,
  { schemas }: Pick<ReleaseRecord, 'schemas'>,
  { inline, signal }: Reading,
): Promise<Map<string, unknown>> {
  const read = new Map<string, unknown>();
  for (const [name, ref] of Object.entries(schemas))
    read.set(name, JSON.parse(await reader.content(scope, ref, inline, signal)));
  return read;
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

function isSeen(profile: string | undefined, profiles: readonly string[] | undefined): boolean {
  return profile === undefined || profiles === undefined || profiles.includes(profile);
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
