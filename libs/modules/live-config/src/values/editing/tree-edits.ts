/** Says what an edit means, by making it in the values of a document. The edited text must then have exactly these values. */
import { isFlagDefinition } from '../flags/definition.js';
import { parseContent } from '../formats/parse.js';
import { type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import { findPath, isList, nameOfPath, newPath, type Path, pathsToRemove, valueAtPath } from './key-path.js';

/** A change of one key in one document. */
export interface ValueEdit {
  readonly name: string;
  /** The exact place of the key. A key of the same name that is nested differently moves there. */
  readonly path?: Path | undefined;
  /** The new value as JSON, which keeps the spelling of a number. Without it, the key or the section is removed. */
  readonly json?: string | undefined;
}

/** An edit whose path is known. */
export interface PathEdit extends ValueEdit {
  readonly path: Path;
}

type Branch = Record<string | number, ConfigValue>;

export const valueOfJson = (json: string): ConfigValue =>
  (parseContent('json', `[${json}]`, 'the value') as readonly ConfigValue[])[0]!;

/** Unlike `structuredClone`, this copies a value that YAML aliases share once for each of its places. */
export function copyOf<Value extends ConfigValue>(value: Value): Value {
  if (isList(value)) return value.map(copyOf) as never;
  return isTree(value) ? (Object.fromEntries(Object.entries(value).map(([k, v]) => [k, copyOf(v)])) as Value) : value;
}

/**
 * Makes an edit in a tree that the caller owns, and returns its steps. Properties are flat, so there a key has no place of its own, and a
 * section can have a value too. @throws RangeError
 */
export function editTree(tree: ConfigTree, edit: ValueEdit, isFlat: boolean): PathEdit[] {
  const { json, name } = edit;
  const remove = (path: Path): PathEdit => (removeAt(tree, path), { name, path });
  if (json === undefined) return pathsToRemove(tree, name).map(remove);
  const given = isFlat ? undefined : edit.path;
  const found = findPath(tree, name);
  const old = found && valueAtPath(tree, found);
  if (!isFlat && isFlagDefinition(name, old))
    return [remove(found!), ...editTree(tree, { ...edit, path: found }, false)];
  if (isTree(old) && Object.keys(old).length > 0) {
    if (isFlat) return [{ name, path: found!, json }];
    throw new RangeError(`${name} has several values; name one of them, or edit the document`);
  }
  const moves = found !== undefined && given !== undefined && String(found) !== String(given);
  const removals = moves && !found.some(Number.isInteger) ? [remove(found)] : [];
  const path = found === undefined || removals.length > 0 ? newPath(tree, name, given) : found;
  setAt(tree, path, valueOfJson(json));
  return [...removals, { name, path, json }];
}

/** @throws RangeError */
export function setAt(tree: ConfigTree, path: Path, value: ConfigValue): void {
  let at: ConfigValue = tree;
  for (const [i, step] of path.entries()) {
    if (step === '__proto__') throw new RangeError('no key may be called __proto__');
    if (typeof step === 'number' ? !isList(at) || step > at.length : !isTree(at))
      throw new RangeError(`${nameOfPath(path)} is in no list, or would leave a gap in it; use "corral config edit"`);
    const next = path[i + 1];
    const child: ConfigValue =
      next === undefined ? value : (valueAtPath(at, [step]) ?? (typeof next === 'number' ? [] : {}));
    at = (at as Branch)[step] = child;
  }
}

/** A section or a list that loses its last value goes too, because YAML would read it as null. @throws RangeError */
export function removeAt(tree: ConfigTree, path: Path): void {
  const [above, step] = [path.slice(0, -1), path.at(-1)!];
  const parent = valueAtPath(tree, above) as Branch;
  if (!Array.isArray(parent)) Reflect.deleteProperty(parent, step);
  else if (step === parent.length - 1) parent.pop();
  else
    throw new RangeError(
      `${nameOfPath(path)} is part of a list, and cannot go without changing other values; set the whole list`,
    );
  if (above.length > 0 && Object.keys(parent).length === 0) removeAt(tree, above);
}

/** The text of a document after an edit, and the values that it parses to. */
export interface EditedText {
  readonly content: string;
  readonly tree: ConfigTree;
}
