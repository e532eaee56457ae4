import type { Draft } from '../../plan/draft.js';
import { decodeContent, sha256 } from '../../records/content.js';
import { rewriteSecrets, tokensInBackground } from '../../records/offload.js';
import type { DocumentEntry } from '../../records/record.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { LiveConfigError } from '../../values/errors.js';
import { documentId, type Scope } from '../../values/names.js';

/**
 * What subscribers would get from a draft, for comparing it with another. Its bytes do not tell, because each encryption of a secret
 * differs. The result depends on decrypted values, so it must not be stored or shown.
 */
export async function meaningOf(draft: Draft, scope: Scope, keys: KeyRing | undefined): Promise<unknown> {
  const documents: unknown[] = [];
  for (const entry of draft.documents) {
    documents.push([documentId(entry), entry.format, entry.encrypted, await contentOf(entry, draft, scope, keys)]);
  }
  const schemas = Object.entries(draft.schemas).map(([name, { hash }]) => [name, hash]);
  return { documents, schemas: Object.fromEntries(schemas) as unknown, rollbackOf: draft.rollbackOf };
}

async function contentOf(
  entry: DocumentEntry,
  { contents }: Draft,
  scope: Scope,
  keys: KeyRing | undefined,
): Promise<unknown> {
  const { hash } = entry.content;
  const written = contents.find(({ ref }) => ref.hash === hash);
  if (written === undefined || keys === undefined) return hash;
  try {
    const stored = { ...entry, content: decodeContent(written.ref, written.bytes, documentId(entry)) };
    const { content } = await rewriteSecrets('decrypt', stored, scope, keys);
    // The same value is another change once it is marked as a secret.
    const secrets = entry.encrypted ? [] : [...(await tokensInBackground(stored, scope)).keys()];
    return [sha256(Buffer.from(content)), secrets];
  } catch (error) {
    // Its key may have been retired.
    if (error instanceof LiveConfigError) return hash;
    throw error;
  }
}
