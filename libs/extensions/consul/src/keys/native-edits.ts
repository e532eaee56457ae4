import type { DocumentKey } from '@corral/live-config';
import {
  describeScope,
  documentId,
  editText,
  ENCRYPT_MARK,
  hasEncryptedValues,
  isEncrypted,
  Pace,
  type SettableFormat,
  valueAt,
  workOf,
} from '@corral/live-config/internal';
import { type EditedDocuments, refusalOf } from './edited-documents.js';
import type { KeyDocument } from './key-documents.js';
import { type KeySchemas, literalOf } from './key-schemas.js';
import { FILE_DOCUMENT, isPlainText, type KeyValue } from './key-table.js';
import type { KeyOrigin } from './native-keys.js';
import type { ScopeKeys } from './scope-keys.js';
import { hasSecrets, isOwn, namesOf, secretNamesOf, suppliersOf, supplies, textsByName } from './suppliers.js';

/** An edit parses its document several times on the event loop, so larger documents are refused. This is 64 KiB of YAML. */
const WORK_MAX = 8;
const USE_EDIT = 'use "corral config edit"';

/** This is a value that is to be written into a document. */
export interface ValueWrite {
  readonly target: DocumentKey;
  readonly property: string;
  readonly text: string;
  readonly isSecret: boolean;
}

/**
 * This class writes keys of Spring's view. It edits the document that supplies the key instead of overriding it, so the value keeps its
 * type, the document's schema applies, and a later `corral config set` takes effect.
 */
export class NativeEdits {
  readonly #pace = new Pace();
  /** Values are removed together, because the items of a list cannot leave in any order. Each is noted with its key. */
  readonly #removed = new Map<KeyDocument, Map<string, string>>();
  /** These documents have been removed as a whole. */
  readonly #dropped = new Set<KeyDocument>();

  /** `claim` says whether a document may hold values of Spring's view, which it may not if it is the value of another key. */
  constructor(
    private readonly keys: ScopeKeys,
    private readonly documents: EditedDocuments,
    private readonly schemas: KeySchemas,
    private readonly claim: (document: DocumentKey) => boolean,
  ) {}

  /**
   * Writes the value of a key. `replacesSecret` means that the value takes the place of an encrypted one.
   * @throws InvalidInputError
   */
  async set(key: string, origin: KeyOrigin, value: KeyValue, replacesSecret: boolean): Promise<void> {
    const supplier = suppliersOf(this.keys, origin).at(-1);
    if (typeof value !== 'string' || supplier === undefined)
      throw refusalOf(key, 'shows a document, which can hold only UTF-8 text; use another key');
    if (origin.kind === 'value') return this.#replaceValue(key, origin, supplier, { text: value, replacesSecret });
    this.#checkNotHidden(key, origin);
    const isSecret = supplier.format === 'text' && isEncrypted(supplier.editable);
    if (!isSecret) this.checkReplaceable(key, supplier, value);
    if (!isOwn(this.keys, supplier, origin) && supplier.isEncrypted)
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

  /** A file shows the secrets of all its documents decrypted, and would carry them into one document. @throws InvalidInputError */
  checkFileReplaceable(key: string, origin: KeyOrigin): void {
    const secret = suppliersOf(this.keys, origin).findLast(hasSecrets);
    if (secret === undefined) return;
    const { scope } = this.keys.own.native.includes(secret) ? this.keys.own : this.keys.defaults!;
    throw refusalOf(
      key,
      `would replace the encrypted values of the document ${documentId(secret)} of ${describeScope(scope)} with plain text; write single keys, or ${USE_EDIT}`,
    );
  }

  /** Removes a key. A recursive delete skips the keys that are only inherited or derived. @throws InvalidInputError */
  remove(key: string, origin: KeyOrigin, isRecursive: boolean): void {
    const own = this.keys.own.native.filter((each) => each.profile === origin.profile && supplies(each, origin));
    if (isRecursive && (origin.kind === 'file' || own.length === 0)) return;
    if (own.length === 0) throw refusalOf(key, "is inherited from the namespace's defaults; remove it there");
    if (origin.kind === 'file' && own.some(({ name }) => name !== FILE_DOCUMENT))
      throw refusalOf(key, 'shows the values of other documents; delete their keys, or use "corral config delete"');
    for (const document of own) {
      if (origin.kind === 'value') {
        this.#removed.set(document, (this.#removed.get(document) ?? new Map<string, string>()).set(origin.name, key));
        continue;
      }
      this.documents.remove(document);
      this.#dropped.add(document);
    }
  }

  /** Says whether a removal has taken any of a key's value. It may have named another key, such as `log/level` for `log.level`. */
  hasRemoved(origin: KeyOrigin): boolean {
    return suppliersOf(this.keys, origin).some((supplier) => {
      const names = this.#removed.get(supplier);
      return (
        this.#dropped.has(supplier) || (names !== undefined && (origin.kind !== 'value' || names.has(origin.name)))
      );
    });
  }

  /** Carries out the removals of values. @throws InvalidInputError */
  async finishRemovals(): Promise<void> {
    for (const [document, keys] of this.#removed) {
      const { content, format } = this.documents.get(document) ?? {};
      if (content === undefined || format === undefined || format === 'text') continue;
      const names = new Set(keys.keys());
      // Only the last item can leave a list, so the items go from the last to the first.
      const edits = [...names].sort((a, b) => b.localeCompare(a, 'en', { numeric: true })).map((name) => ({ name }));
      const all = namesOf(this.keys.own.document(document)!);
      if ([...all].every((name) => names.has(name))) this.documents.remove(document);
      else await this.#edit([...keys.values()][0]!, document, format, (text) => editText(format, text, edits).content);
    }
  }

  /** Writes a value with the type that `before` has, or else with the one that a schema asks for. @throws InvalidInputError */
  async setValue(key: string, { isSecret, property, target, text }: ValueWrite, before?: KeyDocument): Promise<void> {
    this.#checkNotHidden(key, target);
    const format = this.documents.get(target)?.format ?? (before?.name === target.name ? before.format : 'yaml');
    if (format === 'text') throw refusalOf(key, `cannot be set in the text document ${documentId(target)}`);
    const needsMark = isSecret && this.keys.own.document(target)?.isEncrypted !== true;
    if (!needsMark && !isPlainText(text))
      throw refusalOf(key, `is a value of a document, in which ${ENCRYPT_MARK} has a meaning; use "corral config set"`);
    const types = [typeof valueAt(before?.typed, property), ...this.schemas.typesOf(property, target.name)];
    const literal = needsMark ? undefined : literalOf(text, types);
    const stored = needsMark ? ENCRYPT_MARK + text : (literal ?? text);
    await this.#edit(key, target, format, (content) => {
      // An empty document is replaced before the edit. JSON keeps its braces, while YAML is easier to read without them.
      const base = content === '' || content === '{}\n' ? (format === 'json' ? '{}\n' : '') : content;
      const edited = editText(format, base, [{ name: property, json: literal ?? JSON.stringify(stored) }]).content;
      if (textsByName(format, edited).get(property) === stored) return edited;
      throw new RangeError(`it would not be read back as it was written; ${USE_EDIT}`);
    });
  }

  async #replaceValue(
    key: string,
    origin: KeyOrigin,
    supplier: KeyDocument,
    { text, replacesSecret }: { readonly text: string; readonly replacesSecret: boolean },
  ): Promise<void> {
    const { name: property, profile } = origin;
    const isInherited = !isOwn(this.keys, supplier, origin);
    if (isInherited && /\[\d+\]/u.test(property))
      throw refusalOf(key, `is an item of an inherited list, which can only be replaced as a whole; ${USE_EDIT}`);
    const name = isInherited ? this.schemas.documentFor(property, supplier.name) : supplier.name;
    const isSecret = (isInherited && replacesSecret) || secretNamesOf(supplier).has(property);
    await this.setValue(key, { target: { profile, name }, property, text, isSecret }, supplier);
  }

  #checkNotHidden(key: string, target: DocumentKey): void {
    if (this.claim(target)) return;
    throw refusalOf(key, `belongs in ${this.#describe(target)}, but that is the value of another key; write that key`);
  }

  #describe(target: DocumentKey): string {
    const schema = this.keys.own.schemas.includes(target.name) ? `, which has the schema ${target.name}` : '';
    return `the document ${documentId(target)}${schema}`;
  }

  async #edit(key: string, target: DocumentKey, format: SettableFormat, edit: (text: string) => string): Promise<void> {
    const { content = '' } = this.documents.get(target) ?? {};
    const refusal = (reason: string): Error => refusalOf(key, `belongs in ${this.#describe(target)}: ${reason}`);
    const work = workOf(format, content);
    if (work > WORK_MAX) throw refusal('it is too large to be edited through keys; use "corral config set"');
    await this.#pace.before(work * 4);
    try {
      this.documents.set(target, { format, content: edit(content) });
    } catch (error) {
      throw error instanceof RangeError ? refusal(error.message) : error;
    }
  }
}
