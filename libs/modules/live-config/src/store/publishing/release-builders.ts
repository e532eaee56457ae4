import { changesBetween, type DraftBuilder } from '../../plan/draft.js';
import { type EncodedContent, encodeLargeContent, reencodeContent } from '../../records/content.js';
import { rewriteSecrets, rewriteWorkOf } from '../../records/offload.js';
import type { DocumentEntry, ReleaseRecord } from '../../records/record.js';
import type { RollbackOptions } from '../../records/types.js';
import { Pace } from '../../values/background/pace.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { documentId, type Scope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';

/** A release that repeats the documents of an old one, and its schemas if so wished. */
export function repeatRelease(
  reader: ScopeReader,
  scope: Scope,
  old: ReleaseRecord,
  { withSchemas = false, signal }: Pick<RollbackOptions, 'withSchemas' | 'signal'>,
): DraftBuilder {
  return async (base) => {
    const { documents, release } = old;
    const { schemas } = withSchemas ? old : base;
    const changed = new Set(changesBetween(base.documents, documents).map(documentId));
    const entries = documents.filter((entry) => changed.has(documentId(entry)));
    const contents = await Promise.all(
      entries.map(async ({ content }) => reencodeContent(content, await reader.content(scope, content, {}, signal))),
    );
    const draft = { documents, schemas, contents: contents.flatMap((content) => content ?? []) };
    return release === 0 ? draft : { ...draft, rollbackOf: release, sources: [release] };
  };
}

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
