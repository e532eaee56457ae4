/** Converts between trees and flat keys, and matches the names of keys. */
import { isDeepStrictEqual } from 'node:util';
import type { DocumentFormat } from '../documents.js';
import { leavesOf } from '../values/json-pointer.js';
import { type ConfigValue, isTree } from '../values/tree.js';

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

/** Returns the names that have another value, or a value on one side only. */
export const differingNames = (one: FlatKeys, other: FlatKeys): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((name) => !isDeepStrictEqual(one.get(name), other.get(name)));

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
