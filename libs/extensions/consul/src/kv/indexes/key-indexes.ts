/**
 * These pure functions give keys their `CreateIndex` and `ModifyIndex`. An index is the zxid of the release that changed the key,
 * followed by one byte, as in `query-index.ts`. It depends only on the history of releases, so all platforms agree on it, and `cas`
 * works across them.
 *
 * The last byte is 0 for an ordinary release. A staged release is seen later than its zxid says, or is taken back, so a result can
 * change while its highest zxid stays or falls. The last byte therefore marks the staged releases that a result contains, and a
 * platform outbids an index whose mark differs from its own.
 */
import { isSameValue } from '../../keys/key-table.js';
import type { KeyEntry } from '../../keys/native-keys.js';
import type { ScopeKeys } from '../../keys/scope-keys.js';
import { hashOf } from '../../queries/query-index.js';

const EMPTY_MARK = 255;
/** At most this many deleted keys are remembered. Consul forgets deleted keys too, after which the index of a list may fall. */
const DELETED_MAX = 1000;

export interface KeyStamp {
  readonly create: bigint;
  readonly modify: bigint;
}

/** The names in both maps lack the base that all keys of the scope share. */
export interface KeyIndexes {
  /** The history is known from this index on. A key that `changed` does not name has it as both of its indexes. */
  readonly start: bigint;
  readonly changed: ReadonlyMap<string, KeyStamp>;
  /** These keys were deleted at the given index, and the oldest comes first. */
  readonly deleted: ReadonlyMap<string, bigint>;
}

export const zxidOfIndex = (index: bigint): number => Number(index >> 8n);

const indexOf = (zxid: number, mark: number): bigint => (BigInt(zxid) << 8n) | BigInt(mark);

export const indexOfRelease = (zxid: number, release: number, isStaged: boolean): bigint =>
  indexOf(zxid, isStaged ? 1 + (release % (EMPTY_MARK - 1)) : 0);

/**
 * Returns the index of a result that consists of changes with these indexes. Unless one of them was staged, that is the highest of them.
 */
export function combinedIndex(indexes: Iterable<bigint>): bigint {
  let [zxid, marks] = [0, 0];
  for (const index of new Set(indexes)) {
    zxid = Math.max(zxid, zxidOfIndex(index));
    marks += hashOf(index);
  }
  return indexOf(zxid, marks % EMPTY_MARK);
}

/** Returns the index of a result without keys, whose mark differs from that of every other result. */
export const emptyIndex = (zxid: number): bigint => indexOf(zxid, EMPTY_MARK);

export const indexesFrom = (start: bigint): KeyIndexes => ({ start, changed: new Map(), deleted: new Map() });

export const stampOf = ({ changed, start }: KeyIndexes, name: string): KeyStamp =>
  changed.get(name) ?? { create: start, modify: start };

/** Returns the indexes after the release with `index` has turned the keys `before` into `after`. */
export function advanceIndexes(
  indexes: KeyIndexes,
  { after, before }: { readonly before: ScopeKeys; readonly after: ScopeKeys },
  index: bigint,
  baseLength: number,
): KeyIndexes {
  const [changed, deleted] = [new Map(indexes.changed), new Map(indexes.deleted)];
  const gone = new Map<string, KeyEntry>();
  for (const entry of before) gone.set(entry.key, entry);
  for (const entry of after) {
    const old = gone.get(entry.key);
    gone.delete(entry.key);
    if (old !== undefined && isSameEntry(old, entry)) continue;
    const name = entry.key.slice(baseLength);
    changed.set(name, { create: old === undefined ? index : stampOf(indexes, name).create, modify: index });
    deleted.delete(name);
  }
  for (const key of gone.keys()) {
    changed.delete(key.slice(baseLength));
    deleted.set(key.slice(baseLength), index);
  }
  for (const name of deleted.keys()) if (deleted.size > DELETED_MAX) deleted.delete(name);
  return { start: indexes.start, changed, deleted };
}

function isSameEntry(one: KeyEntry, other: KeyEntry): boolean {
  if (one.flags !== other.flags) return false;
  const isSameSources =
    one.sources.length === other.sources.length &&
    one.sources.every((each, at) => isSameValue(each, other.sources[at]!));
  // A file may have switched between being rendered and being stored as written, so the bytes decide if the kinds of origin differ.
  return isSameSources || (one.origin?.kind !== other.origin?.kind && isSameValue(one.value(), other.value()));
}

/** Returns the indexes at an earlier release. They are exact for each key that has not changed since, and the others will move anyway. */
export function rewindIndexes({ changed, deleted, start }: KeyIndexes, index: bigint): KeyIndexes {
  const isLater = (each: bigint): boolean => zxidOfIndex(each) > zxidOfIndex(index);
  const limit = (each: bigint): bigint => (isLater(each) ? index : each);
  const stamps = [...changed].map(
    ([name, each]) => [name, { create: limit(each.create), modify: limit(each.modify) }] as const,
  );
  return {
    start: limit(start),
    changed: new Map(stamps),
    deleted: new Map([...deleted].filter(([, at]) => !isLater(at))),
  };
}
