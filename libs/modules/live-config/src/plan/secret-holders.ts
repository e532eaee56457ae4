/** Finds which keys are secret in a scope and in the defaults that it inherits. */
import { namedValuesInBackground, rewriteSecrets, rewriteWorkOf } from '../records/offload.js';
import type { Pace } from '../values/background/pace.js';
import { type EncryptableDocument, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import type { NamedValue } from '../values/encryption/named-values.js';
import type { SecretHolder } from '../values/encryption/secret-rule.js';
import { IntegrityError, KeyMissingError } from '../values/errors.js';
import type { Scope } from '../values/names.js';

/** A plan asks about the same defaults for each of its applications. */
const knownHolders = new WeakMap<EncryptableDocument, SecretHolder>();

/** A release may be the repair of a damaged one, so what cannot be read counts as having no secrets. */
export function unlessUnreadable(error: unknown): undefined {
  if (error instanceof IntegrityError || error instanceof KeyMissingError) return undefined;
  throw error;
}

/** Returns those of the documents that have secrets, the one with the highest precedence first. */
export async function holdersAmong(
  documents: readonly EncryptableDocument[],
  scope: Scope,
  keys: KeyRing | undefined,
  pace: Pace,
): Promise<SecretHolder[]> {
  const holders: SecretHolder[] = [];
  for (const document of documents.filter(({ content }) => hasEncryptedValues(content))) {
    if (!knownHolders.has(document)) {
      await pace.before(rewriteWorkOf(document));
      const values = (await valuesOf(document, scope, keys).catch(unlessUnreadable)) ?? [];
      const secrets = new Map<string, NamedValue>();
      await pace.forEach(values, (value) => {
        for (const name of value.names) {
          if (document.encrypted || isEncrypted(value.text)) secrets.set(name, value);
        }
      });
      knownHolders.set(document, { scope, document, secrets });
    }
    holders.push(knownHolders.get(document)!);
  }
  const rankOf = ({ document }: SecretHolder): string => `${document.profile === undefined ? 0 : 1}${document.name}`;
  return holders.sort((a, b) => Number(rankOf(a) < rankOf(b)) - Number(rankOf(a) > rankOf(b)));
}

async function valuesOf(document: EncryptableDocument, scope: Scope, keys: KeyRing | undefined): Promise<NamedValue[]> {
  const clear = document.encrypted ? await rewriteSecrets('decrypt', document, scope, keys) : document;
  return namedValuesInBackground(clear, scope);
}
