import {
  ENCRYPT_MARK,
  type EncryptableDocument,
  revealDocument,
  UNENCRYPTED_MARK,
} from '../encryption/encrypted-document.js';
import { isEncrypted, MASK } from '../encryption/encrypted-value.js';
import type { KeyRing } from '../encryption/key-ring.js';
import { flagChangesOf } from '../flags/changes.js';
import type { Scope } from '../names.js';
import type { ConfigValue } from '../tree.js';
import { diffValues, type DocumentDiff, leavesIn, valuesIn } from './documents.js';
import { unifiedDiff } from './lines.js';

export type StoredPair = readonly [before: EncryptableDocument | undefined, after: EncryptableDocument | undefined];

/**
 * How two stored documents differ in the clear, with secrets masked; nothing if they do not. Encrypting the same secret again gives
 * another token, so the stored texts would always differ. `parsed` are their values, if they are known and neither has a secret.
 */
export function maskedDiff(
  stored: StoredPair,
  scope: Scope,
  keys: KeyRing | undefined,
  parsed?: readonly [ConfigValue, ConfigValue],
): DocumentDiff[] {
  const [before, after] = stored.map((one) => (one && keys ? revealDocument(one, scope, keys) : one));
  if (isSame(before, after)) return [];
  const { name, profile } = (after ?? before)!;
  const isWholeSecret = [before, after].some((one) => one !== undefined && (one.encrypted || isSecret(one.content)));
  const [oldValues, freshValues] = parsed ?? [valuesIn(before), valuesIn(after)];
  const old = leavesIn(oldValues);
  const fresh = leavesIn(freshValues);
  // A document that gains or loses its encryption changes every value, although their texts are the same.
  const isTurned = before !== undefined && after !== undefined && before.encrypted !== after.encrypted;
  const values = diffValues(isTurned ? new Map([...old.keys()].map((path) => [path, { path }])) : old, fresh).map(
    (change) => {
      if (!isWholeSecret && !isSecret(old.get(change.path)) && !isSecret(fresh.get(change.path))) return change;
      // A value that becomes a secret, or ceases to be one, may be the same on both sides, so its plain side is hidden too.
      const maskOf = (document: EncryptableDocument | undefined, value: ConfigValue | undefined): string =>
        document?.encrypted === true || isSecret(value) ? MASK : UNENCRYPTED_MARK;
      return {
        ...change,
        ...('before' in change && { before: maskOf(before, old.get(change.path)) }),
        ...('after' in change && { after: maskOf(after, fresh.get(change.path)) }),
      };
    },
  );
  const isText = !isWholeSecret && [before, after].every((one) => one === undefined || one.format === 'text');
  return [
    {
      ...(profile !== undefined && { profile }),
      name,
      kind: before === undefined ? 'added' : after === undefined ? 'removed' : 'changed',
      values,
      ...(!isWholeSecret && flagChangesOf(oldValues, freshValues, values, isSecret)),
      text: isText ? unifiedDiff(before?.content ?? '', after?.content ?? '') : '',
    },
  ];
}

export const isSame = (a: EncryptableDocument | undefined, b: EncryptableDocument | undefined): boolean =>
  a?.content === b?.content && a?.format === b?.format && a?.encrypted === b?.encrypted;

const isSecret = (value: ConfigValue | undefined): boolean =>
  typeof value === 'string' && (value.startsWith(ENCRYPT_MARK) || isEncrypted(value));
