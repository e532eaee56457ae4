import type { DocumentFormat } from '../documents.js';
import { parseContent } from '../formats/parse.js';
import type { ConfigValue } from '../values/tree.js';

let last: { readonly format: DocumentFormat; readonly content: string; readonly value: ConfigValue } | undefined;

/**
 * Each step of an edit begins with the text that the step before has checked, so the last result is reused. It is forgotten when the
 * edit ends, because the text may have been decrypted. @throws as `parseContent`
 */
export function parseEdited(format: DocumentFormat, content: string, document = 'the document'): ConfigValue {
  if (last === undefined) queueMicrotask(() => (last = undefined));
  if (last?.content !== content || last.format !== format)
    last = { format, content, value: parseContent(format, content, document) };
  return last.value;
}
