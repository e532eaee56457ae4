import { Option } from '@commander-js/extra-typings';
import { printLines } from '../print-lines.js';

const FORMATS = ['table', 'json', 'yaml'] as const;

/** How a command prints what it has found. */
export interface OutputOptions {
  readonly output: (typeof FORMATS)[number];
}

/** `--output`, for every command that prints a result. */
export const outputOption = (): Option<
  '-o, --output <format>',
  undefined,
  'table',
  undefined,
  true,
  'table' | 'json' | 'yaml'
> => new Option('-o, --output <format>', 'table, json or yaml').choices(FORMATS).default('table' as const);

/** JSON and YAML leave DEL, C1 and direction controls as they are, which a terminal obeys. In double quotes, an escape means the same. */
const escapeControls = (text: string): string =>
  text.replace(
    /[\x7f-\x9f\p{Bidi_Control}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** Prints lines for people, or the value for programs. */
export async function show({ output }: OutputOptions, value: unknown, lines: () => Iterable<string>): Promise<void> {
  if (output === 'table') return printLines(lines());
  if (output === 'json') return printLines([escapeControls(JSON.stringify(value, undefined, 2))]);
  const { Document, visit } = await import('yaml');
  // Through JSON, so that both say the same.
  const document = new Document(JSON.parse(JSON.stringify(value)), { aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      if (/\p{Bidi_Control}/u.test(String(node.value))) node.type = 'QUOTE_DOUBLE';
    },
  });
  return printLines([escapeControls(document.toString().trimEnd())]);
}

/** `show` for one of a stream of results: a line of JSON, or a YAML document. */
export async function showEvent(options: OutputOptions, value: unknown, lines: () => Iterable<string>): Promise<void> {
  if (options.output === 'json') return printLines([escapeControls(JSON.stringify(value))]);
  if (options.output === 'yaml') await printLines(['---']);
  return show(options, value, lines);
}
