import { InvalidInputError, TooLargeError } from '../errors.js';
import { limits } from '../limits.js';

/** A configuration value: any JSON value. */
export type ConfigValue = string | number | boolean | null | readonly ConfigValue[] | ConfigTree;

/** Configuration values by name. Read them with `valueAt`, because a key may contain dots, or be called `constructor`. */
export interface ConfigTree {
  readonly [key: string]: ConfigValue;
}

/** Whether a value has names below it. */
export function isTree(value: ConfigValue | undefined): value is ConfigTree {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Checks what a parser returned before it is used: bounded in depth, number and size (a reference in YAML repeats what it refers
 * to), only what JSON can say, and no key `__proto__`, which a careless program would turn into the prototype of all its objects.
 * @throws InvalidInputError | TooLargeError
 */
export function checkTree(value: unknown, where: string): ConfigValue {
  let count = 0;
  let characters = 0;
  const weigh = (text: string): void => {
    characters += text.length;
    if (characters > limits.documentBytesMax) {
      throw new TooLargeError(`number of characters in ${where}`, characters, limits.documentBytesMax);
    }
  };
  const walk = (at: unknown, path: string, depth: number): void => {
    count += 1;
    if (count > limits.treeValuesMax)
      throw new TooLargeError(`number of values in ${where}`, count, limits.treeValuesMax);
    if (depth > limits.treeDepthMax) throw new TooLargeError(`depth of ${where}`, depth, limits.treeDepthMax);
    if (typeof at === 'string') return weigh(at);
    if (at === null || typeof at === 'boolean') return;
    if (typeof at === 'number') {
      if (!Number.isFinite(at)) throw new InvalidInputError(`${where}${path}`, 'must be a finite number');
      return;
    }
    if (Array.isArray(at)) {
      at.forEach((item, i) => walk(item, `${path}/${i}`, depth + 1));
      return;
    }
    if (typeof at !== 'object') {
      throw new InvalidInputError(`${where}${path}`, `must be a value that JSON can hold, not ${typeof at}`);
    }
    const prototype: unknown = Object.getPrototypeOf(at);
    if (prototype !== Object.prototype && prototype !== null) {
      throw new InvalidInputError(`${where}${path}`, 'must be a plain value that JSON can hold');
    }
    for (const [key, item] of Object.entries(at)) {
      if (key === '__proto__') throw new InvalidInputError(`${where}${path}`, 'must not have a key "__proto__"');
      weigh(key);
      walk(item, `${path}/${key}`, depth + 1);
    }
  };
  walk(value, '', 0);
  return value as ConfigValue;
}

/** Refuses a value whose keys would take too much memory when they are listed, each with its full name. @throws TooLargeError */
export function checkKeyCharacters(value: ConfigValue, where: string): void {
  const count = (at: ConfigValue, prefixLength: number): number =>
    typeof at !== 'object' || at === null
      ? prefixLength
      : Object.entries(at).reduce((sum, [key, item]) => sum + count(item, prefixLength + key.length + 1), prefixLength);
  const characters = count(value, 0);
  if (characters > limits.keyCharactersMax)
    throw new TooLargeError(`length of the full names of all keys in ${where}`, characters, limits.keyCharactersMax);
}
