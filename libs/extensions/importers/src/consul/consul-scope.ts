import {
  FILE_DOCUMENT,
  type KeyDocument,
  KeyRelease,
  type KeyRow,
  linesOf,
  placeOfKey,
  PROPERTIES_DOCUMENT,
  secretId,
  secretNamesOf,
  textsByName,
} from '@corral/consul';
import type { DocumentKey, Scope } from '@corral/live-config';
import {
  describeScope,
  documentId,
  editProperties,
  editText,
  ENCRYPT_MARK,
  isEncrypted,
} from '@corral/live-config/internal';
import type { ImportedDocument } from '../files/imported-document.js';
import { ImportError } from '../import-error.js';

/** A document that a scope has before the import. */
export interface PresentDocument extends KeyDocument {
  /** The stored text, with its ciphertext. An import that yields the same text releases nothing. */
  readonly stored: string;
  /** In this text, each encrypted value is decrypted and has the mark that encrypts it again. */
  readonly revealed: string;
}

/** This class lays imported documents over those that a scope has, so that no other key is lost and no secret becomes plain text. */
export class PresentScope {
  readonly release: KeyRelease;
  readonly #documents: ReadonlyMap<string, PresentDocument>;
  readonly #secrets: Set<string>;
  readonly #lines = new Map<PresentDocument, Map<string, string>>();

  /** `defaults` are those of the namespace, if the scope inherits them. */
  constructor(
    readonly scope: Scope,
    readonly documents: readonly PresentDocument[],
    readonly schemas: ReadonlyMap<string, unknown>,
    readonly defaults: PresentScope | undefined,
  ) {
    this.release = new KeyRelease(scope, documents, [...schemas.keys()]);
    this.#documents = new Map(documents.map((document) => [documentId(document), document]));
    this.#secrets = new Set(this.release.table.deletedSecrets);
    for (const document of documents)
      for (const name of secretNamesOf(document)) this.#secrets.add(secretId(document.profile, name));
  }

  /** Says whether a value is encrypted, or would override one that is. An export has inherited secrets too, in clear text. */
  isSecret(profile: string | undefined, property: string): boolean {
    const isOwn = [profile, undefined].some((each) => this.#secrets.has(secretId(each, property)));
    return isOwn || this.defaults?.isSecret(profile, property) === true;
  }

  /** Returns the file or the line that a key links to. */
  linkedText(key: string, link: KeyRow['link']): string | undefined {
    const { profile, property } = placeOfKey(key);
    if (link === 'file') return this.#get({ profile, name: FILE_DOCUMENT })?.content;
    const lines = link === 'property' ? this.#get({ profile, name: PROPERTIES_DOCUMENT }) : undefined;
    if (lines !== undefined && !this.#lines.has(lines)) this.#lines.set(lines, linesOf(lines.content));
    return lines && this.#lines.get(lines)!.get(property!);
  }

  /** Whether any of the document's values is stored encrypted once it has been imported. */
  encrypts(document: ImportedDocument): boolean {
    return this.#get(document)?.isEncrypted === true || this.#withMarks(document).includes(ENCRYPT_MARK);
  }

  /** Returns the document as it is to be released. @throws ImportError */
  merge(document: ImportedDocument): ImportedDocument {
    const before = this.#get(document);
    const content = this.#withMarks(document);
    if (before === undefined) return { ...document, content };
    const unchanged = { ...document, content: before.stored };
    if (document.name !== PROPERTIES_DOCUMENT)
      return before.format === document.format && before.revealed === content ? unchanged : { ...document, content };
    if (before.format !== 'properties')
      throw new ImportError(`${this.#describe(document)} is in ${before.format}, and would be lost; rename it`);
    const present = linesOf(before.revealed);
    const edits = new Map([...linesOf(content)].filter(([name, text]) => present.get(name) !== text));
    return edits.size === 0 ? unchanged : { ...document, content: editProperties(before.editable, edits) };
  }

  /**
   * Marks the imported values that are currently encrypted, so that they stay encrypted. A document that is encrypted as a whole needs no
   * marks.
   */
  #withMarks(document: ImportedDocument): string {
    const { content, format, profile } = document;
    const hasSecrets = this.#secrets.size > 0 || (this.defaults !== undefined && this.defaults.#secrets.size > 0);
    if (format === 'text' || !hasSecrets || this.#get(document)?.isEncrypted === true) return content;
    const marked = [...(format === 'properties' ? linesOf(content) : textsByName(format, content))]
      .filter(([name, text]) => this.isSecret(profile, name) && !text.startsWith(ENCRYPT_MARK) && !isEncrypted(text))
      .map(([name, text]) => [name, ENCRYPT_MARK + text] as const);
    if (format === 'properties') return editProperties(content, new Map(marked));
    return marked.reduce((edited, [name, text]) => {
      try {
        return editText(format, edited, [{ name, json: JSON.stringify(text) }]).content;
      } catch (cause) {
        if (!(cause instanceof RangeError)) throw cause;
        const remedy = `begin its value with ${ENCRYPT_MARK} in the export`;
        throw new ImportError(`${name} in ${this.#describe(document)} cannot stay encrypted; ${remedy}`, {
          cause,
        });
      }
    }, content);
  }

  #get(key: DocumentKey): PresentDocument | undefined {
    return this.#documents.get(documentId(key));
  }

  #describe(key: DocumentKey): string {
    return `the document ${documentId(key)} of ${describeScope(this.scope)}`;
  }
}
