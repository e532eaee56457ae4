import type { DraftBuilder } from '../../plan/draft.js';
import { type EncodedContent, encodeLargeContent } from '../../records/content.js';
import { rewriteSecrets, rewriteWorkOf } from '../../records/offload.js';
import type { DocumentEntry } from '../../records/record.js';
import { Pace } from '../../values/background/pace.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import type { Scope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';

/** A release in which everything encrypted is so with the ring's first key. */
export function reencryptAll(
  reader: ScopeReader,
  scope: Scope,
  keys: KeyRing,
  signal: AbortSignal | undefined,
): DraftBuilder {
  return async ({ documents, schemas }) => {
    const contents: EncodedContent[] = [];
    const reencrypted: DocumentEntry[] = [];
    const pace = new Pace();
    for (const entry of documents) {
      const document = { ...entry, content: await reader.content(scope, entry.content, {}, signal) };
      await pace.before(rewriteWorkOf(document));
      const { content } = await rewriteSecrets('reencrypt', document, scope, keys);
      const encoded = content === document.content ? undefined : await encodeLargeContent(content);
      if (encoded !== undefined) contents.push(encoded);
      reencrypted.push({ ...entry, content: encoded?.ref ?? entry.content });
    }
    return { documents: reencrypted, schemas, contents };
  };
}
