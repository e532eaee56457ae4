/** Reads the keys of stored documents for a merge. */
import { rewriteSecrets } from '../background/offload.js';
import type { EncryptableDocument } from '../encryption/encrypted-document.js';
import { isEncrypted } from '../encryption/encrypted-value.js';
import type { DocumentEntry } from '../layout/record.js';
import { type SecretsContext, unlessUnreadable } from '../store/publishing/secret-holders.js';
import { isTree } from '../values/tree.js';
import type { State } from './inputs.js';
import { type PlacedValue, placedKeysOf } from './merge-keys.js';
import { valuesOf, WHOLE_DOCUMENT } from './restore-keys.js';

/** A document with its secrets revealed. */
export interface Side {
  readonly document?: EncryptableDocument;
  readonly keys: Map<string, PlacedValue>;
}

export const sideOf = async (entry: DocumentEntry | undefined, state: State): Promise<Side> =>
  reveal(entry && (await state.read(entry)), state);

/** A secret that cannot be decrypted keeps its ciphertext. */
export async function reveal(stored: EncryptableDocument | undefined, { keys, scope }: SecretsContext): Promise<Side> {
  if (stored === undefined) return { keys: new Map() };
  const document = (await rewriteSecrets('reveal', stored, scope, keys).catch(unlessUnreadable)) ?? stored;
  const value = isEncrypted(document.content) ? document.content : await valuesOf(document, scope);
  return { document, keys: isTree(value) ? placedKeysOf(value) : new Map([[WHOLE_DOCUMENT, { path: [], value }]]) };
}
