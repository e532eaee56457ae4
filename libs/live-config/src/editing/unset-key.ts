import { propertyLines } from '../formats/properties-lines.js';
import { readYaml } from '../formats/yaml.js';
import { isWithin } from '../keys/key-names.js';
import { valueAt } from '../values/look-up.js';
import { editProperties } from './remove-values.js';
import type { SettableFormat } from './set-value.js';
import { endOfValue, hasExactly, keysIn, lineStartAt, type NamedPair, pairsOf } from './yaml-pairs.js';
import { parseEdited } from './parse-edited.js';

/**
 * Cuts a key or a section out of the text of a document. All other lines stay as they are.
 * @throws RangeError if another value would change too, as when it refers to this one
 */
export function unsetKey(content: string, name: string, format: SettableFormat): string {
  const expected = new Map([...keysIn(format, content)].filter(([each]) => !isWithin(each, name)));
  const edited = format === 'properties' ? withoutProperties(content, name) : withoutPairs(content, name);
  if (hasExactly(expected, format, edited) && valueAt(parseEdited(format, edited, name), name) === undefined)
    return edited;
  throw new RangeError(`${name} is part of a list or shared through an anchor; edit the text of the document`);
}

function withoutProperties(content: string, name: string): string {
  const lines = [...propertyLines(content, 'the document')].filter(
    ({ key }) => isWithin(key, name) || key.startsWith(`${name}[`),
  );
  return editProperties(content, new Map(lines.map(({ key }) => [key, undefined])));
}

/** A section may be written in several places, as `db.host` beside `db.port` is. */
function withoutPairs(content: string, name: string): string {
  const [found, ...others] = [...pairsOf(readYaml(content, 'the document').contents)].filter((each) =>
    isWithin(each.name, name),
  );
  if (found === undefined) return content;
  let outermost = found;
  // A section that loses its last key goes too, because YAML would read it as null.
  while (outermost.map.items.length === 1 && outermost.parent !== undefined) outermost = outermost.parent;
  const [start, end] = rangeOf(content, outermost);
  const edited = content.slice(0, start) + content.slice(end);
  return others.length === 0 ? edited : withoutPairs(edited, name);
}

function rangeOf(content: string, { map, pair }: NamedPair): [number, number] {
  const [start, end] = [pair.key.range[0], endOfValue(pair.value ?? pair.key)];
  if (!map.flow) return [lineStartAt(content, start), content.indexOf('\n', end - 1) + 1 || content.length];
  const index = map.items.indexOf(pair);
  const [before, after] = [map.items[index - 1], map.items[index + 1]];
  if (after !== undefined) return [start, after.key.range[0]];
  return before === undefined ? [map.range[0] + 1, map.range[1] - 1] : [endOfValue(before.value ?? before.key), end];
}
