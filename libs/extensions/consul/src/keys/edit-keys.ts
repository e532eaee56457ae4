import { type DocumentChange, type DocumentKey, LiveConfigError } from '@corral/live-config';
import {
  describeScope,
  documentId,
  editProperties,
  ENCRYPT_MARK,
  isEncrypted,
  unmarkedSecretsOf,
  isTree,
  parseInBackground,
  parseNewContent,
  propertiesText,
} from '@corral/live-config/internal';
import { type EditedDocument, EditedDocuments, refusalOf } from './edited-documents.js';
import { guessDataFormat, isLooseScope, type KeyPlace, placeOfKey } from './key-place.js';
import { linesOf } from './key-release.js';
import { KeySchemas } from './key-schemas.js';
import {
  digestOfText,
  encodeKeyTable,
  FILE_DOCUMENT,
  isPlainText,
  isSameTable,
  isSameValue,
  KEY_TABLE,
  type KeyRow,
  type KeyTable,
  type KeyValue,
  PROPERTIES_DOCUMENT,
  secretId,
} from './key-table.js';
import { NativeEdits } from './native-edits.js';
import type { KeyOrigin } from './native-keys.js';
import type { ScopeKeys } from './scope-keys.js';
import { hasSecrets, isInherited, secretNamesOf, suppliersOf } from './suppliers.js';

export type KeyChange =
  | { readonly key: string; readonly value: KeyValue; readonly flags: string }
  | { readonly key: string; readonly value: undefined; readonly isRecursive: boolean };

/**
 * Turns changes of a scope's keys into the changes of its documents. There are none if the keys are as wanted already. `schemas` are those
 * of the scope, by their names.
 * @throws InvalidInputError if a key cannot be written without losing something, or without getting around a schema
 */
export async function editKeys(
  keys: ScopeKeys,
  changes: readonly KeyChange[],
  schemas: ReadonlyMap<string, unknown> = new Map(),
): Promise<DocumentChange[]> {
  const editor = new KeyEditor(keys, new KeySchemas(keys, schemas));
  for (const change of changes) if (change.value === undefined) editor.remove(change.key, change.isRecursive);
  await editor.native.finishRemovals();
  for (const change of changes)
    if (change.value !== undefined) await editor.set(change.key, change.value, change.flags);
  return editor.finish();
}

/** Whether a properties document can have a line with this name, which excludes `__proto__` and names that nest too deeply. */
export function isPropertyName(name: string): boolean {
  const line = propertiesText(new Map([[name, '']]));
  try {
    parseNewContent('properties', line, PROPERTIES_DOCUMENT);
    return linesOf(line).has(name) && isPlainText(name);
  } catch (error) {
    if (error instanceof LiveConfigError) return false;
    throw error;
  }
}

/** The lines of one profile's `PROPERTIES_DOCUMENT` are edited together, so that the document is parsed once for many keys. */
interface Lines {
  readonly present: Map<string, string>;
  readonly edits: Map<string, string | undefined>;
}

class KeyEditor {
  readonly native: NativeEdits;
  readonly #documents: EditedDocuments;
  readonly #table: KeyTable;
  readonly #lines = new Map<string | undefined, Lines | undefined>();
  /** The keys that have been written to documents of Spring's view, by the profile and property that they stand for. */
  readonly #written = new Map<string, { readonly key: string; readonly value: KeyValue }>();

  constructor(
    private readonly keys: ScopeKeys,
    private readonly schemas: KeySchemas,
  ) {
    const { documents, table } = keys.own;
    this.#documents = new EditedDocuments(keys.own);
    this.native = new NativeEdits(keys, this.#documents, schemas, (target) => this.#claim(target));
    // A row whose linked value no longer exists is dropped, so that its key cannot come back with a later value of the same name.
    const rows = new Map(
      [...table.rows].filter(
        ([key, { link }]) => keys.own.entries.has(key) || (link === 'native' && keys.listed.has(key)),
      ),
    );
    this.#table = {
      rows,
      hidden: new Set([...table.hidden].filter((id) => documents.has(id))),
      deletedSecrets: new Set(table.deletedSecrets),
    };
  }

  remove(key: string, isRecursive: boolean): void {
    const { link } = this.#table.rows.get(key) ?? {};
    const { profile, property } = placeOfKey(key);
    const { origin } = this.keys.get(key) ?? {};
    this.#noteSecret(key, origin);
    this.#table.rows.delete(key);
    if (origin !== undefined) this.native.remove(key, origin, isRecursive);
    else if (link === 'property') this.#editLine(profile, property!, undefined);
    else if (link === 'file') this.#documents.remove({ profile, name: FILE_DOCUMENT });
  }

  async set(key: string, value: KeyValue, given: string): Promise<void> {
    const flags = given === '0' ? undefined : given;
    const row = this.#table.rows.get(key);
    const isNative = row === undefined || row.link === 'native';
    const entry = isNative ? this.keys.native.get(key) : this.keys.get(key);
    const origin = isNative ? entry?.origin : undefined;
    const isPresent = entry !== undefined && (origin === undefined || !this.native.hasRemoved(origin));
    const isUnchanged = isPresent && isSameValue(entry.value(), value) && !isInherited(this.keys, key);
    let stored: KeyRow = { link: 'native' };
    if (isUnchanged) stored = origin === undefined ? { ...row } : stored;
    else if (origin === undefined || origin.kind === 'file') stored = await this.#store(key, value, origin);
    else await this.native.set(key, origin, value, this.#replacesSecret(key));
    if (stored.link === 'native') this.#checkNoTwin(key, value);
    // The defaults of a namespace list a key only if the table has a row for it, so they always need one.
    const needsRow = stored.link !== 'native' || flags !== undefined || this.keys.own.scope.application === undefined;
    if (needsRow) this.#table.rows.set(key, { ...stored, flags });
    else this.#table.rows.delete(key);
    const { profile, property } = placeOfKey(key);
    if (property !== undefined) this.#table.deletedSecrets.delete(secretId(profile, property));
  }

  finish(): DocumentChange[] {
    for (const [profile, lines] of this.#lines) {
      if (lines === undefined || lines.edits.size === 0) continue;
      const key = { profile, name: PROPERTIES_DOCUMENT };
      const content = editProperties(this.#documents.get(key)?.content ?? '', lines.edits);
      if (content === '') this.#documents.remove(key);
      else this.#documents.set(key, { format: 'properties', content });
    }
    const changes = this.#documents.changes();
    for (const change of changes) if (change.delete === true) this.#table.hidden.delete(documentId(change));
    return [...changes, ...this.#tableChanges()];
  }

  /** A document has one value for `log.level` and `log/level`, so a change that gives them two would lose one. @throws InvalidInputError */
  #checkNoTwin(key: string, value: KeyValue): void {
    const { profile, property } = placeOfKey(key);
    if (property === undefined) return;
    const twin = this.#written.get(secretId(profile, property));
    if (twin !== undefined && twin.key !== key && !isSameValue(twin.value, value))
      throw refusalOf(
        key,
        `is the same value of a document as the key ${JSON.stringify(twin.key)}; write only one of them`,
      );
    this.#written.set(secretId(profile, property), { key, value });
  }

  #tableChanges(): DocumentChange[] {
    const { documents, scope, table } = this.keys.own;
    if (isSameTable(table, this.#table)) return [];
    const content = encodeKeyTable(scope, this.#table);
    if (documents.has(KEY_TABLE)) {
      const [key = ''] = this.#table.rows.keys();
      throw refusalOf(
        key,
        `cannot be stored, because the document ${KEY_TABLE} of ${describeScope(scope)} is no table of keys; rename it, or roll back the edit that damaged it`,
      );
    }
    const isEmpty = this.#table.rows.size + this.#table.hidden.size + this.#table.deletedSecrets.size === 0;
    return [isEmpty ? { name: KEY_TABLE, delete: true } : { name: KEY_TABLE, format: 'text', content }];
  }

  /** Stores a value in a document if one can hold it, and returns the key's row. Otherwise the returned row holds the value itself. */
  async #store(key: string, value: KeyValue, origin: KeyOrigin | undefined): Promise<KeyRow> {
    const place = placeOfKey(key);
    const { link } = this.#table.rows.get(key) ?? {};
    if (origin !== undefined) this.native.checkFileReplaceable(key, origin);
    if (place.file !== undefined && link !== 'property') {
      const row = await this.#storeFile(key, place, value, link === 'file' || origin !== undefined);
      if (row !== undefined) return row;
    }
    if (origin === undefined && (await this.#storeChecked(key, place, value, link === 'property')))
      return { link: 'native' };
    if (origin !== undefined) this.#checkNoSchema(key);
    if (place.property !== undefined && this.#storeProperty(key, place, value, link === 'property'))
      return { link: 'property' };
    if (place.property !== undefined || place.file !== undefined) this.#checkNoSchema(key);
    return { value };
  }

  /**
   * Stores a value as a whole file. `ownsDocument` means that the key already shows the profile's `FILE_DOCUMENT`, and so may replace it.
   */
  async #storeFile(key: string, place: KeyPlace, value: KeyValue, ownsDocument: boolean): Promise<KeyRow | undefined> {
    const target = { profile: place.profile, name: FILE_DOCUMENT };
    const isLinked = this.#table.rows.get(key)?.link === 'file';
    const isTaken = this.#documents.get(target) !== undefined && !this.#isAbandoned(target);
    if (isTaken && !isLinked && (!ownsDocument || this.#table.hidden.has(documentId(target)))) return undefined;
    const before = isTaken ? this.keys.own.document(target) : undefined;
    const content = isPlainText(value) ? value : undefined;
    const format = place.file === 'data' ? guessDataFormat(content ?? '') : place.file!;
    const count = content === undefined ? undefined : await countValues(format, content);
    if (content !== undefined && count !== undefined && (count > 0 || ownsDocument || place.file !== 'data')) {
      // The file would override the values of another document, and that document's schema would not see it.
      const [other] = isLinked ? [] : this.schemas.checkedDocuments().filter((name) => name !== FILE_DOCUMENT);
      if (other !== undefined)
        throw refusalOf(key, `is a whole file, which the schema ${other} cannot check; write single keys instead`);
      if (!isTaken) this.#table.hidden.add(documentId(target));
      // A client must read back the bytes that it wrote, and the encryption of single values would change their quotes.
      const secretsIn = (document: EditedDocument): string[] =>
        unmarkedSecretsOf({ ...target, ...document, encrypted: false }).map(({ text }) => text);
      const known = new Set(before === undefined ? [] : secretsIn(this.#documents.get(target)!));
      const hasNewSecret = secretsIn({ format, content }).some((text) => !known.has(text));
      this.#documents.set(target, { format, content, ...(hasNewSecret && { encrypted: true }) });
      return { link: 'file' };
    }
    if (before === undefined) return undefined;
    this.#checkNoSchema(key);
    if (!isLinked || hasSecrets(before))
      throw refusalOf(key, `shows the document ${documentId(target)}, so its value must be a map in ${format}`);
    // The value stays in the row, so that Corral's own subscribers keep the last document that could be parsed.
    return { link: 'file', value, replaces: digestOfText(before.content) };
  }

  /** A file's document outlives its key if it has a schema. It stays hidden, so that the key reads as deleted, and any key may take it. */
  #isAbandoned(target: DocumentKey): boolean {
    if (!this.#table.hidden.has(documentId(target)) || !this.#documents.isEmptied(target)) return false;
    return ![...this.#table.rows].some(
      ([key, { link }]) => link === 'file' && placeOfKey(key).profile === target.profile,
    );
  }

  #claim(target: DocumentKey): boolean {
    if (this.#isAbandoned(target)) this.#table.hidden.delete(documentId(target));
    return !this.#table.hidden.has(documentId(target));
  }

  /** Stores a single value in the document whose schema should check it. It returns false if the value belongs in `PROPERTIES_DOCUMENT`. */
  async #storeChecked(key: string, place: KeyPlace, value: KeyValue, isLinked: boolean): Promise<boolean> {
    const { profile, property, scope } = place;
    if (property === undefined) return false;
    const name = isLinked
      ? (this.schemas.declaringDocument(property, PROPERTIES_DOCUMENT) ?? PROPERTIES_DOCUMENT)
      : this.schemas.documentFor(property, PROPERTIES_DOCUMENT);
    if (name === PROPERTIES_DOCUMENT) return false;
    if (isLooseScope(scope))
      throw refusalOf(
        key,
        `names no application, so only the schema ${PROPERTIES_DOCUMENT} can check it; remove the schema ${this.keys.own.schemas.join(', ')} of ${describeScope(scope)}`,
      );
    const isTaken = !isLinked && this.#linesOf(profile)?.present.has(property) === true;
    if (isTaken || typeof value !== 'string' || !isPropertyName(property)) throw this.#uncheckable(key);
    const isSecret = isLinked ? this.#isSecretLine(key) : this.#replacesSecret(key);
    if (!isSecret && !isPlainText(value)) throw this.#uncheckable(key);
    await this.native.setValue(key, { target: { profile, name }, property, text: value, isSecret });
    if (isLinked) this.#editLine(profile, property, undefined);
    return true;
  }

  #storeProperty(key: string, { profile, property }: KeyPlace, value: KeyValue, isLinked: boolean): boolean {
    const name = property!;
    const present = this.#linesOf(profile)?.present;
    if (present === undefined || (!isLinked && (present.has(name) || !isPropertyName(name)))) return false;
    const isSecret = isEncrypted(present.get(name) ?? '') || (!isLinked && this.#replacesSecret(key));
    if (isSecret ? typeof value === 'string' : isPlainText(value)) {
      this.#editLine(profile, name, `${isSecret ? ENCRYPT_MARK : ''}${value as string}`);
      return true;
    }
    if (isSecret || this.keys.own.document({ profile, name: PROPERTIES_DOCUMENT })?.isEncrypted === true)
      throw refusalOf(key, 'is encrypted, and this value could only be stored without encryption; encode it as base64');
    if (isLinked) this.#editLine(profile, name, undefined);
    return false;
  }

  /** Remembers that a deleted key was encrypted, because pipelines often delete a tree and then write it again. */
  #noteSecret(key: string, origin: KeyOrigin | undefined): void {
    const { profile, property } = placeOfKey(key);
    if (property === undefined || origin?.kind === 'file') return;
    const supplier = origin && suppliersOf(this.keys, origin).findLast((each) => this.keys.own.native.includes(each));
    const isSecret =
      supplier === undefined
        ? this.#isSecretLine(key)
        : secretNamesOf(supplier).has(property) || (supplier.format === 'text' && hasSecrets(supplier));
    if (isSecret) this.#table.deletedSecrets.add(secretId(profile, property));
  }

  /** A new value is encrypted if the key's last one was, or if it overrides an encrypted one for a profile. */
  #replacesSecret(key: string): boolean {
    const { profile, property } = placeOfKey(key);
    if (property === undefined) return false;
    const { defaults, own } = this.keys;
    if (own.table.deletedSecrets.has(secretId(profile, property))) return true;
    const weaker = profile === undefined ? [] : [...(defaults?.documents.values() ?? []), ...own.documents.values()];
    return weaker.some((document) => document.profile === undefined && secretNamesOf(document).has(property));
  }

  #isSecretLine(key: string): boolean {
    const { profile, property } = placeOfKey(key);
    const document = this.keys.own.document({ profile, name: PROPERTIES_DOCUMENT });
    const isLinked = this.keys.own.table.rows.get(key)?.link === 'property';
    return isLinked && document !== undefined && secretNamesOf(document).has(property!);
  }

  #editLine(profile: string | undefined, name: string, text: string | undefined): void {
    const { edits, present } = this.#linesOf(profile)!;
    edits.set(name, text);
    if (text === undefined) present.delete(name);
    else present.set(name, text);
  }

  /** Returns the lines of a profile's `PROPERTIES_DOCUMENT`, or `undefined` if a document in another format has that name. */
  #linesOf(profile: string | undefined): Lines | undefined {
    if (!this.#lines.has(profile)) {
      const { content = '', format = 'properties' } = this.#documents.get({ profile, name: PROPERTIES_DOCUMENT }) ?? {};
      const stored = this.keys.own.document({ profile, name: PROPERTIES_DOCUMENT });
      const read = (): Lines['present'] =>
        stored?.content === content ? this.keys.own.linesOf(stored) : linesOf(content);
      this.#lines.set(profile, format === 'properties' ? { present: read(), edits: new Map() } : undefined);
    }
    return this.#lines.get(profile);
  }

  #checkNoSchema(key: string): void {
    if (this.keys.own.schemas.length > 0) throw this.#uncheckable(key);
  }

  #uncheckable(key: string): Error {
    const { schemas, scope } = this.keys.own;
    return refusalOf(
      key,
      `cannot be checked against the schema ${schemas.join(', ')} of ${describeScope(scope)}: its value must be UTF-8 text without ${ENCRYPT_MARK}, a file must be a valid map, and no other key may stand for the same property or file`,
    );
  }
}

/** Returns how many names a document has at its top, or `undefined` if it is no valid map. */
async function countValues(format: 'properties' | 'yaml', content: string): Promise<number | undefined> {
  try {
    const value = await parseInBackground('new', { format, content, name: FILE_DOCUMENT });
    return isTree(value) ? Object.keys(value).length : undefined;
  } catch (error) {
    if (error instanceof LiveConfigError) return undefined;
    throw error;
  }
}
