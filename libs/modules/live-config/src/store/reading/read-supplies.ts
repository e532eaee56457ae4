import { CONTROLLER, FOLDER, type Supplies } from '../../plan/supplies.js';
import type { DocumentEntry, ReleaseRecord, Supply } from '../../records/record.js';
import { documentId, type Scope } from '../../values/names.js';
import type { FolderClaim, ScopeReader } from '../../znodes/scope-reader.js';

const EARLIER_MAX = 20;

function withoutDocuments(byFile: Supplies['byFile'], ids: ReadonlySet<string>): Supplies['byFile'] {
  const rest = (supply: Supply): Supply => ({
    ...supply,
    documents: supply.documents.filter((each) => !ids.has(documentId(each))),
  });
  return Object.fromEntries(Object.entries(byFile).map(([name, supply]) => [name, rest(supply)]));
}

/** Reads the history backwards. A release that is being rolled out counts only if it is `base`. */
export async function readSupplies(
  reader: ScopeReader,
  scope: Scope,
  base: number,
  signal: AbortSignal | undefined,
): Promise<Supplies> {
  const { lastRelease, lastRollout, rollout } = (await reader.current(scope, signal)).current;
  const found = { later: [] as ReleaseRecord[], failed: [] as ReleaseRecord[], earlier: [] as DocumentEntry[] };
  const claim = await reader.claim(scope, signal);
  const deleted = new Set<string>();
  let [rolledBackTo, undoneTo] = [Infinity, Infinity];
  for (const release of base === 0 && rollout === undefined ? [] : await reader.retainedReleases(scope, signal)) {
    const isPending = release > lastRelease || (release === rollout?.candidate.release && release !== base);
    const record = isPending ? undefined : await reader.intactRecord(scope, release, signal);
    if (record === undefined) continue;
    const next = found.later.at(-1);
    const ending = [lastRollout, next?.unfinishedBefore].find((each) => each?.release === release)?.outcome;
    // An emergency aborts whatever is being rolled out, and says nothing against it.
    const isDisplaced = ending === 'aborted' && next?.emergency === true && next.rollbackOf === undefined;
    const byFile = record.supplied ?? folderOf060(record, claim);
    if (byFile !== undefined && (ending === 'rolled-back' || release > rolledBackTo))
      found.failed.push({ ...record, supplied: byFile, file: record.file ?? FOLDER });
    else if (byFile !== undefined && !isDisplaced)
      return { ...found, byFile: withoutDocuments(byFile, deleted), release };
    found.later.push(record);
    undoneTo = Math.min(record.rollbackOf ?? Infinity, undoneTo);
    if (release <= undoneTo && (ending ?? 'completed') === 'completed' && record.emergency !== true)
      for (const each of record.changes) if (each.kind === 'removed') deleted.add(documentId(each));
    if (record.author === CONTROLLER) rolledBackTo = Math.min(record.rollbackOf ?? Infinity, rolledBackTo);
    const changed = new Set(record.file === undefined ? record.changes.map(documentId) : []);
    if (found.earlier.length < EARLIER_MAX)
      found.earlier.push(...record.documents.filter((each) => changed.has(documentId(each))));
    if (record.removedRelease !== undefined && record.rollbackOf === undefined) break;
  }
  return { ...found, byFile: {}, release: 0 };
}

/** In 0.6.0, a folder replaced its documents whole, so they were as the folder had them, except for the keys that its plan had kept. */
function folderOf060(
  { changes, documents, file, release, schemas, source }: ReleaseRecord,
  claim: FolderClaim | undefined,
): Supplies['byFile'] | undefined {
  if (file !== undefined || (source === undefined && release !== claim?.matched)) return undefined;
  const owned = new Set([...(claim?.documents ?? []), ...(source === undefined ? [] : changes.map(documentId))]);
  const supply: Supply = {
    documents: documents.filter((each) => owned.has(documentId(each))),
    schemas: Object.fromEntries(Object.entries(schemas).map(([name, { hash }]) => [name, hash])),
    unknown: release === claim?.matched ? undefined : source?.kept?.map(({ document, name }) => ({ document, name })),
  };
  return { [FOLDER]: supply };
}
