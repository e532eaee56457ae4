import { editDistance } from '@corral/primitives';

/** A shorter word that differs in one letter is more often another name than a mistake, as with `tierA` and `tierB`. */
const MISSPELT_LENGTH_MIN = 4;
/** The index grows with the square of a name's length, and nobody types a longer name. */
const NAME_LENGTH_MAX = 200;

export const wordsOf = (name: string): string[] =>
  name
    .replaceAll(/([a-z])([A-Z\d])/gu, '$1 $2')
    .toLowerCase()
    .split(/[ ._-]+/u);

/** Two texts that differ by one slip are equal once each has lost at most one letter. */
const withOneLess = (text: string): string[] => [
  text,
  ...Array.from({ length: text.length }, (_, i) => text.slice(0, i) + text.slice(i + 1)),
];

/** `amountMin` beside `amountMax` and `host2` beside `host` are further keys, which often precede their code. */
function isNearMiss(words: readonly string[], others: readonly string[]): boolean {
  if (words.join('') === others.join('')) return true;
  const differing = words.flatMap((word, index) => (word === others[index] ? [] : index));
  if (others.length !== words.length || differing.length > 1) return false;
  const one = words[differing[0]!]!;
  const other = others[differing[0]!]!;
  const isLong = Math.max(one.length, other.length) >= MISSPELT_LENGTH_MIN;
  return isLong && !/\d/u.test(one + other) && editDistance(one, other) === 1;
}

/**
 * Returns, for each name, the known one that it probably means. They may differ in case and separators, or in one letter of one word. The
 * known names are indexed once, so the time grows with the sum of both lists and not with their product.
 */
export function findNearMisses(names: readonly string[], known: readonly string[]): (string | undefined)[] {
  const index = new Map<string, { readonly name: string; readonly words: readonly string[] }[]>();
  for (const name of known.filter(({ length }) => length <= NAME_LENGTH_MAX)) {
    const entry = { name, words: wordsOf(name) };
    for (const key of new Set(withOneLess(entry.words.join(''))))
      if (index.get(key)?.push(entry) === undefined) index.set(key, [entry]);
  }
  return names.map((name) => {
    if (name.length > NAME_LENGTH_MAX) return undefined;
    const words = wordsOf(name);
    const candidates = withOneLess(words.join('')).flatMap((key) => index.get(key) ?? []);
    return candidates.find((each) => isNearMiss(words, each.words))?.name;
  });
}
