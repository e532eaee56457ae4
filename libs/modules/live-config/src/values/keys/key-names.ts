/** Converts between trees and flat keys, and matches the names of keys. */
import type { DocumentFormat } from '../documents.js';
import { type ConfigTree, type ConfigValue, isEqualValue, isTree, leavesOf } from '../tree.js';

export type FlatKeys = ReadonlyMap<string, ConfigValue>;

/** Returns the values of a tree by their dotted names. A list is one value, and so is an empty section. */
export function flatKeysOf(
  tree: ConfigValue,
  above = '',
  keys = new Map<string, ConfigValue>(),
): Map<string, ConfigValue> {
  for (const [key, value] of isTree(tree) ? Object.entries(tree) : []) {
    if (isTree(value) && Object.keys(value).length > 0) flatKeysOf(value, `${above}${key}.`, keys);
    else keys.set(above + key, value);
  }
  return keys;
}

/** A key whose value is new or has changed. */
export interface ChangedKey {
  readonly name: string;
  readonly value: ConfigValue;
  readonly old: ConfigValue | undefined;
}

/** Returns the new and changed keys of a tree. Equal parts are not flattened, because a release changes little of a large document. */
export function changedKeysOf(before: ConfigValue, after: ConfigValue): ChangedKey[] {
  const [olds, news] = [new Map<string, ConfigValue>(), new Map<string, ConfigValue>()];
  const compare = (one: ConfigTree, other: ConfigTree, above: string): void => {
    for (const key of Object.keys(one)) if (!Object.hasOwn(other, key)) flatKeysOf({ [key]: one[key]! }, above, olds);
    for (const key of Object.keys(other)) {
      const [old, value] = [Object.hasOwn(one, key) ? one[key] : undefined, other[key]!];
      if (isEqualValue(old, value)) continue;
      if (isTree(old) && isTree(value) && Object.keys(value).length > 0) compare(old, value, `${above}${key}.`);
      else {
        if (old !== undefined) flatKeysOf({ [key]: old }, above, olds);
        flatKeysOf({ [key]: value }, above, news);
      }
    }
  };
  if (isTree(after)) compare(isTree(before) ? before : {}, after, '');
  return [...news]
    .map(([name, value]) => ({ name, value, old: olds.get(name) }))
    .filter(({ old, value }) => !isEqualValue(old, value));
}

/** Returns the names that have another value, or a value on one side only. */
export const differingNames = (one: FlatKeys, other: FlatKeys): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((name) => !isEqualValue(one.get(name), other.get(name)));

export const isWithin = (name: string, section: string): boolean => name === section || name.startsWith(`${section}.`);

/** A pattern matches a key and all keys below it, and `*` stands for any text. No regular expression is used, because it could backtrack. */
export function matchesKey(pattern: string, name: string): boolean {
  const [first = '', ...others] = `${pattern}.`.split('*');
  const text = `${name}.`;
  let from = first.length;
  return (
    text.startsWith(first) &&
    others.every((part) => {
      const at = text.indexOf(part, from);
      from = at + part.length;
      return at >= 0;
    })
  );
}

/** Returns the text from which an edit makes this value. A string gets quotes only if it would otherwise be read as something else. */
export function textOfValue(value: ConfigValue, format: DocumentFormat): string {
  if (typeof value !== 'string') return JSON.stringify(value);
  const mayBeJson = format === 'properties' ? /^\s*["[{]/u : /^\s*(?:["[{\d-]|true|false|null)/u;
  return value.includes('\r') || (mayBeJson.test(value) && jsonIn(value) !== undefined) ? JSON.stringify(value) : value;
}

/** Returns the value of a text that is valid JSON. */
export function jsonIn(text: string): ConfigValue | undefined {
  // A table of keys asks this for every string, and an exception for each ordinary word would be a large part of its time.
  if (!/^\s*(?:[-\d"[{]|true|false|null)/u.test(text)) return undefined;
  try {
    return JSON.parse(text) as ConfigValue;
  } catch {
    return undefined;
  }
}

/** Whether a pattern matches a key, or a value inside its list, as `*.url` does for `routes.0.url`. A list can only be promoted whole. */
export function coversKey(patterns: readonly string[], name: string, value: ConfigValue | undefined): boolean {
  const inner = Array.isArray(value) ? [...leavesOf(value)].map(([pointer]) => pointer) : [];
  const names = inner.flatMap((pointer) => [pointer, pointer.replaceAll(/\/\d+(?=\/|$)/gu, '')]);
  return patterns.some((pattern) => {
    const dotted = pattern.replaceAll(/\[(\d+|\*)\]/gu, '.$1');
    return matchesKey(pattern, name) || names.some((each) => matchesKey(dotted, name + each.replaceAll('/', '.')));
  });
}

const QUANTITY =
  /(?:^|[^a-z])(?:ratio|rate|probability|factor|multiplier|weight|threshold|percent|percentage|fraction|share|scale|jitter|temperature|price|amount|fee|cost|discount|tax|timeout|delay|interval|second|cpu|limit)s?(?:\/\d+)?$/u;
const TABLE_OF_QUANTITIES = /(?:^|[^a-z])(?:rate|weight|price|fee)s[./][^./]+$/u;

/** Whether a dotted name or a pointer says that its key holds a quantity, for which `1.0` and `1` are the same. */
export function namesQuantity(name: string): boolean {
  const words = name.replaceAll(/(?<=[a-z])(?=[A-Z])/gu, '_').toLowerCase();
  return QUANTITY.test(words) || TABLE_OF_QUANTITIES.test(words);
}
