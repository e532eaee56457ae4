/** Reads the keys of stored documents for a merge. */
import { rewriteSecrets } from '../records/offload.js';
import type { DocumentEntry } from '../records/record.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import { isTree } from '../values/tree.js';
import type { State } from './inputs.js';
import { placedKeysOf, type PlacedValue } from './merge-keys.js';
import { valuesOf, WHOLE_DOCUMENT } from './restore-keys.js';
import { type SecretsContext, unlessUnreadable } from './secret-holders.js';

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
