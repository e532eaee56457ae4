/** The three-way merge of a file, on the keys of one document. Secrets are in the clear here, with their mark. */
import { isDeepStrictEqual } from 'node:util';
import { isList } from '../values/editing/key-path.js';
import { ENCRYPT_MARK } from '../values/encryption/encrypted-document.js';
import { isFlagDefinition } from '../values/flags/definition.js';
import { type ConfigValue, isTree } from '../values/tree.js';

/** A document without keys, such as a plain text, counts as one key with this name. */
export const WHOLE_DOCUMENT = '';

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

const isEmptySection = (value: ConfigValue): boolean => isTree(value) && Object.keys(value).length === 0;

/**
 * Keys from two origins may lie inside each other. An empty section then ceases to be a key. Any other value cannot stand beside a key
 * below it, so `clashes` has the names of those pairs.
 */
export function withoutFilledSections(all: PlacedKeys): {
  readonly keys: Map<string, PlacedValue>;
  readonly clashes: readonly (readonly [outer: string, inner: string])[];
} {
  const keys = new Map(all);
  const clashes: [string, string][] = [];
  for (const [inner, { path }] of all) {
    for (let length = 1; length < path.length; length += 1) {
      const name = path.slice(0, length).join('.');
      const outer = all.get(name);
      if (outer?.path.length !== length) continue;
      if (isEmptySection(outer.value)) keys.delete(name);
      else clashes.push([name, inner]);
    }
  }
  return { keys, clashes };
}

/** What another source has supplied for a key of the same document. */
export interface ForeignValue extends PlacedValue {
  readonly source: string;
  /** Whether that source was first published after the one that is being merged. */
  readonly isLater: boolean;
}

export interface MergeSides {
  readonly file: PlacedKeys;
  /** What this source has last supplied. */
  readonly supplied: PlacedKeys;
  readonly present: PlacedKeys;
  readonly others: ReadonlyMap<string, ForeignValue>;
  /** The keys of the undone changes that are released again, with the values that the rollback gave them. */
  readonly repeated: ReadonlyMap<string, PlacedValue | undefined>;
  /** The keys whose last supplied value cannot be read. */
  readonly unreadable: ReadonlySet<string>;
}

export interface KeyConflict {
  readonly name: string;
  readonly kind: 'changed' | 'deleted' | 'old-secret' | 'second-source' | 'unreadable';
}

/** The author's decisions. */
export interface Resolution {
  /** If true, the document becomes equal to the file, except for the keys that only other sources have, and for newer secrets. */
  readonly reapply: boolean;
  readonly sideOf: (name: string) => 'file' | 'present' | undefined;
}

export interface MergedKeys {
  readonly keys: PlacedKeys;
  /** The keys that stay although they differ from the file. */
  readonly kept: readonly string[];
  readonly conflicts: readonly KeyConflict[];
}

/** The versions of one key. */
interface Versions {
  readonly name: string;
  readonly wanted: ConfigValue | undefined;
  readonly last: ConfigValue | undefined;
  readonly now: ConfigValue | undefined;
  readonly other: ForeignValue | undefined;
  readonly sides: MergeSides;
}

/** Whose value a key gets, or why that cannot be decided. */
type Decision = 'file' | 'other' | 'present' | KeyConflict['kind'];

/** Without its last version, nobody can tell whether the file has changed a key or a person has. */
function doubtUnreadable({ name, now, sides, wanted }: Versions): Decision | undefined {
  if (!sides.unreadable.has(name)) return undefined;
  return isSameValue(wanted, now) ? 'file' : 'unreadable';
}

/** A source changes only what has changed in it. */
function leaveUntouched({ last, name, sides, wanted }: Versions): Decision | undefined {
  return isSameValue(wanted, last) && !sides.repeated.has(name) ? 'present' : undefined;
}

/** A key has one source. The other source would not notice that it has lost the key, and would never bring its value back. */
function refuseSecondSource(key: Versions): Decision | undefined {
  const { last, other, wanted } = key;
  if (other === undefined || wanted === undefined) return undefined;
  // A new key that only repeats the other source is no change, so an edit by hand stays.
  if (isSameValue(wanted, other.value)) return last === undefined && key.now !== undefined ? 'present' : undefined;
  return ownsContestedKey(key) ? undefined : 'second-source';
}

/** Two sources differ in a key after a resolved conflict, and in the overlays of 0.7.0. It belongs to the one whose value is in force. */
function ownsContestedKey(key: Versions): boolean {
  const { last, now, other } = key;
  if (last === undefined || isSameValue(last, other!.value) || isSameValue(now, other!.value)) return false;
  return !isEdited(key) || !other!.isLater;
}

/** A key that another source still has is not deleted. */
function handOverShared(key: Versions): Decision | undefined {
  if (key.wanted !== undefined || key.other === undefined) return undefined;
  return isEdited(key) ? 'present' : 'other';
}

/** If only the file has changed a key, or both sides agree, there is nothing to decide. */
function takeUndisputed(key: Versions): Decision | undefined {
  return isSameValue(key.wanted, key.now) || !isEdited(key) ? 'file' : undefined;
}

/** The author of the file has not seen the edit, and may only be moving the key, with its old value. */
function refuseDeletion({ wanted }: Versions): Decision | undefined {
  return wanted === undefined ? 'deleted' : undefined;
}

/** A list, a flag and a plain text have parts, so the file would also undo an edit of a part that it has not changed. */
function refuseCompound({ last, name, now, wanted }: Versions): Decision | undefined {
  const hasParts = name === WHOLE_DOCUMENT ? last !== undefined : [now, wanted].some(isCompound);
  return hasParts ? 'changed' : undefined;
}

export const isCompound = (value: ConfigValue | undefined): boolean =>
  isList(value) || (isTree(value) && !isEmptySection(value));

/** A value that a rollback has restored is no edit. */
function isEdited({ last, name, now, sides: { repeated } }: Versions): boolean {
  return !isSameValue(now, last) && !(repeated.has(name) && isSameValue(now, repeated.get(name)?.value));
}

/** The first rule with an answer decides. If none has one, both sides have changed a simple key, and the file wins. */
const RULES = [
  doubtUnreadable,
  leaveUntouched,
  refuseSecondSource,
  handOverShared,
  takeUndisputed,
  refuseDeletion,
  refuseCompound,
];

/** A secret that someone has replaced since the file last changed it may have been revoked, so only its name brings it back. */
function refuseOldSecret({ last, now, wanted }: Versions): Decision | undefined {
  const isReplaced = wanted !== undefined && isSameValue(wanted, last) && !isSameValue(wanted, now);
  return isReplaced && JSON.stringify(now ?? null).includes(ENCRYPT_MARK) ? 'old-secret' : undefined;
}

function decide(key: Versions, { reapply }: Resolution): Decision {
  if (reapply) return handOverShared(key) ?? refuseOldSecret(key) ?? 'file';
  for (const rule of RULES) {
    const decision = rule(key);
    if (decision !== undefined) return decision;
  }
  return 'file';
}

export function mergeKeys(sides: MergeSides, resolution: Resolution): MergedKeys {
  const { file, others, present, supplied } = sides;
  const merged = new Map<string, PlacedValue>();
  const conflicts: KeyConflict[] = [];
  const names = new Set([...file.keys(), ...present.keys()]);
  for (const name of names) {
    const choices = { file: file.get(name), present: present.get(name), other: others.get(name) };
    const versions = { wanted: choices.file?.value, last: supplied.get(name)?.value, now: choices.present?.value };
    let decision = decide({ name, ...versions, other: choices.other, sides }, resolution);
    if (decision !== 'file' && decision !== 'other' && decision !== 'present') {
      const side = resolution.sideOf(name);
      if (side === undefined) conflicts.push({ name, kind: decision });
      decision = side ?? 'present';
    }
    // Of two equal values, that of the file has the mark of a secret that the file has just gained.
    const chosen = decision === 'present' && isSameValue(versions.wanted, versions.now) ? 'file' : decision;
    if (choices[chosen] !== undefined) merged.set(name, choices[chosen]);
  }
  const { clashes, keys } = withoutFilledSections(merged);
  for (const [outer, inner] of clashes) {
    const [own, stored] = file.has(outer) ? [outer, inner] : [inner, outer];
    const side = resolution.reapply ? 'file' : resolution.sideOf(stored);
    if (side === undefined) conflicts.push({ name: stored, kind: 'deleted' });
    keys.delete(side === 'file' ? stored : own);
  }
  const isKept = (name: string): boolean =>
    (file.has(name) || !others.has(name)) &&
    merged.has(name) === keys.has(name) &&
    !isSameValue(file.get(name)?.value, keys.get(name)?.value);
  return { keys, kept: [...names].filter(isKept), conflicts };
}
