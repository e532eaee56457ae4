/** Finds keys in the syntax tree of a YAML or JSON document, and checks the text that an edit has made of it. */
import { isDeepStrictEqual } from 'node:util';
import type { Pair, ParsedNode, YAMLMap } from 'yaml';
import { LiveConfigError } from '../errors.js';
import { yamlPackage } from '../formats/yaml-package.js';
import { type FlatKeys, flatKeysOf } from '../keys/key-names.js';
import type { ConfigValue } from '../values/tree.js';
import type { SettableFormat } from './set-value.js';
import { parseEdited } from './parse-edited.js';

export interface NamedPair {
  /** The whole dotted name. */
  readonly name: string;
  readonly pair: Pair<ParsedNode, ParsedNode | null>;
  readonly map: YAMLMap.Parsed;
  readonly parent: NamedPair | undefined;
}

/** Yields the keys and sections in the order of the text. Lists are not entered. */
export function* pairsOf(node: ParsedNode | null, parent?: NamedPair): Generator<NamedPair> {
  if (!yamlPackage().isMap(node)) return;
  for (const pair of node.items) {
    const named = {
      name: `${parent === undefined ? '' : `${parent.name}.`}${String(pair.key)}`,
      pair,
      map: node,
      parent,
    };
    yield named;
    yield* pairsOf(pair.value, named);
  }
}

export const keysIn = (format: SettableFormat, content: string): Map<string, ConfigValue> =>
  flatKeysOf(parseEdited(format, content));

/** An edited text is accepted only if it is valid and has exactly the expected values. */
export function hasExactly(expected: FlatKeys, format: SettableFormat, content: string): boolean {
  try {
    return isDeepStrictEqual(keysIn(format, content), expected);
  } catch (error) {
    if (error instanceof LiveConfigError) return false;
    throw error;
  }
}

/** A byte order mark does not belong to the first line. */
export const lineStartAt = (content: string, offset: number): number =>
  content.lastIndexOf('\n', offset - 1) + 1 || Number(content.startsWith('\uFEFF'));

/** Returns where the last value in a node ends. The node's own range may include the comments of the next key. */
export function endOfValue(node: ParsedNode): number {
  const { isMap, isSeq } = yamlPackage();
  if (isSeq(node) && !node.flow) return endOfValue(node.items.at(-1)!);
  if (!isMap(node) || node.flow) return node.range[1];
  const { key, value } = node.items.at(-1)!;
  return endOfValue(value ?? key);
}
