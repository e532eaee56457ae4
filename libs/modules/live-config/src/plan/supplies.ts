/**
 * Corral remembers what each source has last supplied, so that its next release carries only the difference. A release from a source records
 * the supplies of all sources of its scope, and the collector keeps the newest such record. A source that has changed without changing a
 * value makes no release, so it leaves the same in a note. Other releases record nothing, so an edit or a rollback leaves the memory as it
 * is. Only a document that somebody deletes outside an emergency is forgotten.
 */
import type { DocumentEntry, ReleaseRecord, Supply } from '../records/record.js';

/** The author of the rollbacks that the controller makes. */
export const CONTROLLER = 'corral';
/** A script may publish a file with a new name each time, so the files that were replaced, or else the oldest, are forgotten. */
const SOURCES_MAX = 32;

export interface Supplies {
  /** The sources are in the order in which they were first published. `sources.ts` explains their ids. */
  readonly byId: Readonly<Record<string, Supply>>;
  /** The release whose record holds `byId`, or that its note follows, or 0. */
  readonly release: number;
  /** The releases that have followed it, newest first. */
  readonly later: readonly ReleaseRecord[];
  /** The latest versions of documents in releases of 0.6.0, which do not say whether they came from a file. */
  readonly earlier: readonly DocumentEntry[];
}

export interface NewSupply extends Supply {
  /** The id of the source. */
  readonly file: string;
  /** The id that the source gives up. */
  readonly renames?: string | undefined;
}

export const NO_SUPPLIES: Supplies = { byId: {}, release: 0, later: [], earlier: [] };

/** Returns the sources that no other has replaced. */
export function sourcesInForce({ byId }: Pick<Supplies, 'byId'>): [string, Supply][] {
  const replaced = new Set(Object.values(byId).flatMap(({ replaces = [] }) => replaces));
  return Object.entries(byId).filter(([id]) => !replaced.has(id));
}

export function withSupply({ byId }: Supplies, { file: own, renames, ...supply }: NewSupply): Supplies['byId'] {
  const ids = [...new Set([...Object.keys(byId).map((id) => (id === renames ? own : id)), own])];
  const inForce = new Map(sourcesInForce({ byId }));
  // The id of a file has a colon, and a folder is never forgotten.
  const files = ids.filter((id) => id !== own && id.includes(':'));
  const forgotten = ids.length > SOURCES_MAX ? (files.find((id) => !inForce.has(id)) ?? files[0]) : undefined;
  const supplyOf = (id: string): Supply =>
    id === own ? supply : { ...byId[id]!, replaces: byId[id]!.replaces?.filter((one) => one !== own) };
  return Object.fromEntries(ids.filter((id) => id !== forgotten).map((id) => [id, supplyOf(id)]));
}
