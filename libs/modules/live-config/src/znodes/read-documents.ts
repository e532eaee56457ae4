import { isLarge, parseAhead, parseCached, valueCache } from '../records/content-cache.js';
import type { CurrentRelease } from '../records/current-release.js';
import { storedDocument } from '../records/levels.js';
import type { DocumentEntry, ReleaseRecord } from '../records/record.js';
import { nextTurn, Pace, workOf } from '../values/background/pace.js';
import { budgetOf } from '../values/background/run-in-background.js';
import type { StoredDocument } from '../values/documents.js';
import { seesProfile } from '../values/effective.js';
import { documentId, type Scope } from '../values/names.js';
import type { ScopeReader } from './scope-reader.js';

/** What contents are needed for, and where they may be at hand. */
export interface Reading {
  readonly inline?: CurrentRelease['inline'] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The documents of a release that a combination of profiles (or, without one, any) sees, with their contents. */
export async function readDocuments(
  reader: ScopeReader,
  scope: Scope,
  record: ReleaseRecord,
  { inline, signal }: Reading,
  profiles?: readonly string[],
): Promise<StoredDocument[]> {
  const wanted = record.documents.filter(({ profile }) => isSeen(profile, profiles));
  const read = async (entry: DocumentEntry): Promise<StoredDocument> =>
    storedDocument(entry, await reader.content(scope, entry.content, inline, signal));
  const documents: StoredDocument[] = [];
  for (const batch of batchesOf(wanted)) documents.push(...(await Promise.all(batch.map(read))));
  const unparsed = documents.filter(
    ({ encrypted, format, hash }) => !encrypted && valueCache.get(hash, format) === undefined,
  );
  if (unparsed.reduce((sum, { format, content }) => sum + workOf(format, content), 0) <= 1) return documents;
  const pace = new Pace();
  for (const document of unparsed) {
    const { hash, format, content } = document;
    await pace.before(workOf(format, content));
    if (isLarge(format, content))
      await parseAhead(hash, format, content, documentId(document), budgetOf(scope, Infinity));
    else parseCached(hash, format, content, documentId(document));
  }
  await nextTurn();
  return documents;
}

/** Replies that arrive together are decompressed and verified in one turn of the event loop. */
const BATCH_BYTES_MAX = 256 * 1024;

export function batchesOf(entries: readonly DocumentEntry[]): DocumentEntry[][] {
  const batches: DocumentEntry[][] = [];
  let sizeBytes = Infinity;
  for (const entry of entries) {
    if (sizeBytes + entry.content.sizeBytes > BATCH_BYTES_MAX) {
      batches.push([]);
      sizeBytes = 0;
    }
    batches.at(-1)!.push(entry);
    sizeBytes += entry.content.sizeBytes;
  }
  return batches;
}

/** Reads the schemas of a release by their names. @throws IntegrityError */
export async function readSchemas(
  reader: ScopeReader,
  scope: Scope,
  { schemas }: Pick<ReleaseRecord, 'schemas'>,
  { inline, signal }: Reading,
): Promise<Map<string, unknown>> {
  const read = new Map<string, unknown>();
  for (const [name, ref] of Object.entries(schemas))
    read.set(name, JSON.parse(await reader.content(scope, ref, inline, signal)));
  return read;
}

function isSeen(profile: string | undefined, profiles: readonly string[] | undefined): boolean {
  return profiles === undefined || seesProfile(profiles, profile);
}
