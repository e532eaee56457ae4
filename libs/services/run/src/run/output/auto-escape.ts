/**
 * A template writes a value into the syntax of its output file, so a password with a quote or a backslash would change there. The name of
 * that file gives the format, and the template's own text on the same line shows whether the value stands between quotes.
 */
import { looksSecret } from '@corral/live-config/internal';
import { extname } from 'node:path';
import { dotenvValue } from './dotenv-value.js';
import { propertiesText, shellWord } from './escaping.js';

/** The literal text of a template before and after an output, within its line. */
export interface Surrounding {
  readonly before: string;
  readonly after: string;
}

interface Place extends Surrounding {
  /** The quote that is open, or the empty string. */
  readonly quote: string;
  /** Whether the value is a string that would become another value without quotes. */
  readonly needsQuotes: boolean;
}

/** Returns `undefined` if the text cannot be written in this place. */
type Escape = (text: string, place: Place) => string | undefined;

/** What JSON, TOML or either version of YAML may read as a number, a date, a switch or null. */
const LOOKS_TYPED =
  /^(?:[-+]?\.?\d[\d_.:+-]*(?:e[-+]?\d+|[T ]\d\d?:.*)?|0[box]\w+|[-+]?\.(?:inf|nan)|y|n|yes|no|on|off|null|~|)$/i;
/** Properties and `.env` files have only strings, so a number that keeps its spelling is meant as that number. */
const isPlainNumber = (text: string): boolean => /^-?[1-9]\d*$/.test(text) || String(Number(text)) === text;
/** The start of a line up to the value of its key or item. */
const YAML_START = /^\s*(?:-\s+)*(?:-|(?:[^:]|:\S)+:)\s+$/;

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const unless = (pattern: RegExp, text: string): string | undefined => (pattern.test(text) ? undefined : text);
const isWholeValue = ({ after, before }: Place, start: RegExp): boolean =>
  start.test(before) && /^\s*(?:\s#.*)?$/.test(after);

function isJson(text: string): boolean {
  try {
    return JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}

const json: Escape = (text, { needsQuotes, quote }) =>
  quote === '"' ? inJson(text) : isJson(text) && !needsQuotes ? text : JSON.stringify(text);

const toml: Escape = (text, place) => (place.quote === "'" ? unless(/['\p{Cc}]/u, text) : json(text, place));

const yaml: Escape = (text, place) => {
  if (place.quote !== '') return place.quote === '"' ? inJson(text) : unless(/\p{Cc}/u, text.replaceAll("'", "''"));
  const isInFlow = /[[{][^\]}]*$/.test(place.before);
  const plain = unless(isInFlow ? /[^\w./+@=:-]|:$/ : /\p{Cc}|: | #|:$/u, text);
  const isFirst = /(?:[:,[-]\s+|\[)$/.test(place.before);
  const isWhole = isInFlow ? isFirst && /^\s*[,\]}]/.test(place.after) : isWholeValue(place, YAML_START);
  if (isWhole && place.needsQuotes) return JSON.stringify(text);
  if (plain !== undefined && !(isFirst && /^[\s!"#%&'*,>@[\]`{|}]|^[-?](?: |$)|\s$/.test(text))) return plain;
  return isWhole ? JSON.stringify(text) : undefined;
};

const xml: Escape = (text) => text.replaceAll(/["&'<>\r]/g, (character) => `&#${character.charCodeAt(0)};`);

const properties: Escape = (text, { before }) =>
  /[=:]/.test(before) ? text.replaceAll(/^ |\\|[^ -~]/g, propertiesText) : propertiesText(text);

const shell: Escape = (text, { quote }) => {
  if (quote === '') return unless(/[^\w@%+=:,./-]/, text) ?? shellWord(text);
  return quote === '"' ? text.replaceAll(/["$\\`]/g, '\\$&') : shellWord(text).slice(1, -1);
};

const dotenv: Escape = (text, place) => {
  if (place.quote !== '') return unless(place.quote === '"' ? /["$\\`\r]/ : /['\r]|\\\\|\\$|\$\{/, text);
  if (!isWholeValue(place, /^\s*(?:export\s+)?[\w.-]+=$/)) return unless(/[\s"#$'\\`]/, text);
  return dotenvValue(text, undefined, (dialect) => `dotenv: '${dialect}'`);
};

/** An unknown format may give these characters a meaning, and has no known way to escape them. */
const unknown: Escape = (text, { quote }) => unless(quote === '' ? /[\n\r]/ : new RegExp(`[${quote}\\\\\\n\\r]`), text);

const ESCAPES: Readonly<Record<string, Escape>> = {
  json,
  toml,
  yaml,
  yml: yaml,
  xml,
  html: xml,
  properties,
  sh: shell,
  env: dotenv,
};

/** Returns the function that writes a value into this place of a file. That function throws without quoting the value. */
export function escaperFor(path: string, { after, before }: Surrounding): (text: string, isString: boolean) => string {
  // A value that fills its lines, such as a whole document or a certificate, is meant as text of the file.
  if ((before + after).trim() === '') return (text) => text;
  const format = extname(`_${path.split('/').at(-1)}`).slice(1);
  const escape = Object.hasOwn(ESCAPES, format) ? ESCAPES[format]! : unknown;
  // An apostrophe within a word opens no string.
  const open = before.replaceAll(
    /"(?:\\.|[^"\\])*"|(?<!\w)'[^']*'|(?<=\w)'|\\.|(["'].*)/g,
    (_all, rest?: string) => rest ?? '',
  );
  const place = { before, after, quote: /["']/.exec(open)?.[0] ?? '' };
  const [, key = ''] = /([\w.-]{1,100})["']?\s*[:=]\s*$/.exec(before) ?? [];
  return (text, isString) => {
    // A secret is always a string, so the key is judged with a stand-in for values such as `true`.
    const isAmbiguous = isPlainNumber(text) || /^(?:true|false)$/i.test(text);
    const needsQuotes = isString && (isAmbiguous ? looksSecret(key, 'text') : LOOKS_TYPED.test(text));
    const written = escape(text, { ...place, needsQuotes });
    if (written !== undefined) return written;
    throw new Error(`the value would change in ${path}; pass it through the filter for that syntax, or through "raw"`);
  };
}
