import { diffValues, type DocumentDiff, leavesIn } from '../diff/documents.js';
import { unifiedDiff } from '../diff/lines.js';
import { type EncryptableDocument, ENCRYPT_MARK, revealDocument } from '../encryption/encrypted-document.js';
import { isEncrypted, MASK } from '../encryption/encrypted-value.js';
import type { KeyRing } from '../encryption/key-ring.js';
import type { Scope } from '../names.js';
import type { ConfigValue } from '../values/tree.js';

export type StoredPair = readonly [before: EncryptableDocument | undefined, after: EncryptableDocument | undefined];

/**
 * How two stored documents differ in the clear, with secrets masked; nothing if they do not. Encrypting the same secret again gives
 * another token, so the stored texts would always differ.
 */
export function maskedDiff(stored: StoredPair, scope: Scope, keys: KeyRing | undefined): DocumentDiff[] {
  const [before, after] = stored.map((one) => (one && keys ? revealDocument(one, scope, keys) : one));
  if (isSame(before, after)) return [];
  const { name, profile } = (after ?? before)!;
  const isWholeSecret = [before, after].some((one) => one !== undefined && (one.encrypted || isSecret(one.content)));
  const [old, fresh] = [leavesIn(before), leavesIn(after)];
  const values = diffValues(old, fresh).map((change) => {
    // A value that becomes a secret, or ceases to be one, may be the same on both sides.
    if (!isWholeSecret && !isSecret(old.get(change.path)) && !isSecret(fresh.get(change.path))) return change;
    return { ...change, ...('before' in change && { before: MASK }), ...('after' in change && { after: MASK }) };
  });
  const isText = !isWholeSecret && [before, after].every((one) => one === undefined || one.format === 'text');
  return [
    {
      ...(profile !== undefined && { profile }),
      name,
      kind: before === undefined ? 'added' : after === undefined ? 'removed' : 'changed',
      values,
      text: isText ? unifiedDiff(before?.content ?? '', after?.content ?? '') : '',
    },
  ];
}

export const isSame = (a: EncryptableDocument | undefined, b: EncryptableDocument | undefined): boolean =>
  a?.content === b?.content && a?.format === b?.format && a?.encrypted === b?.encrypted;

const isSecret = (value: ConfigValue | undefined): boolean =>
  typeof value === 'string' && (value.startsWith(ENCRYPT_MARK) || isEncrypted(value));
