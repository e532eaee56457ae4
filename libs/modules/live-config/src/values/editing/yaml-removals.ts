import { yamlPackage } from '../formats/yaml-package.js';
import type { Path } from './key-path.js';
import { endOfLine, endOfValue, lineStartAt, nodesOf, outermostOf, type Place, placesIn } from './yaml-nodes.js';

const startOf = (item: Place['item']): number => (yamlPackage().isPair(item) ? item.key : item).range[0];

/** Proposes the text of a YAML or JSON document from which a value is cut out. The caller checks that it has the intended meaning. */
export function withoutPair(content: string, path: Path): string | undefined {
  const name = path.join('.');
  const found = [...placesIn(nodesOf(content).contents)].find((place) => place.name === name);
  if (found === undefined) return undefined;
  const [start, end] = rangeOf(content, outermostOf(found));
  return content.slice(0, start) + content.slice(end);
}

function rangeOf(content: string, { collection, item }: Place): [number, number] {
  const [start, end] = [startOf(item), endOfValue(item)];
  if (!collection.flow) return [lineStartAt(content, start), endOfLine(content, end)];
  const items: readonly Place['item'][] = collection.items;
  const [before, after] = [items[items.indexOf(item) - 1], items[items.indexOf(item) + 1]];
  if (after !== undefined) return [start, startOf(after)];
  return before === undefined ? [collection.range[0] + 1, collection.range[1] - 1] : [endOfValue(before), end];
}
