import { rewriteSecrets } from '../records/offload.js';
import { type DocumentEntry, EMPTY_RECORD, type ReleaseRecord } from '../records/record.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import { type ChangedKey, changedKeysOf, differingNames, type FlatKeys, flatKeysOf } from '../values/keys/key-names.js';
import { documentId, type DocumentKeyName } from '../values/names.js';
import { type ConfigValue, isTree } from '../values/tree.js';
import { type Draft, inlineOf } from './draft.js';
import type { SecretsContext } from './inputs.js';
import { placedKeysOf, type PlacedValue, WHOLE_DOCUMENT } from './merge-keys.js';
import { valuesOf } from './restore-keys.js';
import { unlessUnreadable } from './secret-holders.js';

/** Reads documents as keys in the clear, and parses each only once. It lives for one plan, because it holds secrets. */
export class KeyReader {
  readonly #byContent = new Map<string, FlatKeys>();
  readonly #values = new Map<string, ConfigValue>();
  readonly #byRelease = new Map<string, FlatKeys | undefined>();
  readonly #byHash = new Map<string, FlatKeys>();

  constructor(readonly context: SecretsContext) {}

  /** A secret that cannot be decrypted keeps its ciphertext. */
  async keysOf(document: EncryptableDocument | undefined, isOwn = true): Promise<FlatKeys> {
    if (document === undefined) return new Map();
    const known = this.#byContent.get(document.content);
    if (known !== undefined) return known;
    const value = await this.#valueOf(document, isOwn);
    const flat = isTree(value) ? flatKeysOf(value) : new Map([[WHOLE_DOCUMENT, value]]);
    this.#byContent.set(document.content, flat);
    return flat;
  }

  async changedKeys(before: EncryptableDocument | undefined, after: EncryptableDocument): Promise<ChangedKey[]> {
    return changedKeysOf(
      before === undefined ? {} : await this.#valueOf(before, true),
      await this.#valueOf(after, true),
    );
  }

  async #valueOf(document: EncryptableDocument, isOwn: boolean): Promise<ConfigValue> {
    const { keys } = this.context;
    const scope = isOwn ? this.context.scope : { namespace: this.context.scope.namespace };
    const known = this.#values.get(document.content);
    if (known !== undefined) return known;
    const clear = (await rewriteSecrets('decrypt', document, scope, keys).catch(unlessUnreadable)) ?? document;
    const value = clear.encrypted ? clear.content : await valuesOf(clear, scope);
    this.#values.set(document.content, value);
    return value;
  }

  /** Returns `undefined` if the release is no longer there, or is damaged. */
  async keysIn(release: number, id: string): Promise<FlatKeys | undefined> {
    const place = `${release} ${id}`;
    if (!this.#byRelease.has(place)) {
      const record = release === 0 ? EMPTY_RECORD : await this.context.lookUp.record(release);
      const entries = record?.documents.filter((each) => documentId(each) === id);
      const documents = await this.context.lookUp.intact(entries ?? []);
      this.#byRelease.set(place, documents.length === entries?.length ? await this.keysOf(documents[0]) : undefined);
    }
    return this.#byRelease.get(place);
  }

  async keysInDraft(draft: Draft, id: string): Promise<FlatKeys> {
    const entries = draft.documents.filter((each) => documentId(each) === id);
    const place = `${entries[0]?.content.hash} ${id}`;
    if (!this.#byHash.has(place)) {
      const [document] = await this.context.lookUp.intact(entries, inlineOf(draft));
      this.#byHash.set(place, await this.keysOf(document));
    }
    return this.#byHash.get(place)!;
  }

  async changedBy({ changes, parent, release }: ReleaseRecord): Promise<DocumentKeyName[]> {
    const changed: DocumentKeyName[] = [];
    for (const document of changes.map(documentId)) {
      const [before, after] = [await this.keysIn(parent, document), await this.keysIn(release, document)];
      if (before === undefined || after === undefined) continue;
      changed.push(...differingNames(before, after).map((name) => ({ document, name })));
    }
    return changed;
  }
}

// Reads the keys of stored documents for a merge.

/** A document with its secrets revealed. */
export interface Side {
  readonly document?: EncryptableDocument;
  readonly keys: Map<string, PlacedValue>;
}

export const sideOf = async (entry: DocumentEntry | undefined, context: SecretsContext): Promise<Side> =>
  reveal(entry && (await context.lookUp.intact([entry]))[0], context);

export const entryIn = (holder: Pick<Draft, 'documents'> | undefined, id: string): DocumentEntry | undefined =>
  holder?.documents.find((each) => documentId(each) === id);

/** A secret that cannot be decrypted keeps its ciphertext. */
export async function reveal(
  stored: EncryptableDocument | undefined,
  { keys, scope }: Pick<SecretsContext, 'keys' | 'scope'>,
): Promise<Side> {
  if (stored === undefined) return { keys: new Map() };
  const document = (await rewriteSecrets('reveal', stored, scope, keys).catch(unlessUnreadable)) ?? stored;
  const value = isEncrypted(document.content) ? document.content : await valuesOf(document, scope);
  return { document, keys: isTree(value) ? placedKeysOf(value) : new Map([[WHOLE_DOCUMENT, { path: [], value }]]) };
}
