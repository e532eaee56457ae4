import { type DocumentChange, type DocumentFormat, type DocumentKey, InvalidInputError } from '@corral/live-config';
import { documentId } from '@corral/live-config/internal';
import type { KeyRelease } from './key-release.js';

export interface EditedDocument {
  readonly format: DocumentFormat;
  readonly content: string;
  /** If set, the document is encrypted as a whole from now on. */
  readonly encrypted?: true;
}

const emptyContentOf = (format: DocumentFormat): string => (format === 'properties' ? '' : '{}\n');

/** This class holds the documents of a release while keys are written to them. */
export class EditedDocuments {
  readonly #edits = new Map<string, { readonly key: DocumentKey; readonly document: EditedDocument | undefined }>();

  constructor(private readonly base: KeyRelease) {}

  get(key: DocumentKey): EditedDocument | undefined {
    const edit = this.#edits.get(documentId(key));
    return edit === undefined ? this.#before(key) : edit.document;
  }

  set({ name, profile }: DocumentKey, document: EditedDocument | undefined): void {
    this.#edits.set(documentId({ name, profile }), { key: { name, profile }, document });
  }

  /** A document with a schema is only emptied, because a schema does not check a document that is absent. */
  remove(key: DocumentKey): void {
    const { format } = this.get(key) ?? {};
    const isKept = format !== undefined && format !== 'text' && this.base.schemas.includes(key.name);
    this.set(key, isKept ? { format, content: emptyContentOf(format) } : undefined);
  }

  /** Says whether a document is as `remove` leaves one that has a schema. */
  isEmptied(key: DocumentKey): boolean {
    const { content, format } = this.get(key) ?? {};
    return format !== undefined && content === emptyContentOf(format);
  }

  changes(): DocumentChange[] {
    return [...this.#edits.values()].flatMap(({ document, key }): DocumentChange[] => {
      const before = this.#before(key);
      if (before?.content === document?.content && before?.format === document?.format) return [];
      return [document === undefined ? { ...key, delete: true } : { ...key, ...document }];
    });
  }

  #before(key: DocumentKey): EditedDocument | undefined {
    const document = this.base.document(key);
    return document && { format: document.format, content: document.editable };
  }
}

/** `reason` continues a sentence that begins with the key. */
export const refusalOf = (key: string, reason: string): InvalidInputError =>
  new InvalidInputError(`the key ${JSON.stringify(key)}`, reason);
