import { type PastRelease, traceLineage } from '../../plan/lineage.js';
import { folderIdOf } from '../../plan/sources.js';
import type { Supplies } from '../../plan/supplies.js';
import type { DocumentEntry, ReleaseRecord, Supply } from '../../records/record.js';
import { documentId, type Scope } from '../../values/names.js';
import type { FolderClaim, ScopeReader } from '../../znodes/scope-reader.js';

const EARLIER_MAX = 20;

function withoutDocuments(byId: Supplies['byId'], ids: ReadonlySet<string>): Supplies['byId'] {
  const rest = (supply: Supply): Supply => ({
    ...supply,
    documents: supply.documents.filter((each) => !ids.has(documentId(each))),
  });
  return Object.fromEntries(Object.entries(byId).map(([id, supply]) => [id, rest(supply)]));
}

/** Reads the history backwards, as far as the last removal. A release that is being rolled out counts only if it is `base`. */
export async function* readLineage(
  reader: ScopeReader,
  scope: Scope,
  base: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<PastRelease> {
  const { lastRelease, lastRollout, rollout } = (await reader.current(scope, signal)).current;
  async function* records(): AsyncGenerator<ReleaseRecord> {
    for (const release of base === 0 && rollout === undefined ? [] : await reader.retainedReleases(scope, signal)) {
      const isPending = release > lastRelease || (release === rollout?.candidate.release && release !== base);
      const record = isPending ? undefined : await reader.intactRecord(scope, release, signal);
      if (record === undefined) continue;
      yield record;
      if (record.removedRelease !== undefined && record.rollbackOf === undefined) return;
    }
  }
  yield* traceLineage(records(), lastRollout);
}

/** `noteVersion` is that of the znode of the note, or `undefined` if it is absent. */
export async function readSupplies(
  reader: ScopeReader,
  scope: Scope,
  base: number,
  signal: AbortSignal | undefined,
): Promise<Supplies & { readonly noteVersion: number | undefined }> {
  const [claim, { note, version }] = await Promise.all([reader.claim(scope, signal), reader.supplyNote(scope, signal)]);
  const found = { later: [] as ReleaseRecord[], earlier: [] as DocumentEntry[], noteVersion: version };
  const deleted = new Set<string>();
  for await (const { isDisplaced, record, undoneBy } of readLineage(reader, scope, base, signal)) {
    const { release } = record;
    const byId = note?.follows === release ? note.supplied : (record.supplied ?? folderOf060(record, claim));
    if (byId !== undefined && !isDisplaced) return { ...found, byId: withoutDocuments(byId, deleted), release };
    found.later.push(record);
    if (undoneBy === undefined && (record.emergency ?? record.rollbackOf ?? record.revertOf) === undefined)
      for (const each of record.changes) if (each.kind === 'removed') deleted.add(documentId(each));
    const changed = new Set(record.file === undefined ? record.changes.map(documentId) : []);
    if (found.earlier.length < EARLIER_MAX)
      found.earlier.push(...record.documents.filter((each) => changed.has(documentId(each))));
  }
  return { ...found, byId: {}, release: 0 };
}

/** In 0.6.0, a folder replaced its documents whole, so they were as the folder had them, except for the keys that its plan had kept. */
function folderOf060(
  { changes, documents, file, release, schemas, source }: ReleaseRecord,
  claim: FolderClaim | undefined,
): Supplies['byId'] | undefined {
  if (file !== undefined || (source === undefined && release !== claim?.matched)) return undefined;
  const owned = new Set([...(claim?.documents ?? []), ...(source === undefined ? [] : changes.map(documentId))]);
  const supply: Supply = {
    documents: documents.filter((each) => owned.has(documentId(each))),
    schemas: Object.fromEntries(Object.entries(schemas).map(([name, { hash }]) => [name, hash])),
    unknown: release === claim?.matched ? undefined : source?.kept?.map(({ document, name }) => ({ document, name })),
  };
  return { [folderIdOf()]: supply };
}
