/** What the documents of a release say about its values, beyond the values themselves. */
import type { ConfigValue } from '@corral/live-config';
import { joinSpellings, looksSecret, type Spellings, spellingsOf } from '@corral/live-config/internal';
import type { Release } from '../release.js';
import type { Hole } from './fill-holes.js';
import { type Leaf, leavesOf } from './leaves.js';

const VARIABLE = /^[A-Z][A-Z\d_]*$/;

export const NO_SPELLINGS: Spellings = { values: {}, keys: [] };

/** Returns the scalars that the YAML documents of a release have written without quotes, and that readers disagree about. */
export function spellingsIn({ sources = [] }: Release): Spellings {
  return joinSpellings(
    sources.flatMap((source) => [
      source.inheritedSpellings ?? NO_SPELLINGS,
      source.format === 'yaml' ? spellingsOf(source) : NO_SPELLINGS,
    ]),
  );
}

/** Returns how the author has written the value at a path, unless another document has replaced that value. */
export function spellingAt({ values }: Spellings, path: Leaf['path'], value: ConfigValue): string | undefined {
  const name = path.join('.');
  const text = Object.hasOwn(values, name) ? values[name] : undefined;
  return text === value || (text !== undefined && Number(text) === value) ? text : undefined;
}

/** Returns the text of a value for an output without types, in which `1.0` must not become `1`. */
export const textAt = (spellings: Spellings, { path, value }: Leaf): string =>
  spellingAt(spellings, path, value)?.match(/^-?\d+\.\d+$/)?.[0] ?? String(value);

/**
 * Returns a function that tells whether a text was set as a string. Properties and variables can hold nothing else, so they do not say
 * so, except that a secret is always a string. Liquid passes on only the text, so one that has come from both kinds of source is unclear.
 */
export function textTypesIn({ sources = [] }: Release): (text: string) => Hole['type'] {
  const typed = new Set<string>();
  const untyped = new Set<string>();
  for (const { format, value: tree } of sources) {
    for (const { path, value } of leavesOf(tree)) {
      if (typeof value !== 'string') continue;
      const hasNoType = format === 'properties' || (path.length === 1 && VARIABLE.test(String(path[0])));
      (hasNoType && !looksSecret(path.join('.'), 'text') ? untyped : typed).add(value);
    }
  }
  return (text) => (!typed.has(text) ? 'none' : untyped.has(text) ? 'unclear' : 'string');
}
