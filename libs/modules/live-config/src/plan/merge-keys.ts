/** The three-way merge of a file, on the keys of one document. Secrets are in the clear here, with their mark. */
import { isDeepStrictEqual } from 'node:util';
import { isList } from '../values/editing/key-path.js';
import { ENCRYPT_MARK } from '../values/encryption/encrypted-document.js';
import { isFlagDefinition } from '../values/flags.js';
import { type ConfigValue, isTree } from '../values/tree.js';

export interface PlacedValue {
  readonly path: readonly string[];
  readonly value: ConfigValue;
}

/** The values of a document by their dotted names. */
export type PlacedKeys = ReadonlyMap<string, PlacedValue>;

/** A list, a flag and an empty section are one value each. */
export function placedKeysOf(
  tree: ConfigValue,
  above: readonly string[] = [],
  keys = new Map<string, PlacedValue>(),
): Map<string, PlacedValue> {
  for (const [key, value] of isTree(tree) ? Object.entries(tree) : []) {
    const path = [...above, key];
    const name = path.join('.');
    if (isTree(value) && Object.keys(value).length > 0 && !isFlagDefinition(name, value))
      placedKeysOf(value, path, keys);
    else keys.set(name, { path, value });
  }
  return keys;
}

export const isSecret = (value: ConfigValue | undefined): value is string =>
  typeof value === 'string' && value.startsWith(ENCRYPT_MARK);
const clearText = (value: ConfigValue | undefined): string | undefined =>
  isSecret(value) ? value.slice(ENCRYPT_MARK.length) : typeof value === 'object' ? undefined : value?.toString();

/** A password is still the same when Corral has encrypted it, although that makes it a string. */
export function isSameValue(one: ConfigValue | undefined, other: ConfigValue | undefined): boolean {
  if (isSecret(one) || isSecret(other)) return clearText(one) === clearText(other);
  if (isList(one) && isList(other)) return one.length === other.length && one.every((v, i) => isSameValue(v, other[i]));
  if (!isTree(one) || !isTree(other)) return isDeepStrictEqual(one, other);
  return Object.keys({ ...one, ...other }).every((key) => isSameValue(one[key], other[key]));
}

export interface MergeSides {
  readonly file: PlacedKeys;
  /** What this file has last supplied. */
  readonly supplied: PlacedKeys;
  readonly present: PlacedKeys;
  /** What other files have supplied to the same document. */
  readonly others: PlacedKeys;
}

/** Returns the merged keys, and the names of those that stay although they differ from the file. */
export function mergeKeys(
  { file, others, present, supplied }: MergeSides,
  reapply: boolean,
): { readonly keys: PlacedKeys; readonly kept: readonly string[] } {
  const keys = new Map<string, PlacedValue>();
  const kept: string[] = [];
  for (const name of new Set([...file.keys(), ...present.keys()])) {
    const [wanted, last, now] = [file, supplied, present].map((side) => side.get(name));
    let value = wanted;
    if (wanted === undefined && others.has(name)) {
      value = isSameValue(last?.value, now?.value) ? others.get(name) : now;
    } else if (!reapply && isSameValue(wanted?.value, last?.value) && !isSameValue(wanted?.value, now?.value)) {
      value = now;
      kept.push(name);
    }
    if (value !== undefined) keys.set(name, value);
  }
  return { keys, kept };
}
