/** A document removes what it inherits with a mark, because `null` has always left the names below it, and stored releases rely on that. */
import { type ConfigTree, type ConfigValue, isTree } from './tree.js';
import { beginningsOf } from './dotted-keys.js';
import { mergeTrees } from './merge.js';
import { isFlagDefinition } from './flags/definition.js';
import { valueAt } from './look-up.js';

/** This value removes its name, and all names below it, from the layers under its document. */
export const REMOVE_MARK = '{corral:remove}';

/** Parsed documents are shared and never change, so each is searched once. */
const knownRemovals = new WeakMap<ConfigTree, readonly string[]>();

/** Returns the dotted names that have this value. Lists are not searched, because they replace each other whole. */
export function namesWith(wanted: ConfigValue, tree: ConfigTree, above = '', found: string[] = []): string[] {
  for (const [key, value] of Object.entries(tree)) {
    if (value === wanted) found.push(above + key);
    else if (isTree(value)) namesWith(wanted, value, `${above}${key}.`, found);
  }
  return found;
}

/** Merges documents, of which the strongest is the last, and carries out their marks. */
export function mergeLayers(layers: readonly ConfigTree[]): ConfigTree {
  let done: ConfigTree[] = [];
  for (const layer of layers) {
    if (!knownRemovals.has(layer)) knownRemovals.set(layer, namesWith(REMOVE_MARK, layer));
    const names = new Set([...knownRemovals.get(layer)!, ...replacedFlags(layer, done)]);
    if (names.size === 0) {
      done.push(layer);
      continue;
    }
    const isRemoved = (name: string): boolean => names.has(name) || beginningsOf(name).some((each) => names.has(each));
    done = [...done.map((under) => without(under, isRemoved)), without(layer, (_name, value) => value === REMOVE_MARK)];
  }
  return mergeTrees(done);
}

/** A flag is one value, so a plain value or a whole definition replaces the definition under it. A part, such as `state`, changes that part. */
function replacedFlags(layer: ConfigTree, weaker: readonly ConfigTree[]): string[] {
  const flags = weaker.length === 0 ? undefined : valueAt(layer, 'flags');
  if (!isTree(flags)) return [];
  const under = weaker.map((tree) => valueAt(tree, 'flags')).filter(isTree);
  return Object.entries(flags).flatMap(([key, value]) => {
    const name = `flags.${key}`;
    const replaces = (old: ConfigValue | undefined): boolean =>
      isFlagDefinition(name, value) ? old !== undefined : !isTree(value) && isFlagDefinition(name, old);
    return under.some((each) => replaces(each[key])) ? name : [];
  });
}

function without(tree: ConfigTree, isRemoved: (name: string, value: ConfigValue) => boolean, above = ''): ConfigTree {
  return Object.fromEntries(
    Object.entries(tree)
      .filter(([key, value]) => !isRemoved(above + key, value))
      .map(([key, value]) => [key, isTree(value) ? without(value, isRemoved, `${above}${key}.`) : value]),
  );
}
