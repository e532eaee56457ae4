import { InvalidInputError, TooLargeError } from './errors.js';
import { limits } from './limits.js';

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

/** Compares two values, whatever the order of their keys. It is several times as fast as `isDeepStrictEqual`, which knows every type. */
export function isEqualValue(one: ConfigValue | undefined, other: ConfigValue | undefined): boolean {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null)
    return Object.is(one, other);
  if (isTree(one) && isTree(other)) {
    const keys = Object.keys(one);
    return (
      keys.length === Object.keys(other).length &&
      keys.every((key) => Object.hasOwn(other, key) && isEqualValue(one[key], other[key]))
    );
  }
  return (
    !isTree(one) &&
    !isTree(other) &&
    one.length === other.length &&
    one.every((item, i) => isEqualValue(item, other[i]))
  );
}

/** Whether `test` holds for a value or for any below it. It also gets the key of each value in a tree. */
export function someValue(value: ConfigValue, test: (value: ConfigValue, key: string) => boolean, key = ''): boolean {
  if (test(value, key)) return true;
  if (typeof value !== 'object' || value === null) return false;
  if (isTree(value)) {
    for (const name in value) if (someValue(value[name]!, test, name)) return true;
  } else for (const item of value) if (someValue(item, test)) return true;
  return false;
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
  // The path is joined only for an error, because a document may have tens of thousands of values.
  const steps: (string | number)[] = [where];
  const refusal = (reason: string): Error => new InvalidInputError(steps.join('/'), reason);
  const walkInto = (key: string | number, item: unknown): void => {
    steps.push(key);
    walk(item);
    steps.pop();
  };
  const walk = (at: unknown): void => {
    const depth = steps.length - 1;
    count += 1;
    if (count > limits.treeValuesMax)
      throw new TooLargeError(`number of values in ${where}`, count, limits.treeValuesMax);
    if (depth > limits.treeDepthMax) throw new TooLargeError(`depth of ${where}`, depth, limits.treeDepthMax);
    if (typeof at === 'string') return weigh(at);
    if (at === null || typeof at === 'boolean') return;
    if (typeof at === 'number') {
      if (!Number.isFinite(at)) throw refusal('must be a finite number');
      return;
    }
    if (Array.isArray(at)) {
      at.forEach((item, i) => walkInto(i, item));
      return;
    }
    if (typeof at !== 'object') {
      throw refusal(`must be a value that JSON can hold, not ${typeof at}`);
    }
    const prototype: unknown = Object.getPrototypeOf(at);
    if (prototype !== Object.prototype && prototype !== null) {
      throw refusal('must be a plain value that JSON can hold');
    }
    for (const key of Object.keys(at)) {
      if (key === '__proto__') throw refusal('must not have a key "__proto__"');
      weigh(key);
      walkInto(key, (at as ConfigTree)[key]);
    }
  };
  walk(value);
  return value as ConfigValue;
}

/** Refuses a value whose keys would take too much memory when they are listed, each with its full name. @throws TooLargeError */
export function checkKeyCharacters(value: ConfigValue, where: string): void {
  const count = (at: ConfigValue, prefixLength: number): number => {
    if (typeof at !== 'object' || at === null) return prefixLength;
    let sum = prefixLength;
    if (isTree(at)) for (const key of Object.keys(at)) sum += count(at[key]!, prefixLength + key.length + 1);
    else for (let i = 0; i < at.length; i += 1) sum += count(at[i]!, prefixLength + String(i).length + 1);
    return sum;
  };
  const characters = count(value, 0);
  if (characters > limits.keyCharactersMax)
    throw new TooLargeError(`length of the full names of all keys in ${where}`, characters, limits.keyCharactersMax);
}

/** One step of a JSON pointer (RFC 6901), escaped. */
export function pointerStep(key: string | number): string {
  if (typeof key === 'number' || !(key.includes('~') || key.includes('/'))) return `/${key}`;
  return `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

/** Every value that has none below it, with its JSON pointer. Empty lists and trees count as values. */
export function* leavesOf(value: ConfigValue, pointer = ''): Generator<readonly [pointer: string, value: ConfigValue]> {
  const isBranch = (Array.isArray(value) && value.length > 0) || (isTree(value) && Object.keys(value).length > 0);
  if (!isBranch) {
    yield [pointer, value];
    return;
  }
  for (const [key, item] of Object.entries(value as object))
    yield* leavesOf(item as ConfigValue, pointer + pointerStep(key));
}
