/**
 * This is the one editor of documents. The CLI, the console, promotions, Consul's keys and the rule for repairs all change keys through it.
 *
 * An edit must change its key and nothing else, and should keep the comments and the layout of the text. So it is first made in the parsed
 * values (`tree-edits.ts`), which says what the result must be. Then plausible texts are proposed (`yaml-edits.ts`, `yaml-removals.ts` and
 * `reprint.ts`), and the first that parses to exactly those values is taken. If there is none, the edit is refused.
 */
import { isDeepStrictEqual } from 'node:util';
import type { DocumentFormat } from '../documents.js';
import { LiveConfigError } from '../errors.js';
import { parseContent } from '../formats/parse.js';
import { settleNames } from '../merge.js';
import { checkTree, type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import type { EditedText } from './edited-text.js';
import { findPath } from './key-path.js';
import { withProperties } from './properties-edits.js';
import { reprint } from './reprint.js';
import { copyOf, editTree, type PathEdit, removeAt, setAt, type ValueEdit, valueOfJson } from './tree-edits.js';
import { yamlEdits } from './yaml-edits.js';
import { withoutPair } from './yaml-removals.js';
import { sectionRange } from './yaml-section.js';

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
