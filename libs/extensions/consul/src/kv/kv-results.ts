/** These pure functions compute the answer to a KV read, and its index. */
import { onceForEach } from '@corral/serving';
import type { Answer } from '../http/answer.js';
import { baseOfKeys } from '../keys/key-place.js';
import type { KeyEntry } from '../keys/native-keys.js';
import type { KeysState } from './indexes/key-history.js';
import { combinedIndex, emptyIndex, stampOf } from './indexes/key-indexes.js';
import { indexOfDated, releasesOf, zxidOfMoment } from './indexes/release-timeline.js';
import { isList, kvAnswer, type KvPair, type KvRequest } from './kv-request.js';
import type { StableKeys } from './release-loader.js';

const RESULTS_MAX = 64;

export interface KvResult {
  readonly answer: Answer;
  readonly index: bigint;
  readonly isEmpty: boolean;
}

const baseOf = ({ keys }: KeysState): string => baseOfKeys(keys.own.scope);

export function pairsOf(state: KeysState, entries: readonly KeyEntry[]): KvPair[] {
  const { length } = baseOf(state);
  return entries.map(({ flags, key, value }) => ({
    key,
    flags,
    value: value(),
    ...stampOf(state.indexes, key.slice(length)),
  }));
}

/** The pair has the key that was asked for, although a value of a document is listed under another. */
export function pairOf(state: KeysState, key: string): KvPair | undefined {
  const entry = state.keys.get(key);
  return entry && { ...pairsOf(state, [entry])[0]!, key };
}

function deletionsBelow(state: KeysState, prefix: string): bigint[] {
  const base = baseOf(state);
  return [...state.indexes.deleted].flatMap(([name, index]) => ((base + name).startsWith(prefix) ? [index] : []));
}

const resultsOf = onceForEach((_state: KeysState) => new Map<string, KvResult>());

/** Returns a function that encodes the answer once for all who wait for it. `isNamed` tells that the caller takes part in rollouts. */
export function resultReader(request: KvRequest, isNamed: boolean): (state: KeysState) => KvResult {
  const { form, isContext, key, separator } = request;
  const name = JSON.stringify([form, key, separator, isContext && isNamed]);
  return (state) => {
    const results = resultsOf(state);
    const result = results.get(name) ?? resultInScope(state, request, isNamed);
    if (results.size < RESULTS_MAX) results.set(name, result);
    return result;
  };
}

function resultInScope(state: KeysState, request: KvRequest, isNamed: boolean): KvResult {
  const { isContext, key } = request;
  const listed = isList(request) ? pairsOf(state, state.keys.list(key)) : [];
  // Spring watches a file with a prefix query, so an empty list falls back to the single key.
  const single = listed.length === 0 ? pairOf(state, key) : undefined;
  const pairs = single === undefined ? listed : [single];
  const answer = kvAnswer(pairs, request);
  if (pairs.length === 0) return { answer, index: emptyIndex(zxidOfMoment(state.moment)), isEmpty: true };
  // Spring waits on its contexts in turn, so it sees a release at once only if the index of each one moves.
  const followsRelease = isContext && (isNamed || state.keys.hasNativeKeys);
  const changes = followsRelease
    ? releasesOf(state.moment).map(indexOfDated)
    : [...pairs.map(({ modify }) => modify), ...(isList(request) ? deletionsBelow(state, key) : [])];
  return { answer, index: combinedIndex(changes), isEmpty: false };
}

/** Returns the result of a list whose keys may be in several scopes. */
export function resultAcross(scopes: readonly StableKeys[], request: KvRequest): KvResult {
  const pairs = scopes.flatMap(({ isRemoved, state }) =>
    isRemoved ? [] : pairsOf(state, state.keys.list(request.key)),
  );
  const answer = kvAnswer(pairs, request);
  if (pairs.length === 0) {
    const zxid = scopes.reduce((newest, { state }) => Math.max(newest, zxidOfMoment(state.moment)), 0);
    return { answer, index: emptyIndex(zxid), isEmpty: true };
  }
  const deletions = scopes.flatMap(({ isRemoved, state }) => {
    return isRemoved ? [indexOfDated(state.moment[0])] : deletionsBelow(state, request.key);
  });
  return { answer, index: combinedIndex([...pairs.map(({ modify }) => modify), ...deletions]), isEmpty: false };
}
