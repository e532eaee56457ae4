import { type ConfigValue, isTree } from './tree.js';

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
