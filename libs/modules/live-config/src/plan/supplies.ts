/**
 * Corral remembers what each file has last supplied, so that its next release carries only the difference. A release from a file records
 * the supplies of all files of its scope, and the collector keeps the newest such record. Other releases record nothing, so an edit or a
 * rollback leaves the memory as it is. Only a document that somebody deletes outside an emergency is forgotten.
 */
import type { DocumentEntry, ReleaseRecord, Supply } from '../records/record.js';
import type { ReleaseRequest } from '../records/types.js';
import { documentId } from '../values/names.js';

/** The name under which a folder is remembered. The name of a single file has a colon. */
export const FOLDER = 'folder';
/** The author of the rollbacks that the controller makes. */
export const CONTROLLER = 'corral';
/** A script may publish a temporary file with a new name each time, so the files that were replaced, or else the oldest, are forgotten. */
const FILES_MAX = 32;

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
