import { isDeepStrictEqual } from 'node:util';
import { rewriteSecrets } from '../../background/offload.js';
import { type EncryptableDocument, hasEncryptedValues } from '../../encryption/encrypted-document.js';
import { type FlatKeys, flatKeysOf } from '../../keys/key-names.js';
import type { ReleaseRecord } from '../../layout/record.js';
import { describeScope, documentId } from '../../names.js';
import { skipUnreadable, warnOfEach } from './application-warnings.js';
import { readIntact, type SecretsContext } from './secret-holders.js';
import { valuesOf } from '../../plan/restore-keys.js';

/** Names the applications that a new secret in the defaults does not reach, because their own value may be the one that has leaked. */
export async function rotationWarnings(
  document: EncryptableDocument,
  base: ReleaseRecord,
  context: SecretsContext,
): Promise<string[]> {
  const { reader, scope, signal } = context;
  if (scope.application !== undefined || !hasEncryptedValues(document.content)) return [];
  const names = await findRotated(document, base, context).catch(skipUnreadable);
  if (names.length === 0) return [];
  return warnOfEach(context, async (own) => {
    const { inline, stable } = (await reader.current(own, signal)).current;
    const { documents } = await reader.record(own, stable, inline, signal);
    const within = { ...context, scope: own, inline };
    const stored = await readIntact(documents, within);
    const keys = await Promise.all(stored.map((each) => readClearKeys(each, within)));
    const hidden = names.filter((name) => keys.some((each) => each.has(name))).join(', ');
    return hidden === '' ? [] : [`${describeScope(own)} has its own ${hidden}, so change that secret there too`];
  });
}

/** The clear values are compared, because a secret gets a new ciphertext even if it stays the same. */
async function findRotated(
  document: EncryptableDocument,
  base: ReleaseRecord,
  context: SecretsContext,
): Promise<string[]> {
  const replaced = base.documents.filter((each) => documentId(each) === documentId(document));
  const [old] = await readIntact(replaced, context);
  if (old === undefined) return [];
  const stored = flatKeysOf(document.encrypted ? {} : await valuesOf(document, context.scope));
  const before = await readClearKeys(old, context);
  return [...(await readClearKeys(document, context))]
    .filter(([name, value]) => !isDeepStrictEqual(stored.get(name), value))
    .filter(([name, value]) => before.has(name) && !isDeepStrictEqual(before.get(name), value))
    .map(([name]) => name);
}

async function readClearKeys(document: EncryptableDocument, { keys, scope }: SecretsContext): Promise<FlatKeys> {
  return flatKeysOf(await valuesOf(await rewriteSecrets('decrypt', document, scope, keys), scope));
}
