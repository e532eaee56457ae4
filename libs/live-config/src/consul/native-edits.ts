import { Pace, workOf } from '../background/pace.js';
import { removeValues, textsByName } from '../editing/remove-values.js';
import { type SettableFormat, setValue } from '../editing/set-value.js';
import { ENCRYPT_MARK, hasEncryptedValues } from '../encryption/encrypted-document.js';
import { isEncrypted } from '../encryption/encrypted-value.js';
import { type DocumentKey, documentId } from '../names.js';
import { propertiesOf } from '../spring/properties-view.js';
import { valueAt } from '../values/look-up.js';
import { type EditedDocuments, refusalOf } from './edited-documents.js';
import type { KeyDocument } from './key-documents.js';
import { FILE_DOCUMENT, isPlainText, type KeyValue } from './key-table.js';
import { isJsonNumber, type KeyOrigin } from './native-keys.js';
import type { ScopeKeys } from './scope-keys.js';

/** An edit parses its document several times on the event loop, so larger documents are refused. This is 64 KiB of YAML. */
const WORK_MAX = 8;
const USE_EDIT = 'use "corral config edit"';

/**
 * This class writes keys of Spring's view. It edits the document that supplies the key instead of overriding it, so the value keeps its
 * type, the document's schema applies, and a later `corral config set` takes effect.
 */
export class NativeEdits {
  readonly #pace = new Pace();
  readonly #names = new Map<KeyDocument, ReadonlySet<string>>();
  /** Values are removed together, because the items of a list cannot leave one by one. Each is noted with its key. */
  readonly #removed = new Map<KeyDocument, Map<string, string>>();

  constructor(
    private readonly keys: ScopeKeys,
    private readonly documents: EditedDocuments,
  ) {}

  /** @throws InvalidInputError */
  async set(key: string, origin: KeyOrigin, value: KeyValue): Promise<void> {
    const supplier = this.#supplierOf(origin);
    if (typeof value !== 'string' || supplier === undefined)
      throw refusalOf(key, 'shows a document, which can hold only UTF-8 text; use another key');
    const target = documentId({ profile: origin.profile, name: supplier.name });
    if (this.keys.own.table.hidden.has(target))
      throw refusalOf(key, `is inherited, and the document ${target} that could override it belongs to another key`);
    if (origin.kind === 'value') return this.#setValue(key, origin, supplier, value);
    const isSecret = supplier.format === 'text' && isEncrypted(supplier.editable);
    if (!isSecret) this.checkReplaceable(key, supplier, value);
    if (!this.#isOwn(supplier, origin) && supplier.isEncrypted)
      throw refusalOf(key, `inherits an encrypted document, whose copy would not be encrypted; ${USE_EDIT}`);
    this.documents.set(origin, { format: supplier.format, content: isSecret ? ENCRYPT_MARK + value : value });
  }

  /** A client reads secrets decrypted, so writing back what it has read would store them as plain text. @throws InvalidInputError */
  checkReplaceable(key: string, document: KeyDocument | undefined, value: string): void {
    if (document !== undefined && hasEncryptedValues(document.editable))
      throw refusalOf(key, `would replace the encrypted values of the document ${documentId(document)}; ${USE_EDIT}`);
    if (!isPlainText(value))
      throw refusalOf(key, `shows a document, in which ${ENCRYPT_MARK} has a meaning; ${USE_EDIT}`);
  }

  /** A recursive delete passes over the keys that are only inherited or derived. @throws InvalidInputError */
  remove(key: string, origin: KeyOrigin, isRecursive: boolean): void {
    const own = this.keys.own.native.filter((each) => each.profile === origin.profile && this.#supplies(each, origin));
    if (isRecursive && (origin.kind === 'file' || own.length === 0)) return;
    if (own.length === 0) throw refusalOf(key, "is inherited from the namespace's defaults; remove it there");
    if (origin.kind === 'file' && own.some(({ name }) => name !== FILE_DOCUMENT))
      throw refusalOf(key, 'shows the values of other documents; delete their keys, or use "corral config delete"');
    for (const document of own) {
      if (origin.kind !== 'value') this.documents.remove(document);
      else
        this.#removed.set(document, (this.#removed.get(document) ?? new Map<string, string>()).set(origin.name, key));
    }
  }

  /** Carries out the removals of values. @throws InvalidInputError */
  async finishRemovals(): Promise<void> {
    for (const [document, keys] of this.#removed) {
      const { content, format } = this.documents.get(document) ?? {};
      if (content === undefined || format === undefined || format === 'text') continue;
      const names = new Set(keys.keys());
      const all = this.#namesOf(this.keys.own.document(document)!);
      if ([...all].every((name) => names.has(name))) this.documents.remove(document);
      else await this.#edit([...keys.values()][0]!, document, format, (text) => removeValues(text, names, format));
    }
  }

  async #setValue(key: string, origin: KeyOrigin, supplier: KeyDocument, text: string): Promise<void> {
    const { name, profile } = origin;
    const isOwn = this.#isOwn(supplier, origin);
    if (!isOwn && /\[\d+\]/u.test(name))
      throw refusalOf(key, `is an item of an inherited list, which can only be replaced as a whole; ${USE_EDIT}`);
    const target = { profile, name: supplier.name };
    const format = this.documents.get(target)?.format ?? supplier.format;
    if (format === 'text') throw refusalOf(key, `cannot be set in the text document ${documentId(target)}`);
    const isSecret = supplier.isEncrypted ? !isOwn : this.#isSecret(supplier, name);
    if (!isSecret && !isPlainText(text))
      throw refusalOf(key, `is a value of a document, in which ${ENCRYPT_MARK} has a meaning; use "corral config set"`);
    const stored = isSecret ? ENCRYPT_MARK + text : text;
    const before = valueAt(supplier.typed, name);
    const keepsType =
      (typeof before === 'number' && isJsonNumber(stored)) ||
      (typeof before === 'boolean' && (stored === 'true' || stored === 'false'));
    await this.#edit(key, target, format, (content) => {
      const edited = setValue(content, name, keepsType ? stored : JSON.stringify(stored), format, 'number');
      if (textsByName(format, edited).get(name) === stored) return edited;
      throw new RangeError(`it would not be read back as it was written; ${USE_EDIT}`);
    });
  }

  async #edit(key: string, target: DocumentKey, format: SettableFormat, edit: (text: string) => string): Promise<void> {
    const { content = '' } = this.documents.get(target) ?? {};
    const refusal = (reason: string): Error => refusalOf(key, `is in the document ${documentId(target)}: ${reason}`);
    const work = workOf(format, content);
    if (work > WORK_MAX) throw refusal('it is too large to be edited through keys; use "corral config set"');
    await this.#pace.before(work * 4);
    try {
      this.documents.set(target, { format, content: edit(content) });
    } catch (error) {
      throw error instanceof RangeError ? refusal(error.message) : error;
    }
  }

  /** Returns the strongest document that has the key's value. */
  #supplierOf(origin: KeyOrigin): KeyDocument | undefined {
    const { defaults, own } = this.keys;
    const weakestFirst = [defaults?.native ?? [], own.native].flatMap((documents) =>
      [undefined, origin.profile].flatMap((profile) =>
        documents.filter((each) => each.profile === profile).sort((a, b) => (a.name < b.name ? -1 : 1)),
      ),
    );
    return weakestFirst.findLast((document) => this.#supplies(document, origin));
  }

  #supplies(document: KeyDocument, { kind, name }: KeyOrigin): boolean {
    if (kind === 'document') return document.name === name;
    return document.format !== 'text' && (kind === 'file' || this.#namesOf(document).has(name));
  }

  #isOwn(supplier: KeyDocument, { profile }: KeyOrigin): boolean {
    return supplier.profile === profile && this.keys.own.native.includes(supplier);
  }

  #isSecret({ editable, format }: KeyDocument, name: string): boolean {
    if (format === 'text' || !hasEncryptedValues(editable)) return false;
    return isEncrypted(textsByName(format, editable).get(name) ?? '');
  }

  #namesOf(document: KeyDocument): ReadonlySet<string> {
    const names = this.#names.get(document) ?? new Set([...propertiesOf(document.value)].map(([name]) => name));
    this.#names.set(document, names);
    return names;
  }
}
