/** Sets several keys of one document. It adds whole lists and bulk changes to what `setValue` does for one value. */
import { isDeepStrictEqual } from 'node:util';
import type { Document, Pair, YAMLMap } from 'yaml';
import { isEncrypted } from '../encryption/encrypted-value.js';
import { parseContent } from '../formats/parse.js';
import { yamlPackage } from '../formats/yaml-package.js';
import { readYaml } from '../formats/yaml.js';
import { type FlatKeys, jsonIn } from '../keys/key-names.js';
import { propertiesOf } from '../spring/properties-view.js';
import { beginningsOf } from '../values/dotted-keys.js';
import type { ConfigValue } from '../values/tree.js';
import { editProperties } from './remove-values.js';
import { jsonOf, type NumberType, type SettableFormat, setValue } from './set-value.js';
import { endOfValue, hasExactly, keysIn, lineStartAt, pairsOf } from './yaml-pairs.js';

/** Each single edit parses the whole document, so more than this many are made in one pass, which may change the indentation. */
const SINGLE_EDITS_MAX = 20;
/** The same holds once the single edits together would go through this many characters. */
const SINGLE_EDIT_CHARACTERS_MAX = 400_000;

export interface Assignment {
  readonly name: string;
  readonly text: string;
  readonly type?: NumberType | undefined;
}

/** @throws RangeError if a key cannot be set without changing others */
export function setKeys(content: string, assignments: readonly Assignment[], format: SettableFormat): string {
  const before = keysIn(format, content);
  const values = new Map(assignments.map((each) => [each.name, valueOf(each, before.get(each.name), format)]));
  if (values.size > SINGLE_EDITS_MAX || (values.size - 1) * content.length > SINGLE_EDIT_CHARACTERS_MAX) {
    const edited = format === 'properties' ? setProperties(content, values) : setInOnePass(content, values, format);
    if (hasExactly(new Map([...before, ...values]), format, edited)) return edited;
  }
  return assignments.reduce((edited, { name, text, type }) => {
    const value = values.get(name)!;
    const wasList = Array.isArray(before.get(name));
    if (format === 'properties' && (wasList || Array.isArray(value)))
      return setProperties(edited, new Map([[name, value]]));
    return wasList ? replaceList(edited, name, value, format) : setValue(edited, name, text, format, type);
  }, content);
}

function valueOf({ name, text, type }: Assignment, old: ConfigValue | undefined, format: SettableFormat): ConfigValue {
  const isSecret = typeof old === 'string' && isEncrypted(old);
  const json = !isSecret && Array.isArray(jsonIn(text)) ? text : jsonOf(text, format, isSecret, type);
  return (parseContent('json', `[${json}]`, name) as readonly ConfigValue[])[0]!;
}

/** A list has a line for each item, so the lines of the old list are removed unless the new one has them too. */
function setProperties(content: string, values: FlatKeys): string {
  const before = keysIn('properties', content);
  const lines = new Map<string, string | undefined>();
  for (const [name, value] of values) {
    for (const [line] of propertiesOf(before.get(name) ?? {}, name)) lines.set(line, undefined);
    for (const [line, text] of propertiesOf(value, name)) lines.set(line, text);
  }
  return editProperties(content, lines);
}

function replaceList(content: string, name: string, value: ConfigValue, format: SettableFormat): string {
  const expected = keysIn(format, content).set(name, value);
  for (const edited of listEdits(content, name, value, format)) if (hasExactly(expected, format, edited)) return edited;
  throw new RangeError(`${name} cannot be set without changing other values; edit the text of the document`);
}

/** Yields the possible edited texts, the most natural first. */
function* listEdits(content: string, name: string, value: ConfigValue, format: SettableFormat): Generator<string> {
  const { isSeq, stringify } = yamlPackage();
  const document = readYaml(content, 'the document');
  const node = [...pairsOf(document.contents)].findLast((each) => each.name === name)?.pair.value;
  if (node == null) return;
  const [start, end] = [node.range[0], endOfValue(node)];
  const lineEnd = content.includes('\r\n') ? '\r\n' : '\n';
  if (isSeq(node) && !node.flow && Array.isArray(value) && value.length > 0) {
    // An item that stays keeps its lines, and with them its comments.
    const old = keysIn(format, content).get(name) as readonly ConfigValue[];
    const ends = node.items.map((item) => content.indexOf('\n', endOfValue(item) - 1) + 1 || content.length);
    const bounds = [lineStartAt(content, start), ...ends];
    const items = (value as readonly ConfigValue[]).map((item) => {
      const i = old.findIndex((each) => isDeepStrictEqual(each, item));
      if (i >= 0) return content.slice(bounds[i], bounds[i + 1]).replace(/(?<!\n)$/u, lineEnd);
      const lines = stringify([item], { compat: 'yaml-1.1', lineWidth: 0 });
      return lines.replace(/^(?=.)/gmu, content.slice(bounds[0], start)).replaceAll('\n', lineEnd);
    });
    yield content.slice(0, bounds[0]) + items.join('') + content.slice(bounds.at(-1));
  }
  const tail = (content[end - 1] === '\n' ? lineEnd : '') + content.slice(end);
  for (const head of [`${content.slice(0, start).trimEnd()} `, `${content.slice(0, start)}  `])
    yield head + JSON.stringify(value) + tail;
}

/** Changes the syntax tree and prints it again, which keeps comments and order. */
function setInOnePass(content: string, values: FlatKeys, format: SettableFormat): string {
  const { isMap, isScalar, parseDocument } = yamlPackage();
  const parsed = parseDocument(content, { compat: 'yaml-1.1', stringKeys: true, uniqueKeys: false });
  const pairs = new Map<string, Pair>([...pairsOf(parsed.contents)].map(({ name, pair }) => [name, pair]));
  const document: Document = parsed;
  if (!isMap(document.contents)) document.contents = document.createNode({});
  const pairOf = (name: string): Pair => {
    if (pairs.has(name)) return pairs.get(name)!;
    const section = beginningsOf(name).findLast((each) => isMap(pairOf(each).value));
    const pair = document.createPair(section === undefined ? name : name.slice(section.length + 1), {});
    ((section === undefined ? document.contents : pairOf(section).value) as YAMLMap).items.push(pair);
    pairs.set(name, pair);
    return pair;
  };
  for (const [name, value] of values) {
    const pair = pairOf(name);
    pair.value = Object.assign(document.createNode(value), isScalar(pair.value) && { comment: pair.value.comment });
  }
  try {
    const text =
      format === 'json' ? `${JSON.stringify(document, undefined, 2)}\n` : document.toString({ lineWidth: 0 });
    return content.includes('\r\n') ? text.replace(/\r?\n/gu, '\r\n') : text;
  } catch {
    // A replaced value had an anchor. The single edits then say which key it is.
    return content;
  }
}
