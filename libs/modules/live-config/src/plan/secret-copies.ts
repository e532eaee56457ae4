/** A secret is often replaced because it has leaked, so a copy of the old one must not stay in force above the new one. */
import { overridesDocument } from '../values/effective.js';
import { type EncryptableDocument, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { leavesOf } from '../values/json-pointer.js';
import { describeScope, documentId } from '../values/names.js';
import type { ConfigValue } from '../values/tree.js';
import { warnOfEach } from './application-warnings.js';
import { reveal } from './document-keys.js';
import { isSameValue, isSecret } from './merge-keys.js';
import type { Surroundings } from './refusals.js';
import { readIntact, type SecretsContext } from './secret-holders.js';

/** Describes each profile and application that overrides a replaced secret with its old value. Any other value is a secret of its own. */
export async function findSecretCopies(
  document: EncryptableDocument,
  { after, before, reader: { context } }: Surroundings,
): Promise<string[]> {
  const { reader, scope, signal } = context;
  const stronger = after.filter((each) => overridesDocument(each, document));
  if (!hasEncryptedValues(document.content) || (scope.application !== undefined && stronger.length === 0)) return [];
  const [old, fresh] = [await reveal(before.get(documentId(document)), context), await reveal(document, context)];
  // A key may be a list, with secrets among other values.
  const replaced = [...old.keys].flatMap(([name, { value }]) => {
    const now = new Map(leavesOf(fresh.keys.get(name)?.value ?? null));
    const isReplaced = (at: string, leaf: ConfigValue): boolean =>
      fresh.keys.has(name) && (document.encrypted || isSecret(now.get(at))) && !isSameValue(leaf, now.get(at));
    return [...leavesOf(value)].flatMap(([at, leaf]) => (isReplaced(at, leaf) ? [{ name, leaf }] : []));
  });
  if (replaced.length === 0) return [];
  const copiesIn = async (documents: readonly EncryptableDocument[], within: SecretsContext): Promise<string[]> => {
    const copies: string[] = [];
    for (const each of documents) {
      const { keys } = await reveal(each, within);
      for (const { leaf, name } of replaced)
        if (keys.has(name) && [...leavesOf(keys.get(name)!.value)].some(([, own]) => isSameValue(leaf, own)))
          copies.push(`${describeScope(within.scope)} keeps the old ${name} in its document ${documentId(each)}`);
    }
    return copies;
  };
  if (scope.application !== undefined) return copiesIn(stronger, context);
  const ofApplications = await warnOfEach(context, async (own) => {
    const { inline, record } = await reader.stable(own, signal);
    const within = { ...context, scope: own, inline };
    return copiesIn(await readIntact(record.documents, within), within);
  });
  return [...(await copiesIn(stronger, context)), ...ofApplications];
}
