/** Proposes ways to write one value into the text of a YAML or JSON document. The caller checks which of them has the intended meaning. */
import { isDeepStrictEqual } from 'node:util';
import type { ParsedNode, YAMLSeq } from 'yaml';
import { yamlPackage } from '../formats/yaml-package.js';
import type { ConfigValue } from '../tree.js';
import { isList, type Path, type Step, valueAtPath } from './key-path.js';
import { type EditedText, valueOfJson } from './tree-edits.js';
import {
  type Collection,
  endOfLine,
  endOfValue,
  lineStartAt,
  nodesOf,
  outermostOf,
  type Place,
  placesIn,
} from './yaml-nodes.js';

/** A new value as JSON, and the value that it replaces. */
interface Replacement {
  readonly json: string;
  readonly old: ConfigValue | undefined;
}

/** Returns the possible edited texts, the most natural first. `json` is the new value. */
export function yamlEdits({ content, tree }: EditedText, steps: readonly Step[], json: string): string[] {
  const { contents } = nodesOf(content);
  if (yamlPackage().isMap(contents)) return editsIn(content, contents, steps, { json, old: valueAtPath(tree, steps) });
  // The new lines are appended, because a document without values may still have comments.
  return [`${endLine(content)}${blockLines(steps, json, 0)}`, `${flowValue(steps, json)}\n`];
}

function editsIn(content: string, node: Collection, steps: readonly Step[], replacement: Replacement): string[] {
  const { isMap, isScalar, isSeq } = yamlPackage();
  const { json } = replacement;
  const within = childrenAt(node, steps).flatMap(([child, rest]) => {
    if (rest.length > 0 && (isMap(child) || isSeq(child))) return editsIn(content, child, rest, replacement);
    if (rest.length > 0 && !(isScalar(child) && child.value === null)) return [];
    if (isSeq(child) && !child.flow) return listEdits(content, child, replacement);
    const text = rest.length > 0 ? flowValue(rest, json) : node.flow ? json : blockValue(json);
    const [start, end] = child.range;
    const lead = start === end && !/\s/u.test(content[start - 1] ?? '') ? ' ' : '';
    // A block scalar ends with its line, and a comment needs a blank before it.
    const tail = /\r?\n$/u.exec(content.slice(start, end))?.[0] ?? (content[end] === '#' ? ' ' : '');
    return [content.slice(0, start) + lead + text + tail + content.slice(end)];
  });
  // If the key exists, no insertion is proposed, because a second key would hide the first.
  return isWritten(node, steps) ? within : [...within, ...insertions(content, node, steps, json)];
}

/** Replaces a list that has a line for each item. An item that stays keeps its lines, and with them its comments. */
function listEdits(content: string, node: YAMLSeq.Parsed, { json, old }: Replacement): string[] {
  const [start, end] = [node.range[0], endOfValue(node)];
  const lineEnd = content.includes('\r\n') ? '\r\n' : '\n';
  const tail = (content[end - 1] === '\n' ? lineEnd : '') + content.slice(end);
  const inFlow = [`${content.slice(0, start).trimEnd()} `, `${content.slice(0, start)}  `].map(
    (head) => head + blockValue(json) + tail,
  );
  const value = valueOfJson(json);
  if (!isList(value) || !isList(old) || value.length === 0) return inFlow;
  const bounds = [lineStartAt(content, start), ...node.items.map((item) => endOfLine(content, endOfValue(item)))];
  const items = value.map((item) => {
    const i = old.findIndex((each) => isDeepStrictEqual(each, item));
    if (i >= 0) return content.slice(bounds[i], bounds[i + 1]).replace(/(?<!\n)$/u, lineEnd);
    const lines = yamlPackage().stringify([item], { compat: 'yaml-1.1', lineWidth: 0 });
    return lines.replace(/^(?=.)/gmu, content.slice(bounds[0], start)).replaceAll('\n', lineEnd);
  });
  return [content.slice(0, bounds[0]) + items.join('') + content.slice(bounds.at(-1)), ...inFlow];
}

function isWritten(node: Collection, steps: readonly Step[]): boolean {
  const { isMap, isSeq } = yamlPackage();
  return childrenAt(node, steps).some(
    ([child, rest]) => rest.length === 0 || ((isMap(child) || isSeq(child)) && isWritten(child, rest)),
  );
}

/**
 * Returns the children that the steps may lead into, each with the remaining steps. One key may cover several steps, as in `server.port:
 * 80`.
 */
function childrenAt(node: Collection, steps: readonly Step[]): [ParsedNode, readonly Step[]][] {
  const { isScalar, isSeq } = yamlPackage();
  const [first] = steps;
  if (isSeq(node)) {
    const item = typeof first === 'number' ? node.items[first] : undefined;
    return item === undefined ? [] : [[item, steps.slice(1)]];
  }
  return steps.flatMap((_step, i): [ParsedNode, readonly Step[]][] => {
    const taken = steps.length - i;
    const name = steps.slice(0, taken).join('.');
    const value = node.items.find(({ key }) => isScalar(key) && String(key.value) === name)?.value;
    return value == null ? [] : [[value, steps.slice(taken)]];
  });
}

function insertions(content: string, node: Collection, steps: readonly Step[], json: string): string[] {
  const { isSeq } = yamlPackage();
  const [start, end] = node.range;
  const item = flowValue(steps.slice(1), json);
  if (node.flow) {
    const names = steps.findIndex((step) => typeof step === 'number');
    const [key, rest] = names < 0 ? [steps, []] : [steps.slice(0, names), steps.slice(names)];
    const dotted = `${JSON.stringify(key.join('.'))}: ${flowValue(rest, json)}`;
    // The nested form comes first, because a schema for `db` does not check a key `db.host`.
    const entries = isSeq(node) ? [item] : [`${JSON.stringify(steps[0])}: ${item}`, dotted];
    const head = content.slice(0, end - 1).trimEnd();
    const [lead = ''] = /^\s*/u.exec(content.slice(start + 1)) ?? [];
    const separator =
      node.items.length === 0 ? '' : `${head.endsWith(',') ? '' : ','}${lead.includes('\n') ? lead : ' '}`;
    return entries.map((entry) => head + separator + entry + content.slice(head.length));
  }
  const indent =
    start - (content.lastIndexOf('\n', start - 1) + 1) - (content.startsWith('\uFEFF') && start === 1 ? 1 : 0);
  const at = endOfLine(content, end);
  // A nested key would replace a whole map that comes from `<<` or an alias; a key with dots is merged into it.
  const lines = isSeq(node)
    ? [`${' '.repeat(indent)}- ${steps.length === 1 ? blockValue(json) : item}\n`]
    : [blockLines(steps, json, indent), blockLines([steps.join('.')], json, indent)];
  const lineEnd = content.includes('\r\n') ? '\r\n' : '\n';
  return lines.map((text) => endLine(content.slice(0, at)) + text.replaceAll('\n', lineEnd) + content.slice(at));
}

/** Writes the steps in block style, with each key on its own line and indented below the previous one. */
function blockLines([key = '', ...rest]: readonly Step[], json: string, indent: number): string {
  const line = `${' '.repeat(indent)}${plainOrQuoted(String(key))}:`;
  if (typeof rest[0] === 'string') return `${line}\n${blockLines(rest, json, indent + 2)}`;
  return `${line} ${rest.length === 0 ? blockValue(json) : flowValue(rest, json)}\n`;
}

const flowValue = (steps: readonly Step[], json: string): string =>
  steps.reduceRight<string>(
    (inner, step) => (typeof step === 'number' ? `[${inner}]` : `{${JSON.stringify(step)}: ${inner}}`),
    json,
  );

const blockValue = (json: string): string =>
  json.startsWith('"') ? plainOrQuoted(JSON.parse(json) as string) : json.replace(/\s*\n\s*/gu, ' ');

const plainOrQuoted = (text: string): string =>
  /[\n\r]/.test(text)
    ? JSON.stringify(text)
    : yamlPackage().stringify(text, { compat: 'yaml-1.1', lineWidth: 0 }).trimEnd();

const endLine = (text: string): string => (text === '' || text.endsWith('\n') ? text : `${text}\n`);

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

/** A line at the left margin that begins no comment and no list item begins the next top-level key. */
const NEXT_KEY = /\n(?![\s#]|-\s)/gu;
/** A directive, a tag, an anchor or a brace for the whole document changes how each of its lines is read. */
const WHOLE_DOCUMENT_SYNTAX = /^(?:\uFEFF|[ \t]*\{|[%!&]|---[ \t]+[^\s#])/mu;

/**
 * Returns the range of the lines of a top-level key, if no other part of the YAML document can depend on them. The caller checks that they
 * parse to the value of that key.
 */
export function sectionRange({ content, tree }: EditedText, key: string): [start: number, end: number] | undefined {
  if (!/^[\w-]+$/u.test(key) || WHOLE_DOCUMENT_SYNTAX.test(content)) return undefined;
  const start = `\n${content}`.indexOf(`\n${key}:`);
  if (start < 0 || Object.keys(tree).some((other) => other.startsWith(`${key}.`))) return undefined;
  NEXT_KEY.lastIndex = start;
  const end = (NEXT_KEY.exec(content)?.index ?? content.length - 1) + 1;
  // Another key may refer to an anchor.
  return content.slice(start, end).includes('&') ? undefined : [start, end];
}
