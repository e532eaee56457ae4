import type { SourceFormat } from '../documents.js';

/**
 * Whether a document says nothing at all, as the output of a failed generator does: it has only comments, YAML's markers, or `null`.
 * `{}` is how to ask for no values.
 */
export function isBlank(format: SourceFormat, content: string): boolean {
  const blankLine = format === 'text' ? /^$/u : /^(?:---|\.\.\.|null|~)?\s*(?:#.*)?$/u;
  // Lazily, because a document may have megabytes.
  for (const [line] of content.matchAll(/\S[^\r\n]*/gu)) if (!blankLine.test(line.trim())) return false;
  return true;
}
