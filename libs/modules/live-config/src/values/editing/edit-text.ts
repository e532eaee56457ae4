/**
 * This is the one editor of documents. The CLI, the console, promotions, Consul's keys and the rule for repairs all change keys through it.
 *
 * An edit must change its key and nothing else, and should keep the comments and the layout of the text. So it is first made in the parsed
 * values (`tree-edits.ts`), which says what the result must be. Then plausible texts are proposed (by `yaml-edits.ts`, or by
 * printing the document anew), and the first that parses to exactly those values is taken. If there is none, the edit is refused.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Document, Scalar } from 'yaml';
import type { DocumentFormat } from '../documents.js';
import { LiveConfigError } from '../errors.js';
import { parseContent } from '../formats/parse.js';
import { yamlPackage } from '../formats/yaml-package.js';
import { settleNames } from '../merge.js';
import { checkTree, type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import { findPath, type Path } from './key-path.js';
import { withProperties } from './properties-edits.js';
import {
  copyOf,
  type EditedText,
  editTree,
  type PathEdit,
  removeAt,
  setAt,
  type ValueEdit,
  valueOfJson,
} from './tree-edits.js';
import { sectionRange, withoutPair, yamlEdits } from './yaml-edits.js';
import { type Collection, nodesOf, outermostOf, type Place, placesIn } from './yaml-nodes.js';

/** Each single edit parses the whole document, so more than this many are made in one pass, which may change the indentation. */
const SINGLE_EDITS_MAX = 20;
/** The same holds once the single edits together would go through this many characters. */
const SINGLE_EDIT_CHARACTERS_MAX = 400_000;

export type SettableFormat = Exclude<DocumentFormat, 'text'>;
type NestedFormat = Exclude<SettableFormat, 'properties'>;

/**
 * Makes the edits in their order. A caller that has parsed the content passes its values as `tree`.
 * @throws RangeError if an edit would change another value too; ParseError
 */
export function editText(
  format: SettableFormat,
  content: string,
  edits: readonly ValueEdit[],
  tree: ConfigValue = parseContent(format, content, 'the document'),
): EditedText {
  if (!isTree(tree)) throw new RangeError('the document is no map of names and values');
  if (format === 'properties') return withProperties({ content, tree }, edits);
  const expected = copyOf(tree);
  const steps = edits.flatMap((edit) =>
    editTree(expected, edit, false).map((step) => ({ ...step, isPlaced: edit.path !== undefined })),
  );
  if (steps.length > SINGLE_EDITS_MAX || (steps.length - 1) * content.length > SINGLE_EDIT_CHARACTERS_MAX) {
    const edited = parsed(format, reprint(content, steps, format));
    if (edited !== undefined && isDeepStrictEqual(edited.tree, settleNames(expected))) return edited;
  }
  return steps.reduce(
    (before, step) => editSection(format, before, step, step.isPlaced) ?? editOne(format, before, step, step.isPlaced),
    { content, tree },
  );
}

/** Parsing YAML takes most of the time of an edit, so a value is set within the lines of its top-level key if those stand alone. */
function editSection(
  format: NestedFormat,
  before: EditedText,
  edit: PathEdit,
  isPlaced: boolean,
): EditedText | undefined {
  const { content, tree } = before;
  const key = String(edit.path[0]);
  const range = format === 'yaml' && edit.json !== undefined ? sectionRange(before, key) : undefined;
  const section = range && parsed(format, content.slice(...range));
  if (range === undefined || section === undefined || !isDeepStrictEqual(section.tree, { [key]: tree[key] }))
    return undefined;
  const edited = editOne(format, section, edit, isPlaced);
  return {
    content: content.slice(0, range[0]) + edited.content + content.slice(range[1]),
    tree: checkTree({ ...tree, ...edited.tree }, 'the document') as ConfigTree,
  };
}

function editOne(format: NestedFormat, before: EditedText, edit: PathEdit, isPlaced: boolean): EditedText {
  const { json, name, path } = edit;
  for (const text of proposals(format, before, edit)) {
    const edited = parsed(format, text);
    if (edited === undefined) continue;
    const expected = copyOf(before.tree);
    if (json === undefined) removeAt(expected, path);
    // A new key below a YAML merge key can only be written with dots, which is right unless the writer has given a path.
    else setAt(expected, (isPlaced ? undefined : findPath(edited.tree, name)) ?? path, valueOfJson(json));
    if (isDeepStrictEqual(edited.tree, settleNames(expected))) return edited;
  }
  throw new RangeError(
    `${name} cannot be changed without changing other values, as through a YAML anchor; use "corral config edit"`,
  );
}

/** Yields the possible edited texts, the most natural first. */
function* proposals(format: NestedFormat, before: EditedText, edit: PathEdit): Generator<string | undefined> {
  const { json, path } = edit;
  if (json === undefined) yield withoutPair(before.content, path);
  else yield* yamlEdits(before, path, json);
  yield reprint(before.content, [edit], format);
}

function parsed(format: SettableFormat, content: string | undefined): EditedText | undefined {
  if (content === undefined) return undefined;
  try {
    return { content, tree: parseContent(format, content, 'the document') as ConfigTree };
  } catch (error) {
    if (error instanceof LiveConfigError) return undefined;
    throw error;
  }
}

// Makes edits in the syntax tree of a YAML or JSON document, and prints it again. Comments and order stay, but the layout may change.

/** Returns `undefined` if there is no such text, as when a removed value had an anchor. The caller checks the meaning of any other. */
function reprint(content: string, edits: readonly PathEdit[], format: 'json' | 'yaml'): string | undefined {
  const { isCollection, isMap, isPair, isScalar } = yamlPackage();
  const parsed = nodesOf(content);
  const places = new Map([...placesIn(parsed.contents)].map((place) => [place.name, place]));
  const document: Document = parsed;
  if (!isMap(document.contents)) document.contents = document.createNode({});
  const nodeAt = (place: Place | undefined): unknown => (isPair(place?.item) ? place.item.value : place?.item);

  const put = (path: Path, node: unknown): Place => {
    const name = path.join('.');
    const old = places.get(name);
    if (isPair(old?.item)) return ((old.item.value = node as never), old);
    const above = path.slice(0, -1);
    let parent = old === undefined ? places.get(above.join('.')) : old.parent;
    const step = path.at(-1)!;
    if (above.length > 0 && !isCollection(nodeAt(parent)))
      parent = put(above, document.createNode(typeof step === 'number' ? [] : {}));
    const collection = (above.length === 0 ? document.contents : nodeAt(parent)) as Collection;
    const item = (isMap(collection) ? document.createPair(step, node) : node) as Place['item'];
    (collection.items as unknown[])[isMap(collection) ? collection.items.length : Number(step)] = item;
    return places.set(name, { name, collection, item, parent }).get(name)!;
  };

  for (const { json, path } of edits) {
    const old = places.get(path.join('.'));
    if (json !== undefined) {
      const node = document.createNode(valueOfJson(json));
      const replaced = nodeAt(old);
      put(path, Object.assign(node, isScalar(replaced) && { comment: replaced.comment }));
    } else if (old !== undefined) {
      const gone = outermostOf(old);
      const items: unknown[] = gone.collection.items;
      items.splice(items.indexOf(gone.item), 1);
      for (let place = old; places.delete(place.name) && place !== gone;) place = place.parent!;
    }
  }
  try {
    const text = format === 'json' ? `${printJson(document.contents, '')}\n` : document.toString({ lineWidth: 0 });
    return content.includes('\r\n') ? text.replace(/\r?\n/gu, '\r\n') : text;
  } catch {
    return undefined;
  }
}

/** `JSON.stringify` would round long numbers, and drop the zero of 1.10. */
function printJson(node: unknown, indent: string): string {
  const { isCollection, isMap, isPair } = yamlPackage();
  if (isPair(node)) return `${printJson(node.key, indent)}: ${printJson(node.value, indent)}`;
  if (!isCollection(node)) {
    const { source, value } = node as Scalar;
    return (typeof value === 'number' ? source : undefined) ?? JSON.stringify(value);
  }
  const lines = node.items.map((item) => `\n${indent}  ${printJson(item, `${indent}  `)}`).join();
  const body = lines === '' ? '' : `${lines}\n${indent}`;
  return isMap(node) ? `{${body}}` : `[${body}]`;
}
