import { type ConfigTree, type ConfigValue, isTree } from './tree.js';
import { beginningsOf, stepsOfKey } from './dotted-keys.js';

/*
 * `server.port` and `port` within `server` are one name, as they are to Spring. A value takes the place of the one with its name,
 * however either is written, and stands where the weakest one stood, so that the place does not depend on a profile. A name may have a
 * value and names below it: those are then beside it, by their whole keys, `{feature: 'on', 'feature.color': 'red'}`.
 */

/**
 * Lays one value over another: trees are merged name by name; any other value, lists and null too, replaces the one of its name, and
 * leaves the names below it as they are. Neither is changed; what is equal may be shared.
 */
export function merge(under: ConfigValue | undefined, over: ConfigValue): ConfigValue {
  return isTree(under) && isTree(over) ? mergeTrees([under, over]) : over;
}

/** Lays trees over each other, the strongest last. */
export function mergeTrees(trees: readonly ConfigTree[]): ConfigTree {
  if (trees.length <= 1) return trees[0] ?? {};
  const byKey = new Map<string, ConfigValue[]>();
  for (const tree of trees) {
    for (const [key, value] of Object.entries(tree)) {
      const values = byKey.get(key);
      if (values === undefined) byKey.set(key, [value]);
      else values.push(value);
    }
  }
  for (const [key, values] of byKey) if (key.includes('.') || isMixed(values)) return mergeByName(trees);
  return Object.fromEntries(
    [...byKey].map(([key, values]) => [key, values.every(isTree) ? mergeTrees(values) : values.findLast(isSingle)!]),
  );
}

/** Merges what one document writes in two ways, `server.port` beside `server`, here and everywhere below. */
export function settleNames(value: ConfigValue): ConfigValue {
  if (Array.isArray(value)) return shareEqual(value as readonly ConfigValue[], settleNames);
  if (!isTree(value)) return value;
  const keys = Object.keys(value);
  const isTwofold = keys.some((key) =>
    beginningsOf(key).some((name) => Object.hasOwn(value, name) && isTree(value[name])),
  );
  if (isTwofold) return mergeByName([value]);
  const settled = shareEqual(Object.values(value), settleNames);
  return settled.every((each, i) => each === value[keys[i]!])
    ? value
    : Object.fromEntries(settled.map((each, i) => [keys[i]!, each]));
}

function shareEqual(
  values: readonly ConfigValue[],
  change: (value: ConfigValue) => ConfigValue,
): readonly ConfigValue[] {
  const changed = values.map(change);
  return changed.every((each, i) => each === values[i]) ? values : changed;
}

function isSingle(value: ConfigValue): boolean {
  return !isTree(value);
}

function isMixed(values: readonly ConfigValue[]): boolean {
  return values.some(isSingle) && values.some((value) => isTree(value) && Object.keys(value).length > 0);
}

/** One name, however its keys are written. */
interface Name {
  readonly below: Map<string, Name>;
  /** What it holds itself: no tree, unless an empty one. */
  value?: ConfigValue;
}

/** A name with a value, and the keys by which it was written first. */
interface Place {
  readonly name: Name;
  readonly keys: readonly string[];
}

function mergeByName(trees: readonly ConfigTree[]): ConfigTree {
  const root: Name = { below: new Map() };
  const places: Place[] = [];
  const collect = (tree: ConfigTree, at: Name, above: readonly string[]): void => {
    for (const [key, value] of Object.entries(tree)) {
      const name = nameBelow(at, key);
      const keys = [...above, key];
      const isEmpty = isTree(value) && Object.keys(value).length === 0;
      if (isTree(value) && !isEmpty) collect(value, name, keys);
      else if (name.value === undefined) places.push({ name, keys });
      if (!isTree(value) || (isEmpty && name.value === undefined)) name.value = settleNames(value);
    }
  };
  for (const tree of trees) collect(tree, root, []);
  const merged = new Map<string, Built>();
  for (const place of places) put(merged, root, place);
  return asTree(merged);
}

/** A tree that is being built. */
type Built = ConfigValue | Map<string, Built>;

/** A key that leads through a value cannot nest there: the rest of its keys is joined to it. */
function put(merged: Map<string, Built>, root: Name, { name, keys }: Place): void {
  // An empty section gives way to the names below it, but a key such as `shop.example` is no section of `shop.example.org`.
  if (isTree(name.value) && name.below.size > 0 && !keys.at(-1)!.includes('.')) return;
  let tree = merged;
  let above = root;
  let key = '';
  keys.forEach((written, i) => {
    key += written;
    above = nameBelow(above, written);
    if (i === keys.length - 1) {
      // An empty tree keeps its place unless other values are written into it.
      if (!(tree.get(key) instanceof Map)) tree.set(key, name.value!);
    } else if (above.value !== undefined && !isTree(above.value)) key += '.';
    else {
      const next = tree.get(key);
      const branch = next instanceof Map ? next : new Map<string, Built>();
      tree.set(key, branch);
      tree = branch;
      key = '';
    }
  });
}

function nameBelow(name: Name, key: string): Name {
  return stepsOfKey(key).reduce((at, step) => {
    const next: Name = at.below.get(step) ?? { below: new Map() };
    at.below.set(step, next);
    return next;
  }, name);
}

function asTree(built: ReadonlyMap<string, Built>): ConfigTree {
  return Object.fromEntries([...built].map(([key, value]) => [key, value instanceof Map ? asTree(value) : value]));
}
