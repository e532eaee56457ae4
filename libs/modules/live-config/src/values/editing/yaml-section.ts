import type { EditedText } from './edited-text.js';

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
