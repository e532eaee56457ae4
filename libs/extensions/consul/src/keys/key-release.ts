import type { DocumentKey, Scope } from '@corral/live-config';
import { documentId, MASK, parseContent, propertiesText, propertyLines } from '@corral/live-config/internal';
import type { KeyDocument } from './key-documents.js';
import { type KeyPlace, placeOfKey } from './key-place.js';
import {
  decodeKeyTable,
  digestOfText,
  emptyKeyTable,
  FILE_DOCUMENT,
  KEY_TABLE,
  type KeyRow,
  type KeyTable,
  PROPERTIES_DOCUMENT,
} from './key-table.js';
import { type KeyEntry, keyEntryOf } from './native-keys.js';

/** Releases with the same table share its rows, so the name of each key is taken apart once. */
const places = new WeakMap<KeyRow, KeyPlace>();

/** This is one release of one scope, divided into the keys that came from Consul and the documents that Spring's view shows. */
export class KeyRelease {
  /** The documents are indexed by their ids. The key table is not among them. */
  readonly documents = new Map<string, KeyDocument>();
  readonly table: KeyTable;
  /** These are the keys of the table, except those that link to Spring's view or to something that has been removed. */
  readonly entries = new Map<string, KeyEntry>();
  /** These are the documents without the values that belong to keys of the table. */
  readonly native: readonly KeyDocument[];
  /**
   * These are the lines of each profile's `PROPERTIES_DOCUMENT` that no key of the table links to. A profile has an entry only once a key
   * links to one of its lines.
   */
  readonly #unlinked = new Map<string | undefined, Map<string, string>>();
  readonly #lines = new Map<KeyDocument, ReadonlyMap<string, string>>();
  readonly #tableText: string | undefined;

  /** `schemas` are the names of the schemas that are bound to the release. The table of `previous` is not parsed again. @throws NewerFormatError */
  constructor(
    readonly scope: Scope,
    documents: readonly KeyDocument[],
    readonly schemas: readonly string[],
    previous?: KeyRelease,
  ) {
    for (const document of documents) this.documents.set(documentId(document), document);
    const stored = this.documents.get(KEY_TABLE);
    const text = stored?.format === 'text' ? stored.content : undefined;
    const known = previous !== undefined && previous.#tableText === text ? previous.table : undefined;
    const table = text === undefined ? undefined : (known ?? decodeKeyTable(scope, text));
    this.#tableText = table && text;
    if (table !== undefined) this.documents.delete(KEY_TABLE);
    this.table = table ?? emptyKeyTable();
    for (const [key, row] of this.table.rows) {
      const linked = this.#linkedText(key, row);
      if (row.link !== undefined && linked === undefined) continue;
      const isReplaced = row.value !== undefined && (linked === undefined || row.replaces === digestOfText(linked));
      this.entries.set(key, keyEntryOf(key, isReplaced ? row.value : (linked ?? ''), row.flags));
    }
    this.native = [...this.documents].flatMap(([id, each]) => (this.table.hidden.has(id) ? [] : this.#restOf(each)));
  }

  document(key: DocumentKey): KeyDocument | undefined {
    return this.documents.get(documentId(key));
  }

  /** Returns the lines of a properties document, in a map that the caller may change. The document is parsed once. */
  linesOf(document: KeyDocument): Map<string, string> {
    if (!this.#lines.has(document)) this.#lines.set(document, linesOf(document.content));
    return new Map(this.#lines.get(document));
  }

  #linkedText(key: string, row: KeyRow): string | undefined {
    const { link } = row;
    if (link !== 'file' && link !== 'property') return undefined;
    if (!places.has(row)) places.set(row, placeOfKey(key));
    const { profile, property } = places.get(row)!;
    if (link === 'file') return this.document({ profile, name: FILE_DOCUMENT })?.content;
    const document = this.document({ profile, name: PROPERTIES_DOCUMENT });
    if (document === undefined || property === undefined) return undefined;
    // A viewer gets only the mask of a document that is encrypted as a whole.
    if (document.isEncrypted && document.content === MASK) return MASK;
    if (document.format !== 'properties') return undefined;
    const lines = this.#unlinked.get(profile) ?? this.linesOf(document);
    this.#unlinked.set(profile, lines);
    const text = lines.get(property);
    lines.delete(property);
    return text;
  }

  #restOf(document: KeyDocument): KeyDocument[] {
    const lines = document.name === PROPERTIES_DOCUMENT ? this.#unlinked.get(document.profile) : undefined;
    if (lines === undefined) return [document];
    if (lines.size === 0) return [];
    const content = propertiesText(lines);
    const value = parseContent('properties', content, documentId(document));
    return [{ ...document, content, value, typed: value }];
  }
}

export function linesOf(content: string): Map<string, string> {
  const lines = new Map<string, string>();
  for (const { key, value } of propertyLines(content, PROPERTIES_DOCUMENT)) lines.set(key, value);
  return lines;
}
