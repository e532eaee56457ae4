/** Edits a properties document, in which each value has a line of its own. */
import { parseContent, parseTexts } from '../formats/parse.js';
import { propertiesOf } from '../formats/properties-view.js';
import { escapePropertyKey, escapePropertyValue, propertyLines } from '../formats/properties.js';
import { type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import { nameOfPath, valueAtPath } from './key-path.js';
import { copyOf, type EditedText, editTree, type ValueEdit } from './tree-edits.js';

/** The lines of an old list are removed unless the new one has them too. @throws RangeError */
export function withProperties({ content, tree }: EditedText, edits: readonly ValueEdit[]): EditedText {
  const edited = copyOf(tree);
  const lines = new Map<string, string | undefined>();
  for (const { json, path } of edits.flatMap((edit) => editTree(edited, edit, true))) {
    const [name, old] = [nameOfPath(path), valueAtPath(tree, path) ?? {}];
    if (json === undefined || !isTree(old)) for (const [line] of propertiesOf(old, name)) lines.set(line, undefined);
    const [texts = {}] = parseTexts('json', `[${json ?? ''}]`, name) as readonly ConfigValue[];
    for (const [line, text] of propertiesOf(texts, name)) lines.set(line, text);
  }
  const text = editProperties(content, lines);
  return { content: text, tree: parseContent('properties', text, 'the document') as ConfigTree };
}

/** Sets lines of a properties document, and removes those whose value is `undefined`. All other characters stay. */
export function editProperties(content: string, values: ReadonlyMap<string, string | undefined>): string {
  const lineEnd = content.includes('\r\n') ? '\r\n' : '\n';
  const lineOf = (name: string, head = ''): string => {
    const value = values.get(name);
    // A line may lack a separator, and then a value that begins with one would lose it.
    const start = /[^\\][=:][ \t]*$/u.test(head) ? head : `${escapePropertyKey(name)}=`;
    return value === undefined ? '' : start + escapePropertyValue(value) + lineEnd;
  };
  const added = new Set(values.keys());
  let edited = '';
  let copiedTo = 0;
  for (const { key, offset, valueEnd, valueStart } of propertyLines(content, 'the document')) {
    if (!values.has(key)) continue;
    edited += content.slice(copiedTo, offset) + lineOf(key, content.slice(offset, valueStart));
    copiedTo = valueEnd + (content.startsWith('\r\n', valueEnd) ? 2 : 1);
    added.delete(key);
  }
  edited += content.slice(copiedTo);
  const tail = [...added].map((name) => lineOf(name)).join('');
  if (tail === '' || edited === '') return edited + tail;
  const ended = edited.endsWith('\n') ? edited : edited + lineEnd;
  // A backslash at the end of the last line would continue it into the first new one.
  return ended + (ended.endsWith(`\\${lineEnd}`) ? lineEnd : '') + tail;
}
