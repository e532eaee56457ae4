/** The names of all options of a type. The compiler reports a missing name and an unknown one. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/** Maps the name of each option to `true`. A name that other libraries use may map to the text that says what to write instead. */
export type KnownNames = Readonly<Record<string, true | string>>;

/**
 * Plain JavaScript may misspell an option, which would then have no effect. Returns the first unknown name with an explanation; `undefined` if all
 * names are known.
 */
export function unknownOption(
  options: object,
  known: KnownNames,
): { readonly option: string; readonly problem: string } | undefined {
  for (const option in options) {
    if (known[option] === true || (options as Readonly<Record<string, unknown>>)[option] === undefined) continue;
    return { option, problem: `there is no such option; ${hintFor(option, known)}` };
  }
  return undefined;
}

/**
 * Returns the options if all their names are known, and throws otherwise. `above` is the option that contains them, such as `wait`, or a
 * prefix that ends in a space.
 */
export type OptionChecker = <Options extends object | undefined>(
  options: Options,
  known: KnownNames,
  above?: string,
) => Options;

/** Creates an `OptionChecker` that throws the errors that `errorOf` makes, so that each package can use its own error class. */
export function optionChecker(errorOf: (option: string, problem: string, isUnknown?: true) => Error): OptionChecker {
  return (options, known, above = '') => {
    if (options === undefined) return options;
    if (typeof options !== 'object' || options === null) {
      const names = Object.keys(known).filter((name) => known[name] === true);
      const kind = options === null ? 'null' : typeof options;
      throw errorOf(
        above || 'options',
        above === ''
          ? `must be an object, not ${kind}`
          : `must be an object with options such as ${names.slice(0, 3).join(', ')}, not ${kind}`,
      );
    }
    const fault = unknownOption(options, known);
    if (fault === undefined) return options;
    throw errorOf(
      above === '' ? fault.option : `${above}${above.endsWith(' ') ? '' : '.'}${fault.option}`,
      fault.problem,
      true,
    );
  };
}

function hintFor(option: string, known: KnownNames): string {
  const instead = known[option];
  if (typeof instead === 'string') return `write ${instead}`;
  const names = Object.keys(known).filter((name) => known[name] === true);
  const candidate = nearest(option, names);
  return candidate === undefined ? `the options are ${names.join(', ')}` : `did you mean ${candidate}?`;
}

/** The candidate that a mistyped or shortened word means, or `undefined` when none is near. */
export function nearest(word: string, candidates: readonly string[]): string | undefined {
  const wanted = word.toLowerCase();
  const editsMax = Math.max(1, Math.floor(word.length / 3));
  let best: { candidate: string; edits: number } | undefined;
  for (const candidate of candidates) {
    const edits = editDistance(wanted, candidate.toLowerCase());
    if (edits <= editsMax && (best === undefined || edits < best.edits)) best = { candidate, edits };
  }
  if (best !== undefined) return best.candidate;
  const longer =
    wanted.length < ABBREVIATION_LENGTH_MIN ? [] : candidates.filter((each) => each.toLowerCase().startsWith(wanted));
  return longer.length === 1 ? longer[0] : undefined;
}

const ABBREVIATION_LENGTH_MIN = 3;

/** How many letters to insert, drop or replace, or to swap with the next one. */
export function editDistance(from: string, to: string): number {
  let before: number[] = [];
  let row = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (let i = 1; i <= from.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= to.length; j += 1) {
      const replaced = (row[j - 1] ?? 0) + (from[i - 1] === to[j - 1] ? 0 : 1);
      const isSwapped = i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1];
      const swapped = isSwapped ? (before[j - 2] ?? 0) + 1 : replaced;
      next.push(Math.min(replaced, swapped, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    before = row;
    row = next;
  }
  return row[to.length] ?? 0;
}
