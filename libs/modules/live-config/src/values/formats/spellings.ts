/**
 * The readers of YAML disagree about some scalars without quotes: `OFF` is false in version 1.1 and a string in 1.2, and `1.0` is a float
 * for Python and 1 for JavaScript. Corral cannot know which reader a program has, so it passes such a scalar on as its author wrote it.
 */
import type { ScalarTag } from 'yaml';
import { valueAt } from '../look-up.js';
import { type ConfigValue, leavesOf } from '../tree.js';
import { asValues, type ScalarReading } from './scalars.js';
import { yamlPackage } from './yaml-package.js';
import { parseYaml, readYaml } from './yaml.js';

/** What a YAML document has written without quotes, where its value alone would be written differently. */
export interface Spellings {
  /** The texts of values by their dotted names, in which the index of a list is a step. */
  readonly values: Readonly<Record<string, string>>;
  /** Keys such as `404` and `on`. */
  readonly keys: readonly string[];
}

/** Most documents have no such scalar, and this pattern saves parsing them again. */
const MAY_HAVE_SPELLINGS =
  /(?:^|[\s[{,])(?:yes|no|on|off|y|n|[-+]?(?:0\w|\.\w|\d+[_:e-]|\d*\.(?:\d*0\b|\d*e|\d{9}|[\s,\]}]|$)|\d{16})[\w.:+-]*|\+\d+|(?:\d+|true|false|null):)(?![\w.])/imu;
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

const markSpellings: ScalarReading = (source, value) => {
  const isRespelled = typeof value === 'number' && String(value) !== source;
  const isTypedString = typeof asValues(source, value) === 'string' && isTypedInYaml(source);
  return isRespelled || isTypedString ? MARK + source : null;
};

interface YamlLevel {
  readonly content: string;
  readonly value: ConfigValue;
}

/** Parsed documents are shared and never change, so each is searched once. */
const known = new WeakMap<object, Spellings>();

function search({ content, value }: YamlLevel): Spellings {
  if (typeof value !== 'object' || value === null || !MAY_HAVE_SPELLINGS.test(content)) return { values: {}, keys: [] };
  if (known.has(value)) return known.get(value)!;
  const values = [...leavesOf(parseYaml(content, 'document', markSpellings))].flatMap(([pointer, leaf]) =>
    typeof leaf === 'string' && leaf.startsWith(MARK) ? [[nameOf(pointer), leaf.slice(MARK.length)] as const] : [],
  );
  const plainKeys = new Set<string>();
  const quotedKeys = new Set<string>();
  yamlPackage().visit(readYaml(content, 'document'), {
    Scalar(role, { source = '', type }) {
      if (role === 'key' && source !== '<<' && isTypedInYaml(source))
        (type === 'PLAIN' ? plainKeys : quotedKeys).add(source);
    },
  });
  const spellings = { values: Object.fromEntries(values), keys: [...plainKeys].filter((key) => !quotedKeys.has(key)) };
  known.set(value, spellings);
  return spellings;
}

const nameOf = (pointer: string): string =>
  pointer.slice(1).replaceAll('/', '.').replaceAll('~1', '/').replaceAll('~0', '~');

/** Returns the spellings of a YAML document, without those whose names `isOverridden` accepts. */
export function spellingsOf(level: YamlLevel, isOverridden: (name: string) => boolean = () => false): Spellings {
  const { keys, values } = search(level);
  return { keys, values: Object.fromEntries(Object.entries(values).filter(([name]) => !isOverridden(name))) };
}

export const joinSpellings = (all: readonly Spellings[]): Spellings => ({
  values: Object.fromEntries(all.flatMap(({ values }) => Object.entries(values))),
  keys: [...new Set(all.flatMap(({ keys }) => keys))],
});

/** Returns the spellings that the strongest of these levels inherits from the others, or `undefined` if there are none. */
export function inheritedSpellings(
  levels: readonly (YamlLevel & { readonly format: string })[],
): Spellings | undefined {
  const all = levels.slice(0, -1).flatMap((level, index) => {
    const stronger = levels.slice(index + 1);
    const isOverridden = (name: string): boolean => stronger.some(({ value }) => valueAt(value, name) !== undefined);
    return level.format === 'yaml' ? spellingsOf(level, isOverridden) : [];
  });
  const joined = joinSpellings(all);
  return joined.keys.length + Object.keys(joined.values).length === 0 ? undefined : joined;
}
