/** Finds values in the syntax tree of a YAML or JSON document. */
import type { Document, Pair, ParsedNode, YAMLMap, YAMLSeq } from 'yaml';
import { yamlPackage } from '../formats/yaml-package.js';

export type Collection = YAMLMap.Parsed | YAMLSeq.Parsed;

/** The place of a value in its map or list. */
export interface Place {
  /** The steps of its path, joined with dots. */
  readonly name: string;
  readonly collection: Collection;
  readonly item: Pair<ParsedNode, ParsedNode | null> | ParsedNode;
  readonly parent: Place | undefined;
}

export const nodesOf = (content: string): Document.Parsed =>
  yamlPackage().parseDocument(content, { compat: 'yaml-1.1', stringKeys: true, uniqueKeys: false });

/** Yields the values and sections in the order of the text. */
export function* placesIn(collection: ParsedNode | null, parent?: Place): Generator<Place> {
  const { isMap, isPair, isSeq } = yamlPackage();
  if (!isMap(collection) && !isSeq(collection)) return;
  for (const [index, item] of collection.items.entries()) {
    const step = isPair(item) ? String((item.key as { readonly value?: unknown }).value) : String(index);
    const place = { name: parent === undefined ? step : `${parent.name}.${step}`, collection, item, parent };
    yield place;
    yield* placesIn(isPair(item) ? item.value : item, place);
  }
}

/** Returns what goes when a value is removed: its outermost section that holds nothing else. */
export const outermostOf = (place: Place): Place =>
  place.collection.items.length === 1 && place.parent !== undefined ? outermostOf(place.parent) : place;

/** A byte order mark does not belong to the first line. */
export const lineStartAt = (content: string, offset: number): number =>
  content.lastIndexOf('\n', offset - 1) + 1 || Number(content.startsWith('\uFEFF'));

/** Returns where the last value in a node ends. The node's own range may include the comments of the next key. */
export function endOfValue(node: Place['item']): number {
  const { isCollection, isPair } = yamlPackage();
  if (isPair(node)) return endOfValue(node.value ?? node.key);
  return isCollection(node) && !node.flow ? endOfValue(node.items.at(-1)!) : node.range[1];
}

/** Returns the end of the line in which a value ends, with its comment. */
export const endOfLine = (content: string, end: number): number => content.indexOf('\n', end - 1) + 1 || content.length;
