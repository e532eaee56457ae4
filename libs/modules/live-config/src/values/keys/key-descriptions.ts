/** Finds what a schema or a comment says about a key. */
import type { StoredDocument } from '../documents.js';
import { schemaOf } from '../editing/typed-value.js';

const LENGTH_MAX = 300;
const KEY_LINE = { yaml: /^( *)(["']?)([^\s"'#:][^"'#:]*)\2:(?=\s|$)/u, properties: /^( *)()([^\s=:]+)/u };
const TRAILING_COMMENT = /^(?:"(?:[^"\\]|\\.)*"|'[^']*'|[^"'])*?\s#(.*)$/u;
/** A setting that has been commented out, or a line without words, describes nothing. */
const NO_PROSE = /^(?:[a-z][\w.-]*(?::(?:\s|$)|\s?=)|[^\p{L}]*$)/u;

export function describedBySchema(name: string, schemas: readonly unknown[]): string | undefined {
  const texts = schemas.map((schema) => schemaOf(name, schema as Parameters<typeof schemaOf>[1])?.description);
  return texts.find((text) => typeof text === 'string')?.slice(0, LENGTH_MAX);
}

/** Returns the comment above or after each key. It only scans lines, because parsing a large document would stall the platform. */
export function commentsIn({ content, encrypted, format }: StoredDocument): Map<string, string> {
  const comments = new Map<string, string>();
  if (encrypted || (format !== 'yaml' && format !== 'properties') || !content.includes('#')) return comments;
  const sections: { readonly indent: number; readonly step: string }[] = [];
  let above: string[] = [];
  for (const line of content.split(/\r?\n/u).map((each) => each.slice(0, 4 * LENGTH_MAX))) {
    if (line.trimStart().startsWith('#')) {
      const text = line.replace(/^\s*#+/u, '').trim();
      above = NO_PROSE.test(text) ? [] : [...above.slice(-10), text];
      continue;
    }
    const [head, spaces = '', , step = ''] = KEY_LINE[format].exec(line) ?? [];
    if (head !== undefined) {
      while (sections.length > 0 && (format !== 'yaml' || sections.at(-1)!.indent >= spaces.length)) sections.pop();
      sections.push({ indent: spaces.length, step });
      const after = format === 'yaml' ? TRAILING_COMMENT.exec(line.slice(head.length))?.[1]?.trim() : undefined;
      const text = [...above, after ?? ''].join(' ').trim();
      if (text !== '') comments.set(sections.map((each) => each.step).join('.'), text.slice(0, LENGTH_MAX));
    }
    above = [];
  }
  return comments;
}
