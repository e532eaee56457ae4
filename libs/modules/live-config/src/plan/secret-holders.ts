/** Reads which keys are secret in a scope and in the defaults that it inherits. */
import type { CurrentRelease } from '../records/current-release.js';
import { batchesOf } from '../records/levels.js';
import { namedValuesInBackground, rewriteSecrets, rewriteWorkOf } from '../records/offload.js';
import type { DocumentEntry } from '../records/record.js';
import type { Pace } from '../values/background/pace.js';
import { type EncryptableDocument, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import type { NamedValue } from '../values/encryption/named-values.js';
import type { SecretHolder } from '../values/encryption/secret-rule.js';
import { IntegrityError, KeyMissingError } from '../values/errors.js';
import type { Scope } from '../values/names.js';
import { unlessDenied } from '../znodes/client-port.js';
import type { ScopeReader } from '../znodes/scope-reader.js';

export interface SecretsContext {
  readonly scope: Scope;
  readonly keys: KeyRing | undefined;
  readonly reader: ScopeReader;
  readonly signal: AbortSignal | undefined;
  /** Contents of the scope that need no read. */
  readonly inline?: CurrentRelease['inline'] | undefined;
}

/** A plan asks about the same defaults for each of its applications. */
const knownHolders = new WeakMap<EncryptableDocument, SecretHolder>();

/** A release may be the repair of a damaged one, so what cannot be read counts as having no secrets. */
export function unlessUnreadable(error: unknown): undefined {
  if (error instanceof IntegrityError || error instanceof KeyMissingError) return undefined;
  throw error;
}

/** Returns the documents as they are stored, without the damaged ones. */
export async function readIntact(
  entries: readonly DocumentEntry[],
  { inline, reader, scope, signal }: SecretsContext,
): Promise<EncryptableDocument[]> {
  const documents: EncryptableDocument[] = [];
  for (const batch of batchesOf(entries)) {
    const reads = batch.map(async (entry) => {
      const content = await reader.content(scope, entry.content, inline, signal).catch(unlessUnreadable);
      return content === undefined ? [] : [{ ...entry, content }];
    });
    documents.push(...(await Promise.all(reads)).flat());
  }
  return documents;
}

/** Returns the documents that an application inherits, including those of a running rollout. */
export async function readInherited(context: SecretsContext): Promise<EncryptableDocument[]> {
  const { reader, signal } = context;
  if (context.scope.application === undefined) return [];
  const scope = { namespace: context.scope.namespace };
  try {
    const { inline, rollout, stable } = (await reader.current(scope, signal)).current;
    const records = await Promise.all(
      [rollout?.candidate, stable].map((ref) => reader.record(scope, ref, inline, signal)),
    );
    const entries = records.flatMap(({ documents }) => documents);
    return await readIntact(entries, { ...context, scope, inline });
  } catch (error) {
    return error instanceof IntegrityError ? [] : (unlessDenied(error) ?? []);
  }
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
