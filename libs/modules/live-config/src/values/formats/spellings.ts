/**
 * The readers of YAML disagree about some scalars without quotes: `OFF` is false in version 1.1 and a string in 1.2, and `1.0` is a float
 * for Python and 1 for JavaScript. Those of JSON disagree about numbers in the same way. Corral cannot know which reader a program has, so
 * it passes such a scalar on as its author wrote it.
 */
import type { ScalarTag } from 'yaml';
import { valueAt } from '../look-up.js';
import { type ConfigValue, leavesOf } from '../tree.js';
import { parseJson } from './json.js';
import { asValues, type Scalar, type ScalarReading } from './scalars.js';
import { yamlPackage } from './yaml-package.js';
import { parseYaml, readYaml } from './yaml.js';

/** What a document has written without quotes, where its value alone would be written differently. */
export interface Spellings {
  /** The texts of values by their dotted names, in which the index of a list is a step. */
  readonly values: Readonly<Record<string, string>>;
  /** Keys such as `404` and `on`. */
  readonly keys: readonly string[];
}

/** Most documents have no such scalar, and this pattern saves parsing them again. */
const MAY_HAVE_SPELLINGS =
  /!!|(?:^|[\s[{,])(?:yes|no|on|off|y|n|[-+]?(?:0\w|\.\w|\d+[_:e-]|\d*\.(?:\d*0\b|\d*e|\d{9}|[\s,\]}]|$)|\d{16})[\w.:+-]*|\+\d+|(?:\d+|true|false|null):)(?![\w.])/imu;
const MAY_HAVE_SPELLED_NUMBERS = /[:,[]\s*-?(?:\d+[.e]|\d{16})/iu;
/** No YAML scalar without quotes can have this character. */
const MARK = '\0';

let typedPatterns: readonly RegExp[] | undefined;

/** Whether a reader of YAML 1.1 or 1.2 takes this text, without quotes, for something other than a string. */
export function isTypedInYaml(text: string): boolean {
  typedPatterns ??= (['yaml-1.1', 'core'] as const)
    .flatMap((schema) => new (yamlPackage().Schema)({ schema }).tags)
    .flatMap((tag) => (tag as ScalarTag).test ?? []);
  // PyYAML has a type for "=", which the library lacks.
  return text === '=' || typedPatterns.some((pattern) => pattern.test(text));
}

const markSpellings: ScalarReading = (source, value, tag) => {
  // Without its tag, the program would get the base64 of `!!binary` in place of the bytes.
  if (tag !== undefined) return `${MARK}!!${tag} ${JSON.stringify(source)}`;
  const isRespelled = typeof value === 'number' && String(value) !== source;
  const isTypedString = typeof asValues(source, value) === 'string' && isTypedInYaml(source);
  return isRespelled || isTypedString ? MARK + source : null;
};

interface Level {
  readonly format: string;
  readonly content: string;
  readonly value: ConfigValue;
}

/** Parsed documents are shared and never change, so each is searched once. */
const known = new WeakMap<object, Spellings>();

function search({ content, format, value }: Level): Spellings {
  const isJson = format === 'json' && MAY_HAVE_SPELLED_NUMBERS.test(content);
  const isYaml = format === 'yaml' && MAY_HAVE_SPELLINGS.test(content);
  if (typeof value !== 'object' || value === null || !(isJson || isYaml)) return { values: {}, keys: [] };
  if (!known.has(value)) known.set(value, isJson ? searchJson(content) : searchYaml(content));
  return known.get(value)!;
}

function searchJson(content: string): Spellings {
  const values = new Map<string, string>();
  parseJson(content, 'document', asValues, {
    onLiteral(source, pointer) {
      const value = asValues(source, JSON.parse(source) as Scalar);
      if (typeof value === 'string') values.set(nameOfPointer(pointer), source);
      else if (String(value) !== source) values.set(nameOfPointer(pointer), withPortableExponent(source));
    },
  });
  return { values: Object.fromEntries(values), keys: [] };
}

/** YAML 1.1 reads JSON's `1e3` as a string, whereas `1.0e+3` is the same float in every format. */
const withPortableExponent = (number: string): string =>
  number.replace(/^(-?\d+)e/iu, '$1.0e').replace(/e(?=\d)/iu, 'e+');

function searchYaml(content: string): Spellings {
  const values = [...leavesOf(parseYaml(content, 'document', markSpellings))].flatMap(([pointer, leaf]) =>
    typeof leaf === 'string' && leaf.startsWith(MARK)
      ? [[nameOfPointer(pointer), leaf.slice(MARK.length)] as const]
      : [],
  );
  const plainKeys = new Set<string>();
  const quotedKeys = new Set<string>();
  yamlPackage().visit(readYaml(content, 'document'), {
    Scalar(role, { source = '', type }) {
      if (role === 'key' && source !== '<<' && isTypedInYaml(source))
        (type === 'PLAIN' ? plainKeys : quotedKeys).add(source);
    },
  });
  return { values: Object.fromEntries(values), keys: [...plainKeys].filter((key) => !quotedKeys.has(key)) };
}

export const nameOfPointer = (pointer: string): string =>
  pointer.slice(1).replaceAll('/', '.').replaceAll('~1', '/').replaceAll('~0', '~');

/** Returns the spellings of a document, without those whose names `isOverridden` accepts. */
export function spellingsOf(level: Level, isOverridden: (name: string) => boolean = () => false): Spellings {
  const { keys, values } = search(level);
  return { keys, values: Object.fromEntries(Object.entries(values).filter(([name]) => !isOverridden(name))) };
}

/** Returns the spelling of one value. Unlike `spellingsOf`, it does not copy all others. */
export function spellingIn(level: Level, name: string): string | undefined {
  const { values } = search(level);
  return Object.hasOwn(values, name) ? values[name] : undefined;
}

export const joinSpellings = (all: readonly Spellings[]): Spellings => ({
  values: Object.fromEntries(all.flatMap(({ values }) => Object.entries(values))),
  keys: [...new Set(all.flatMap(({ keys }) => keys))],
});

/** Returns the spellings that the strongest of these levels inherits from the others, or `undefined` if there are none. */
export function inheritedSpellings(levels: readonly Level[]): Spellings | undefined {
  const all = levels.slice(0, -1).flatMap((level, index) => {
    const stronger = levels.slice(index + 1);
    const isOverridden = (name: string): boolean => stronger.some(({ value }) => valueAt(value, name) !== undefined);
    return spellingsOf(level, isOverridden);
  });
  const joined = joinSpellings(all);
  return joined.keys.length + Object.keys(joined.values).length === 0 ? undefined : joined;
}
