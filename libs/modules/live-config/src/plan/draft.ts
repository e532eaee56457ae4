import type { OptionNames } from '@corral/primitives';
import { parseInBackground, textCache, valueCache } from '../records/content-cache.js';
import { encodeContent, type EncodedContent, encodeLargeContent } from '../records/content.js';
import type { CurrentRelease } from '../records/current-release.js';
import { convertInBackground, rewriteSecrets, rewriteWorkOf } from '../records/offload.js';
import type { DocumentEntry, ReleaseRecord } from '../records/record.js';
import type { DocumentChangeInfo, OutsideEdit, ReleaseResult } from '../records/types.js';
import { Pace } from '../values/background/pace.js';
import type { TimeBudget } from '../values/background/run-in-background.js';
import { checkFlag, checkOneOf, checkOptionNames } from '../values/check-value.js';
import { type DocumentChange, type DocumentDelete, type DocumentWrite, SOURCE_FORMATS } from '../values/documents.js';
import { ENCRYPT_MARK, type EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { isEncrypted, MASK } from '../values/encryption/encrypted-value.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import { InvalidInputError, NotFoundError, TooLargeError } from '../values/errors.js';
import { limits } from '../values/limits.js';
import {
  byId,
  checkDocumentKey,
  checkName,
  documentId,
  KEY_TABLE,
  PROPERTIES_DOCUMENT,
  type Scope,
  type DocumentKeyName,
} from '../values/names.js';
import { type ConfigValue, leavesOf } from '../values/tree.js';
import { checkNewSchema } from '../values/validation/check-schemas.js';
import { APPLICATION_SCHEMA } from '../values/validation/schema-check.js';
import type { NewSupply } from './supplies.js';

/** For each document. */
const WARNINGS_MAX = 10;
/** One release may add this much to a scope that is above its limit. */
const EDIT_BYTES_MAX = 4096;
/** A shorter document costs little to compress well. */
const QUICK_CHARACTERS_MIN = 32_768;

/** What a new release is to hold. */
export interface Draft {
  readonly documents: readonly DocumentEntry[];
  readonly schemas: ReleaseRecord['schemas'];
  /** Contents that the release before does not have. */
  readonly contents: readonly EncodedContent[];
  readonly rollbackOf?: number;
  readonly revertOf?: number | undefined;
  readonly alsoReverts?: readonly number[] | undefined;
  /** Set if the change only takes features from users. */
  readonly narrowsFlags?: true | undefined;
  /** What must be remembered of the source that the draft comes from. */
  readonly supply?: NewSupply;
  /** What the author should know. It is not stored. */
  readonly findings?: Pick<ReleaseResult, 'failedRelease' | 'kept' | 'warnings'> & {
    readonly keptSecrets?: readonly DocumentKeyName[] | undefined;
    readonly undone?: readonly OutsideEdit[];
    /** The keys that the file has changed to the value that they have already. */
    readonly confirmed?: readonly DocumentKeyName[];
    /** The documents of the file that differ from what is remembered of it. */
    readonly news?: readonly string[] | undefined;
  };
  /** The schemas that validate a rollback in place of those that it stores. */
  readonly judgedBy?: ReleaseRecord['schemas'];
  /** Releases that must still be there when this one is made. */
  readonly sources?: readonly number[];
}

/** Makes the draft from the release that it follows. Called again when another client released first. */
export type DraftBuilder = (base: ReleaseRecord) => Draft | Promise<Draft>;

/** A document that was checked, encrypted and encoded: it does not depend on the release it goes into. */
export interface PreparedWrite {
  readonly id: string;
  readonly entry: DocumentEntry;
  readonly content: EncodedContent;
  /** The document in a format that is stored, before anything in it was encrypted. */
  readonly given: EncryptableDocument;
  /** The document in the form in which it will be stored. */
  readonly stored: EncryptableDocument;
  /** The request did not say whether the whole document is encrypted. */
  readonly inheritsEncryption: boolean;
  readonly warnings: readonly string[];
}

export type PreparedChange = PreparedWrite | { readonly id: string; readonly entry: undefined };

/** The values of documents by their contents. */
type Parsed = ReadonlyMap<string, ConfigValue>;

/** Viewers get this content for a document that is one secret. */
export const isDocumentMask = ({ content }: Pick<EncryptableDocument, 'content'>): boolean => content.trim() === MASK;

/**
 * Checks changes, encrypts what is marked, and parses each document whose content is not in `parsed`.
 * @throws every error of a bad document, naming the field.
 */
export async function prepareChanges(
  changes: readonly DocumentChange[],
  scope: Scope,
  keys: KeyRing | undefined,
  budget: TimeBudget,
  parsed?: Parsed,
): Promise<readonly PreparedChange[]> {
  const prepared = new Map<string, PreparedChange>();
  const pace = new Pace();
  for (const [i, change] of checkChanges(changes).entries()) {
    const field = `changes[${i}]`;
    const made = await prepare(change, field, { scope, keys, budget, pace }, parsed);
    if (prepared.has(made.id)) throw new InvalidInputError(field, `changes ${made.id} a second time`);
    prepared.set(made.id, made);
  }
  return [...prepared.values()];
}

/** Checks the list, and the fields that name each document. @throws InvalidInputError | TooLargeError */
export function checkChanges(changes: readonly DocumentChange[]): readonly DocumentChange[] {
  const given: unknown = changes;
  if (!Array.isArray(given)) throw new InvalidInputError('changes', 'must be a list');
  if (changes.length > limits.changesMax)
    throw new TooLargeError('number of changes', changes.length, limits.changesMax);
  for (const [i, change] of changes.entries()) checkOptionNames(change, CHANGE, `changes[${i}]`);
  return changes;
}

async function prepare(
  change: DocumentChange,
  field: string,
  { scope, keys, budget, pace }: { scope: Scope; keys: KeyRing | undefined; budget: TimeBudget; pace: Pace },
  parsed: Parsed | undefined,
): Promise<PreparedChange> {
  const key = checkDocumentKey(change, field);
  const id = documentId(key);
  if (change.delete === true) return { id, entry: undefined };
  const source = checkWrite(change, field);
  const { format, content } = await convertInBackground(source, id, budget);
  // What `getDocument` or an export gave for a document that is encrypted whole.
  const isToken = format !== 'text' && isEncrypted(content.trim());
  const encrypted = source.encrypted || isToken;
  const given = { ...key, format, content: isToken ? content.trim() : content, encrypted };
  await pace.before(rewriteWorkOf(given));
  const prepared = await prepareWrite(given, scope, keys, budget, parsed);
  return { ...prepared, inheritsEncryption: change.encrypted === undefined };
}

/** Encrypts, parses and encodes one document. @throws every error of a bad document */
export async function prepareWrite(
  given: EncryptableDocument,
  scope: Scope,
  keys: KeyRing | undefined,
  budget: TimeBudget,
  parsed?: Parsed,
): Promise<PreparedWrite> {
  const { content: _content, ...described } = given;
  const { encrypted, format } = given;
  const id = documentId(given);
  if (isDocumentMask(given) && format !== 'text') {
    // A mask is not in the document's format, and `keepSecrets` replaces or refuses it.
    const content = await encodeLargeContent(given.content);
    const entry = { ...described, content: content.ref };
    return {
      id,
      entry,
      content,
      given,
      stored: { ...given, encrypted: false },
      inheritsEncryption: false,
      warnings: [],
    };
  }
  const stored = await rewriteSecrets('encrypt', given, scope, keys, budget);
  const clear = encrypted ? (await rewriteSecrets('decrypt', stored, scope, keys, budget)).content : stored.content;
  // Every write of one of Consul's keys stores these documents again, and the next write reads them back.
  const holdsKeys =
    [KEY_TABLE, PROPERTIES_DOCUMENT].includes(given.name) && stored.content.length > QUICK_CHARACTERS_MIN;
  const encoded = await encodeLargeContent(stored.content, holdsKeys ? 'quick' : 'usual');
  if (holdsKeys) textCache.set(encoded.ref.hash, stored.content);
  const value = parsed?.get(clear) ?? (await parseInBackground('new', { ...given, content: clear }, budget));
  // The validation and the subscribers of this process need not parse it again. What was decrypted is not kept.
  if (clear === stored.content && format !== 'text') valueCache.set(encoded.ref.hash, format, value, clear.length);
  const entry = { ...described, content: encoded.ref };
  const warnings = stored.content.includes(ENCRYPT_MARK) ? misplacedMarks(id, value) : [];
  return { id, entry, content: encoded, given, stored, inheritsEncryption: false, warnings };
}

/** `value` has been encrypted, so every mark in it is one without effect. The warnings name no value. */
function misplacedMarks(id: string, value: ConfigValue): string[] {
  return [...leavesOf(value)]
    .filter(([, leaf]) => typeof leaf === 'string' && leaf.includes(ENCRYPT_MARK))
    .slice(0, WARNINGS_MAX)
    .map(
      ([pointer]) =>
        `${id}${pointer} keeps the mark as a part of its text: ${ENCRYPT_MARK} works only at the start of a value; move it there${pointer === '' ? ', or encrypt a plain text as a whole' : ''}`,
    );
}

function checkWrite(
  change: DocumentWrite,
  field: string,
): Required<Pick<DocumentWrite, 'format' | 'content'>> & { encrypted: boolean } {
  const { format, content, encrypted = false } = change;
  checkOneOf(`${field}.format`, format, SOURCE_FORMATS);
  if (typeof content !== 'string') throw new InvalidInputError(`${field}.content`, 'must be a string');
  const sizeBytes = Buffer.byteLength(content);
  if (sizeBytes > limits.documentBytesMax) {
    throw new TooLargeError(`size of ${field}.content in bytes`, sizeBytes, limits.documentBytesMax);
  }
  checkFlag(`${field}.encrypted`, encrypted);
  return { format, content, encrypted };
}

const bytesOf = (documents: readonly DocumentEntry[]): number =>
  documents.reduce((sum, { content }) => sum + content.sizeBytes, 0);

/** Lays changes over a release. @throws NotFoundError when what is to be deleted is not there; TooLargeError */
export function applyChanges(base: ReleaseRecord, changes: readonly PreparedChange[]): Draft {
  const documents = byId(base.documents);
  const contents = new Map<string, EncodedContent>();
  for (const change of changes) {
    if (change.entry === undefined) {
      if (!documents.delete(change.id)) throw new NotFoundError(`document ${change.id} to delete`);
      continue;
    }
    documents.set(change.id, change.entry);
    contents.set(change.content.ref.hash, change.content);
  }
  if (documents.size > limits.documentsMax) {
    throw new TooLargeError('number of documents', documents.size, limits.documentsMax);
  }
  // A scope that an earlier version has stored may be larger, and must still accept an edit, such as an emergency's.
  const [sizeBytes, baseBytes] = [bytesOf([...documents.values()]), bytesOf(base.documents)];
  if (sizeBytes > (baseBytes > limits.scopeBytesMax ? baseBytes + EDIT_BYTES_MAX : limits.scopeBytesMax))
    throw new TooLargeError('size of all documents in bytes', sizeBytes, limits.scopeBytesMax);
  const sorted = [...documents.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => entry);
  return { documents: sorted, schemas: base.schemas, contents: [...contents.values()] };
}

/** What differs between the documents of two releases. */
export function changesBetween(
  before: readonly DocumentEntry[],
  after: readonly DocumentEntry[],
): readonly DocumentChangeInfo[] {
  const old = byId(before);
  const fresh = byId(after);
  const named = ({ profile, name }: DocumentEntry): { profile?: string; name: string } =>
    profile === undefined ? { name } : { profile, name };
  const written = after.flatMap((entry): DocumentChangeInfo[] => {
    const there = old.get(documentId(entry));
    if (there === undefined) return [{ ...named(entry), kind: 'added' }];
    const isSame = there.content.hash === entry.content.hash && there.format === entry.format;
    return isSame ? [] : [{ ...named(entry), kind: 'changed' }];
  });
  const removed = before.filter((entry) => !fresh.has(documentId(entry)));
  return [...written, ...removed.map((entry): DocumentChangeInfo => ({ ...named(entry), kind: 'removed' }))];
}

/** The fields that one change of a release may have. */
export const CHANGE: OptionNames<DocumentWrite & DocumentDelete> = {
  name: true,
  format: true,
  content: true,
  profile: true,
  encrypted: true,
  delete: true,
};

export const inlineOf = ({ contents }: Draft): CurrentRelease['inline'] =>
  Object.fromEntries(contents.map(({ ref, bytes }) => [ref.hash, bytes.toString('base64')]));

/**
 * Binds schemas to documents or, with the name `*`, to the merged tree. `undefined` takes one away.
 * @throws InvalidInputError | TooLargeError; NotFoundError when there is none to take away
 */
export async function withSchemas(
  draft: Draft,
  changes: Readonly<Record<string, unknown>>,
  budget: TimeBudget,
): Promise<Draft> {
  const [schemas, contents] = [new Map(Object.entries(draft.schemas)), [...draft.contents]];
  const pace = new Pace();
  for (const [name, schema] of Object.entries(changes)) {
    if (name !== APPLICATION_SCHEMA) checkName('schema name', name);
    if (schema === undefined) {
      if (!schemas.delete(name)) throw new NotFoundError(`schema of ${name}`);
      continue;
    }
    const content = encodeContent(await checkNewSchema(schema, 'schema', budget));
    contents.push(content);
    if (schemas.set(name, content.ref).size > limits.schemasMax)
      throw new TooLargeError('number of schemas', schemas.size, limits.schemasMax);
    // Compiling a small schema takes a few milliseconds inline.
    await pace.before(0.5);
  }
  return { ...draft, schemas: Object.fromEntries(schemas), contents };
}
