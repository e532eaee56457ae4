/**
 * Corral remembers what each file has last supplied, so that its next release carries only the difference. A release from a file records
 * the supplies of all files of its scope, and the collector keeps the newest such record. Other releases record nothing, so an edit or a
 * rollback leaves the memory as it is. Only a document that somebody deletes outside an emergency is forgotten.
 */
import type { DocumentEntry, ReleaseRecord, Supply } from '../records/record.js';
import type { ReleaseRequest } from '../records/types.js';
import { documentId, type Scope } from '../values/names.js';
import type { FolderClaim, ScopeReader } from '../znodes/scope-reader.js';

/** The name under which a folder is remembered. The name of a single file has a colon. */
export const FOLDER = 'folder';
/** The author of the rollbacks that the controller makes. */
export const CONTROLLER = 'corral';
/** A script may publish a temporary file with a new name each time, so the files that were replaced, or else the oldest, are forgotten. */
const FILES_MAX = 32;
const EARLIER_MAX = 20;

export interface Supplies {
  /** The files are in the order in which they were first published. */
  readonly byFile: Readonly<Record<string, Supply>>;
  /** The release whose record holds `byFile`, or 0. */
  readonly release: number;
  /** The releases that have followed it, newest first. */
  readonly later: readonly ReleaseRecord[];
  /** The later releases from files that Corral has taken back. Their changes count as not yet supplied. */
  readonly failed: readonly ReleaseRecord[];
  /** The latest versions of documents in releases of 0.6.0, which do not say whether they came from a file. */
  readonly earlier: readonly DocumentEntry[];
}

export const NO_SUPPLIES: Supplies = { byFile: {}, release: 0, later: [], failed: [], earlier: [] };

/** The run that has made a failed release did not succeed, so its repetition must not either. */
export const failureInWords = (release: number): string =>
  `has not changed since release ${release}, which failed and was taken back; correct it, or try again with --reapply`;

/** Returns the name under which the sender of a request is remembered, or `undefined` if the request comes from no file. */
export function fileOf({
  changes,
  file,
  source,
}: Pick<ReleaseRequest, 'changes' | 'file' | 'source'>): string | undefined {
  if (file === undefined || changes[0] === undefined) return source && FOLDER;
  return `${documentId(changes[0])}:${file}`;
}

/** Returns the files that no other has replaced. */
export function filesInForce({ byFile }: Pick<Supplies, 'byFile'>): [string, Supply][] {
  const replaced = new Set(Object.values(byFile).flatMap(({ replaces = [] }) => replaces));
  return Object.entries(byFile).filter(([name]) => !replaced.has(name));
}

export function withSupply({ byFile }: Supplies, file: string, supply: Supply): Supplies['byFile'] {
  const names = Object.keys(byFile);
  // A renamed file keeps its place beneath its overlays.
  if (!(file in byFile)) names.splice(names.indexOf(supply.replaces?.[0] ?? file) + 1 || names.length, 0, file);
  const inForce = new Map(filesInForce({ byFile }));
  const others = names.filter((name) => name !== file && name !== FOLDER);
  const forgotten = names.length > FILES_MAX ? (others.find((name) => !inForce.has(name)) ?? others[0]) : undefined;
  const supplyOf = (name: string): Supply =>
    name === file ? supply : { ...byFile[name]!, replaces: byFile[name]!.replaces?.filter((one) => one !== file) };
  return Object.fromEntries(names.filter((name) => name !== forgotten).map((name) => [name, supplyOf(name)]));
}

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
